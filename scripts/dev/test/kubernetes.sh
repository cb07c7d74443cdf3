#!/usr/bin/env bash
# Tests the Helm chart on a single-node Kubernetes cluster under write load: kubernetes.sh [--image=FILE] [SCENARIO...]
#   SCENARIO  a scenario from kubernetes/scenarios.sh (default: all). The name "shell" only starts the node and opens
#             a shell with kubectl and helm.
#   --image   an image that scripts/dev/image.sh has built (default: build a new one)
# Needs root and cgroup v1. It uses no host ports and changes no host settings.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/oci.sh
source "$CAIRN_HOME/scripts/dev/lib/oci.sh"
# shellcheck source=../../lib/ports.sh
source "$CAIRN_HOME/scripts/lib/ports.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=kubernetes/isolate.sh
source "$CAIRN_HOME/scripts/dev/test/kubernetes/isolate.sh"
# shellcheck source=kubernetes/node.sh
source "$CAIRN_HOME/scripts/dev/test/kubernetes/node.sh"
# shellcheck source=kubernetes/clients.sh
source "$CAIRN_HOME/scripts/dev/test/kubernetes/clients.sh"
# shellcheck source=kubernetes/scenarios.sh
source "$CAIRN_HOME/scripts/dev/test/kubernetes/scenarios.sh"

outside() {
  local argument image='' wanted=()
  for argument in "$@"; do
    case $argument in
      --image=*) image=$(realpath -e -- "${argument#*=}") ;;
      -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
      *)
        [[ " shell ${SCENARIOS[*]} " == *" $argument "* ]] || die "unknown scenario $argument; there are: ${SCENARIOS[*]}" 2
        wanted+=("$argument")
        ;;
    esac
  done
  tools=$("$CAIRN_HOME/scripts/dev/install/kubernetes-tools.sh")
  if [[ -z $tools || ! -d /sys/fs/cgroup/memory ]]; then
    say "NOT RUN: Kubernetes; that needs cgroup v1 and what kubernetes-tools.sh fetches"
    return
  fi
  work=$(mktemp -d)
  trap 'end_isolation; rm -rf "$work"' EXIT
  [[ -n $image ]] || "$CAIRN_HOME/scripts/dev/image.sh" "${image:=$work/image.tar}"
  isolated "$CAIRN_HOME/scripts/dev/test/kubernetes.sh" --inside "$work" "$tools" "$image" "${wanted[*]:-${SCENARIOS[*]}}"
}

report() {
  local code=$? pod
  ((code != 0)) || return 0
  tail -n 5 "$work"/logs/*.log || true
  kubectl get pods,persistentvolumeclaims || return 0
  kubectl events --types=Warning | tail -n 20
  for pod in $(kubectl get pods --output=name); do
    kubectl logs --prefix --tail=20 "$pod" || true
  done
}

# timed NAME COMMAND...
timed() {
  local since=$SECONDS
  "${@:2}"
  printf '%5d s  %s\n' $((SECONDS - since)) "$1"
}

# inside WORK TOOLS IMAGE SCENARIOS
inside() {
  local scenario
  work=$1 tools=$2
  export HOME=$work PATH=$tools/conda/bin:$tools/debian/usr/bin:$tools/debian/usr/sbin:$PATH
  cd "$work"
  # The commands in the docs name the chart by this path.
  ln -s "$CAIRN_HOME/conf" conf
  confine_mounts
  trap 'report >&2' EXIT
  timed node start_node "$3"
  if [[ $4 == shell ]]; then
    bash -i
    return
  fi
  timed install install
  for scenario in "${SCENARIOS[@]}"; do
    [[ " $4 " != *" $scenario "* ]] || timed "$scenario" "$scenario"
  done
  say "passed: the chart on Kubernetes"
}

if [[ ${1:-} == --inside ]]; then
  inside "${@:2}"
else
  outside "$@"
fi

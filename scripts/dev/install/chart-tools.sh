#!/usr/bin/env bash
# Fetches the tools that check the Helm chart: Helm, and the Kubernetes, cert-manager and Prometheus operator schemas.
# Prints their directory. On failure it warns and prints nothing, and the chart check is skipped.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly HELM=4.2.0
# The package version matches the Kubernetes version.
readonly VALIDATE=kubernetes-validate==1.37.0
# These modules contain the custom resource definitions.
readonly MODULES=(github.com/cert-manager/cert-manager@v1.21.3 github.com/prometheus-operator/prometheus-operator@v0.95.2)

readonly dir=$CAIRN_HOME/target/chart-tools-$HELM

fetch() {
  local module zip
  micromamba create --yes --quiet --prefix "$1/helm" --channel conda-forge "kubernetes-helm=$HELM" || return 1
  python3 -m pip install --quiet --disable-pip-version-check --target "$1/python" "$VALIDATE" || return 1
  mkdir "$1/modules"
  for module in "${MODULES[@]}"; do
    # Ignore the exit code. If a module needs a newer Go, the command fails but still downloads it.
    zip=$(cd "$1" && go mod download -json "$module" | sed -n 's/^\t"Zip": "\(.*\)",$/\1/p') || true
    cp "$zip" "$1/modules/$(basename "${module%@*}").zip" || return 1
  done
}

if [[ ! -d $dir ]]; then
  rm -rf "$dir.new"
  mkdir -p "$dir.new"
  if ! fetch "$dir.new" >&2; then
    warn "NOT CHECKED: the Helm chart; that needs micromamba, pip and Go"
    exit 0
  fi
  mv "$dir.new" "$dir"
fi
say "$dir"

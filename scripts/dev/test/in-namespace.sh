#!/usr/bin/env bash
# Runs script tests in sequence: in-namespace.sh NAME..., for example: in-namespace.sh secure disk
# Needs root for a private network namespace, which lets it run alongside other local clusters on the same ports.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

if [[ -z ${CAIRN_OWN_NETWORK:-} ]]; then
  CAIRN_OWN_NETWORK=yes exec unshare --net -- "${BASH_SOURCE[0]}" "$@"
fi
# Peers reject unknown variables.
unset CAIRN_OWN_NETWORK
ip link set lo up
for name in "$@"; do
  since=$SECONDS
  printf '\n---- %s ----\n' "$name"
  "$CAIRN_HOME/scripts/dev/test/$name.sh"
  printf '%5d s\n' $((SECONDS - since))
done

#!/usr/bin/env bash
# Tests the decisions of the chart's pre-upgrade hook, with prepared responses instead of pods.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../../../conf/helm/cairn/files/check-members.sh
source "$CAIRN_HOME/conf/helm/cairn/files/check-members.sh"

# The responses of a release in which the pods with the numbers in "ready" are ready. Pod 3 is a spare.
get() {
  case $2 in
    /readyz) [[ $1 == shop-["$ready"].peers ]] ;;
    /livez) [[ -n $ready ]] ;;
    /cluster) printf '{"id":"1","name":"shop-%s","voter":%s,"silence":"","overview":{"status":{"name":"x"}}},' 0 true 1 true 2 true 3 false ;;
  esac
}

# hook READY EVENT PODS [READY_FOR_KUBERNETES]
hook() { ready=$1 && main "$2" shop peers "${@:3}" && say allowed; }

step "the chart's hook keeps the pods of members"
expect "no change" allowed hook 0123 upgrade 4
expect "more pods" allowed hook 0123 upgrade 6
expect_failure "fewer pods" 'cairn member remove shop-1$' hook 0123 upgrade 1
expect_failure "no spare" 'cairn member remove shop-3$' hook 0123 upgrade 3
expect_failure "a rollback to fewer pods" 'cairn member remove shop-2$' hook 0123 rollback 2

step "it restarts no pod while a voter is down"
expect_failure "a voter" 'the voter shop-0 is not ready' hook 123 upgrade 4
expect_failure "the override" '[-]-no-hooks' hook 123 upgrade 4
expect "a spare" allowed hook 012 upgrade 4
expect "a rollback" allowed hook 123 rollback 4

step "it lets a stopped cluster start, but does not guess about one that runs"
expect "no pods" allowed hook '' upgrade 4 0
expect_failure "unreachable pods" 'the members are unknown' hook '' upgrade 4 3
expect_failure "no quorum" 'the members are unknown' hook none upgrade 4 0
say "passed: the chart's hook"

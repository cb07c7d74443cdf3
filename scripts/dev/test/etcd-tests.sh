#!/usr/bin/env bash
# Runs etcd's own tests against Cairn: etcd-tests.sh [PATTERN]
# These are the generic cluster tests in tests/common of the etcd release. Each starts a cluster with etcd's flags and
# gets Cairn instead. PATTERN selects tests as for `go test -run`; a full run takes half an hour. Lists the failures at
# the end; docs/etcd-differences.md explains them. Needs Go.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly PACKAGE=go.etcd.io/etcd/tests/v3/common
readonly FOLDER=$CAIRN_HOME/target/etcd-tests
# Multiplier for the tests' own timeouts.
readonly PATIENCE=4

etcd=$("$CAIRN_HOME/scripts/dev/test/etcd.sh")
[[ -n $etcd ]] || die "needs Go, which builds these tests"
build_if_needed
find_java java
peer_archive
fits "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" || true

mkdir -p "$FOLDER"
ln -sf "$etcd/etcdctl" "$etcd/etcdutl" "$FOLDER"
# A stand-in for the etcd binary. The tests wait for etcd's ready message and query its version.
cat >"$FOLDER/etcd" <<SCRIPT
#!/usr/bin/env bash
case \$1 in
  --version | --help) exec "$etcd/etcd" "\$@" ;;
esac
# These peers live for seconds.
export CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1
exec > >(sed -u 's/ serves clients on .*/&: ready to serve client requests/') 2>&1
exec "$CAIRN_HOME/scripts/start-peer.sh" "\$@"
SCRIPT
chmod +x "$FOLDER/etcd"

cd "$CAIRN_HOME/scripts/dev/test/etcd"
source=$(go list -f '{{.Dir}}' "$PACKAGE")
# Many tests allow 10 s including cluster startup. Three JVMs on two cores may need most of that, so raise the timeouts
# in a scratch copy.
rm -rf "$FOLDER/source"
install -D -m 644 -t "$FOLDER/source" go.mod go.sum "$source"/*.go
sed -i -E "s/(WithTimeout\\(t.Context\\(\\), )/\\1$PATIENCE*/" "$FOLDER/source"/*.go
CGO_ENABLED=0 go -C "$FOLDER/source" test -mod=mod -c -tags e2e -o "$FOLDER/tests"
# The tests look for certificates relative to the source.
cd "$source"
code=0
E2E_TEST_MINIMAL=true "$FOLDER/tests" -test.v -test.timeout=3h -test.run="${1:-.}" -bin-dir="$FOLDER" >"$FOLDER/output" 2>&1 || code=$?
sed -n 's/^ *--- \(FAIL\|SKIP\): \([^ ]*\) .*/\1  \2/p' "$FOLDER/output"
say "$(grep -c '^ *--- PASS' "$FOLDER/output") passed, $(grep -c '^ *--- FAIL' "$FOLDER/output") failed; all they said is in $FOLDER/output"
exit "$code"

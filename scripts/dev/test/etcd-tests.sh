#!/usr/bin/env bash
# Runs etcd's own tests against Cairn: etcd-tests.sh [PATTERN]
# These are the generic cluster tests in tests/common of the etcd release. Each starts a cluster with etcd's flags and
# gets Cairn instead. PATTERN selects tests as for `go test -run`; a full run takes half an hour. Lists the failures at
# the end; docs/reference/etcd-differences.md explains them. Needs Go.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly PACKAGE=go.etcd.io/etcd/tests/v3/common
readonly DIR=$CAIRN_HOME/target/etcd-tests
# Multiplier for the tests' own timeouts.
readonly PATIENCE=4

etcd=$("$CAIRN_HOME/scripts/dev/install/etcd.sh")
[[ -n $etcd ]] || die "needs Go, which builds these tests"
build_if_needed
find_java java
class_archives
is_current "$PEER_ARCHIVE" || "$CAIRN_HOME/scripts/prepare.sh" --quick || true

mkdir -p "$DIR"
ln -sf "$etcd/etcdctl" "$etcd/etcdutl" "$DIR"
# A stand-in for the etcd binary. The tests wait for etcd's ready message and query its version.
cat >"$DIR/etcd" <<SCRIPT
#!/usr/bin/env bash
case \$1 in
  --version | --help) exec "$etcd/etcd" "\$@" ;;
esac
# These peers live for seconds.
export CAIRN_JAVA_OPTS=-XX:TieredStopAtLevel=1
exec > >(sed -u 's/ serves clients on .*/&: ready to serve client requests/') 2>&1
exec "$CAIRN_HOME/scripts/start-peer.sh" "\$@"
SCRIPT
chmod +x "$DIR/etcd"

cd "$CAIRN_HOME/scripts/dev/install/etcd"
source=$(go list -f '{{.Dir}}' "$PACKAGE")
# Many tests allow 10 s including cluster startup. Three JVMs on two cores may need most of that, so raise the timeouts
# in a scratch copy.
rm -rf "$DIR/source"
install -D -m 644 -t "$DIR/source" go.mod go.sum "$source"/*.go
sed -i -E "s/(WithTimeout\\(t.Context\\(\\), )/\\1$PATIENCE*/" "$DIR/source"/*.go
CGO_ENABLED=0 go -C "$DIR/source" test -mod=mod -c -tags e2e -o "$DIR/tests"
# The tests look for certificates relative to the source.
cd "$source"
code=0
E2E_TEST_MINIMAL=true "$DIR/tests" -test.v -test.timeout=3h -test.run="${1:-.}" -bin-dir="$DIR" >"$DIR/output" 2>&1 || code=$?
sed -n 's/^ *--- \(FAIL\|SKIP\): \([^ ]*\) .*/\1  \2/p' "$DIR/output"
say "$(grep -c '^ *--- PASS' "$DIR/output") passed, $(grep -c '^ *--- FAIL' "$DIR/output") failed; the output is in $DIR/output"
exit "$code"

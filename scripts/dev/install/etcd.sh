#!/usr/bin/env bash
# Builds the reference etcd, etcdctl and etcdutl from the Go module proxy, at the version in etcd/go.mod, and prints
# their directory. Without Go it warns and prints nothing, and the comparison is skipped.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly MODULE=$CAIRN_HOME/scripts/dev/install/etcd

version=$(sed -n 's|^\tgo.etcd.io/etcd/server/v3 \(v[^ ]*\).*|\1|p' "$MODULE/go.mod")
readonly dir=$CAIRN_HOME/target/etcd-$version

# build_program PROGRAM PACKAGE: the binary gets its final name only once it is complete.
build_program() {
  [[ ! -x $dir/$1 ]] || return 0
  (cd "$MODULE" && CGO_ENABLED=0 go build -trimpath -o "$dir/$1.new" "$2") >&2
  mv "$dir/$1.new" "$dir/$1"
}

if [[ ! -x $dir/etcd || ! -x $dir/etcdctl || ! -x $dir/etcdutl ]]; then
  if ! command -v go >/dev/null; then
    warn "NOT COMPARED with etcd $version: there is no Go to build it with"
    exit 0
  fi
  mkdir -p "$dir"
  build_program etcd go.etcd.io/etcd/server/v3
  build_program etcdctl go.etcd.io/etcd/etcdctl/v3
  build_program etcdutl go.etcd.io/etcd/etcdutl/v3
fi
say "$dir"

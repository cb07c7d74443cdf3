#!/usr/bin/env bash
# Gets the older releases of etcd that Cairn imports from, and prints the directory that has 3.4/etcd, 3.5/etcd and 3.6/etcd.
# On failure it warns and prints nothing, and the tests use only the release that etcd.sh builds.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

# The last release that conda-forge has. The later ones are built from their Go modules.
readonly PACKAGED=3.4.16
readonly BUILT=(3.5.37 3.6.18)
readonly SERVER=go.etcd.io/etcd/server/v3

readonly dir=$CAIRN_HOME/target/etcd-$PACKAGED-to-${BUILT[-1]}

fetch() {
  local version
  micromamba create --yes --quiet --prefix "$1/conda" --channel conda-forge "etcd=$PACKAGED" || return 1
  ln -s conda/bin "$1/${PACKAGED%.*}"
  for version in "${BUILT[@]}"; do
    mkdir "$1/${version%.*}"
    (cd "$1/${version%.*}" && go mod init older && go get "$SERVER@v$version" && CGO_ENABLED=0 go build -trimpath -o etcd "$SERVER") || return 1
  done
}

if [[ ! -d $dir ]]; then
  rm -rf "$dir.new"
  mkdir -p "$dir.new"
  if ! fetch "$dir.new" >&2; then
    warn "NOT TRIED: moving from etcd 3.4 to 3.6; that needs micromamba and Go"
    exit 0
  fi
  mv "$dir.new" "$dir"
fi
say "$dir"

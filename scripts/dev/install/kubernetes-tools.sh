#!/usr/bin/env bash
# Fetches the components of a Kubernetes node, and an etcd and an S3 server for the Kubernetes test. Installs nothing.
# Prints their directory. On failure it warns and prints nothing, and the test is skipped.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"

readonly KUBERNETES=1.34
readonly CONDA=("kubernetes-"{server,node,client}"=$KUBERNETES" kubernetes-helm=4.2.0 coredns=1.8.4 etcd=3.4.16 rclone=1.73)
readonly DEBIAN=(containerd runc containernetworking-plugins busybox-static)

readonly dir=$CAIRN_HOME/target/kubernetes-$KUBERNETES

fetch() {
  local package
  micromamba create --yes --quiet --prefix "$1/conda" --channel conda-forge "${CONDA[@]}" || return 1
  (cd "$1" && apt-get update -q && apt-get download -q "${DEBIAN[@]}") || return 1
  for package in "$1"/*.deb; do
    dpkg -x "$package" "$1/debian" && rm "$package" || return 1
  done
}

if [[ ! -d $dir ]]; then
  rm -rf "$dir.new"
  mkdir -p "$dir.new"
  if ! fetch "$dir.new" >&2; then
    warn "cannot fetch Kubernetes; that needs micromamba and Debian"
    exit 0
  fi
  mv "$dir.new" "$dir"
fi
say "$dir"

#!/usr/bin/env bash
# Sets up a container from inside its namespaces: contain.sh NAME ROOT VOLUME CERTIFICATES NAME=VALUE... -- COMMAND...
# Runs in its own mount, PID, UTS and network namespaces. As in the chart's pods, the command runs unprivileged on a
# read-only root file system, and only the volume is writable.
set -euo pipefail

readonly name=$1 root=$2 volume=$3 certificates=$4
shift 4
variables=()
while [[ $1 != -- ]]; do
  variables+=("$1")
  shift
done
shift

hostname "$name"
mount --make-rprivate /
mount --bind "$root" "$root"
mount -t proc proc "$root/proc"
mount -t tmpfs -o mode=755 dev "$root/dev"
for device in null zero random urandom; do
  touch "$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
mount --bind "$volume" "$root/var/lib/cairn"
mount --bind "$certificates" "$root/tls"
mount -o remount,bind,ro "$root"
ln -s /proc/self/fd "$root/dev/fd"
mount -o remount,ro "$root/dev"
exec env -i "${variables[@]}" "$(command -v setpriv)" --no-new-privs "$(command -v chroot)" --userspec="$(<"${root%/root}/user")" --groups= "$root" "$@"

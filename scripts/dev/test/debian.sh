#!/usr/bin/env bash
# Installs the Debian package in an overlay of this machine's root and runs the peer as its systemd unit would. Needs
# root and the ports of n1.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../lib/bank.sh
source "$CAIRN_HOME/scripts/dev/lib/bank.sh"

readonly UNIT=/lib/systemd/system/cairn.service
package=$(compgen -G "$CAIRN_HOME/ratis-app/target/cairn_*_all.deb") || die "no package to try; build it: mvn -q -DskipTests package"
work=$(mktemp -d)
readonly root=$work/root
peer=

clean_up() {
  local code=$?
  ((code == 0)) || tail -n 20 "$work"/*.out >&2 || true
  if [[ -n $peer ]]; then
    kill "$peer" 2>/dev/null || true
    wait "$peer" || true
  fi
  umount --recursive "$work" 2>/dev/null || true
  rmdir "$work"
  exit "$code"
}
trap clean_up EXIT

inside() { chroot "$root" "$@"; }

# of_unit NAME: prints that setting of the unit, one value per line.
of_unit() { sed -n "s/^$1=//p" "$root$UNIT"; }

if ! command -v dpkg >/dev/null || ! mount -t tmpfs cairn-test "$work"; then
  say "NOT RUN: needs root on Debian"
  exit 0
fi
mkdir "$work"/{above,work,root}
mount -t overlay cairn-test -o "lowerdir=/,upperdir=$work/above,workdir=$work/work" "$root"
mount --bind /dev "$root/dev"
mount -t proc proc "$root/proc"

# A JDK that was unpacked from an archive is unknown to dpkg, so an empty package declares it.
mkdir -p "$root/jdk/DEBIAN"
printf '%s\n' 'Package: unpacked-jdk' 'Version: 1' 'Architecture: all' 'Maintainer: none' 'Description: the JDK' \
  "Provides: java$OLDEST_JDK-runtime-headless" >"$root/jdk/DEBIAN/control"
inside dpkg-deb --build /jdk /jdk.deb >/dev/null
inside dpkg --install /jdk.deb >/dev/null

step "dpkg installs it"
cp "$package" "$root/cairn.deb"
inside dpkg --install /cairn.deb >"$work/install.out" 2>&1
expect "the directory of the data" '^cairn 700$' inside stat -c '%U %a' /var/lib/cairn
if command -v systemd-analyze >/dev/null; then
  warnings=$(inside systemd-analyze verify "$UNIT" "${UNIT%.service}-backup.service" 2>&1 | grep -F cairn) || true
  [[ -z $warnings ]] || die "systemd-analyze verify: $warnings"
fi

step "the peer starts as the unit says, and notifies systemd when it is ready"
bank_jar "$root/etc/cairn/bank.jar"
say state-machine=/etc/cairn/bank.jar >>"$root/etc/cairn/peer.properties"
mapfile -t environment < <(of_unit Environment)
read -r -a command < <(of_unit ExecStart)
# Stands in for systemd: prints the first notification it receives.
python3 - "$root/run/notify" >"$work/notice.out" <<'PYTHON' &
import os, socket, sys
listener = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
listener.bind(sys.argv[1])
os.chmod(sys.argv[1], 0o666)
print(listener.recv(4096).decode())
PYTHON
eventually test -S "$root/run/notify"
# Do not use the function "inside" here, because $! must be the pid of the peer and not of a subshell.
chroot "$root" env -i PATH="$PATH" "${environment[@]}" NOTIFY_SOCKET=/run/notify \
  setpriv --reuid="$(of_unit User)" --regid="$(of_unit Group)" --init-groups "${command[@]}" >"$work/peer.out" 2>&1 </dev/null &
peer=$!
eventually grep -qx READY=1 "$work/notice.out"
cairn() { inside cairn --dial-timeout=30s --command-timeout=30s "$@"; }
expect "put" '^OK$' cairn put installed yes
expect "a command" '"balance":10' cairn submit '{"Deposit": {"account": "ana", "amount": 10}}'
expect "doctor" '^no problems found: 1 member, leader n1' cairn doctor

step "it stops cleanly, and its data outlives the package"
kill "$peer"
wait "$peer" || die "the peer ended with $?"
peer=
inside dpkg --purge cairn >"$work/purge.out" 2>&1
[[ -d $root/var/lib/cairn/n1 && ! -e $root/usr/share/cairn/lib ]] || die "after a purge: $(ls "$root/var/lib/cairn" "$root/usr/share/cairn")"

say "passed: the Debian package"

#!/usr/bin/env bash
# Checks what the scripts pass to Java when they are linked, run by cron, or given odd streams: environments.sh
# A stand-in for Java reports what it receives, so this starts no peer.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
mkdir "$dir/bin"
echo 'JAVA_VERSION="25"' >"$dir/release"
cat >"$dir/bin/java" <<'JAVA'
#!/bin/sh
echo "input=$(readlink /proc/$$/fd/0) readable=$(cat 2>/dev/null && echo yes || echo no)"
echo "characters=$(locale charmap) $(locale | grep LC_NUMERIC | tr -d '"')"
echo "endpoints=${CAIRN_ENDPOINTS:-none}"
echo "certificate=${CAIRN_CERT:-none}"
exit 2
JAVA
chmod +x "$dir/bin/java"
ln -s "$CAIRN_HOME"/scripts/{cairn,*.sh} "$dir"

# run [VARIABLE=VALUE...] SCRIPT [ARGUMENT...]: runs the script with an almost empty environment.
run() { env -i PATH="$PATH" JAVA_HOME="$dir" CAIRN_DATA="$dir/data" "$@" || (($? == 2)); }

with_input() { run "$@" </dev/null; }

without_input() { run "$@" <&-; }

step "every script works through a symbolic link"
for script in start-cluster.sh stop-cluster.sh test.sh; do
  expect "$script" "$script" with_input "$dir/$script" --help
done
for script in cairn start-peer.sh; do
  expect "$script" '^input=/dev/null readable=yes$' with_input "$dir/$script"
done

step "Java gets UTF-8, a decimal point, and no file of its own as input"
for script in "$CAIRN_HOME"/scripts/{cairn,start-peer.sh}; do
  for locale in LANG= LC_ALL=C LANG=xx_XX.UTF-8 LC_ALL=C.UTF-8 LC_NUMERIC=xx_XX; do
    expect "$locale" '^characters=UTF-8 LC_NUMERIC=C$' with_input "$locale" "$script"
  done
  expect "closed input" '^input=/dev/null readable=no$' without_input "$script"
done

step "the local endpoints do not hide etcdctl's"
expect "no variable" '^endpoints=127.0.0.1:2379$' with_input "$dir/cairn"
expect "etcdctl's variable" '^endpoints=none$' with_input ETCDCTL_ENDPOINTS=127.0.0.1:1 "$dir/cairn"

step "the local certificate does not hide etcdctl's"
mkdir -p "$dir/secure/tls"
touch "$dir/secure/tls/ca.pem"
expect "no variable" '^certificate=.*/client.pem$' with_input CAIRN_DATA="$dir/secure" "$dir/cairn"
expect "etcdctl's variable" '^certificate=none$' with_input CAIRN_DATA="$dir/secure" ETCDCTL_CERT=app.pem "$dir/cairn"

step "the supervisor accepts the spellings that the peer accepts"
printf '\xef\xbb\xbfsupervise = Yes\r\n' >"$dir/peer.properties"
for flag in --supervise --supervise=1 -supervise=True --config-file="$dir/peer.properties"; do
  expect "$flag" 'not restarting' with_input "$dir/start-peer.sh" "$flag"
done
[[ $(with_input CAIRN_SUPERVISE=on "$dir/start-peer.sh" --supervise=off 2>&1) != *'not restarting'* ]] || die "the flag must win"

step "an unusable data directory names its variable"
expect_failure "a file" 'set CAIRN_DATA' env CAIRN_DATA="$dir/release/data" "$dir/start-cluster.sh"
# shellcheck disable=SC2088 # as a service manager passes it
expect_failure "a tilde" 'CAIRN_DATA is .* not expanded' env CAIRN_DATA='~/data' "$dir/stop-cluster.sh"
expect_failure "a Windows line end" 'CAIRN_DATA ends with a carriage return' env CAIRN_DATA="$dir/data"$'\r' "$dir/stop-cluster.sh"

step "a message repeats no control characters"
expect_failure "an escape" "unknown peer 'n[?]c'" "$dir/stop-cluster.sh" $'n\ec'
say "passed"

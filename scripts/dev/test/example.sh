#!/usr/bin/env bash
# Builds a copy of conf/examples/shop against the installed artifacts, and runs the commands of its README: example.sh
# Maven may have to download plugins, so only the cluster runs in a private network namespace.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

if [[ -z ${EXAMPLE_WORK:-} ]]; then
  require_maven
  for jar in "$CAIRN_HOME"/ratis-app/client/target/cairn-client-*[0-9T].jar; do
    [[ $(stat --format=%h "$jar") == 1 ]] || die "$jar is linked to the installed jar, which the next build would overwrite"
  done
  EXAMPLE_WORK=$(mktemp -d)
  export EXAMPLE_WORK
  trap 'rm -rf "$EXAMPLE_WORK"' EXIT
  cp -r "$CAIRN_HOME/conf/examples/shop" "$EXAMPLE_WORK"
  (cd "$EXAMPLE_WORK/shop" && mvn -B -q -Daether.connector.resumeDownloads=false package)
  "$CAIRN_HOME/scripts/dev/test/in-namespace.sh" example
  exit 0
fi

# Netty warns on a host without a hardware address.
ip link add example type veth peer name unused
ip address add 192.0.2.1/32 dev example

# As in readme.sh, a read-only installation skips the class archives, which take over a minute to create.
archives=("$CAIRN_HOME"/ratis-app/target/cairn-*.tar.gz)
tar -xzf "${archives[-1]}" -C "$EXAMPLE_WORK"
CAIRN=$(compgen -G "$EXAMPLE_WORK/cairn-*")
chown -R nobody: "$EXAMPLE_WORK"
chmod a-w "$CAIRN"
as_user=(setpriv --reuid=nobody --regid="$(id -g nobody)" --clear-groups env HOME="$EXAMPLE_WORK")
export CAIRN CAIRN_DATA=$EXAMPLE_WORK/data CAIRN_MEMORY_LIMIT=256MiB PATH=$JAVA_HOME/bin:$PATH
trap '"$CAIRN/scripts/stop-cluster.sh" --purge >/dev/null' EXIT
cd "$EXAMPLE_WORK/shop"
run_transcript README.md
say "passed: the example project"

# shellcheck shell=bash
# Runs an ensemble of three ZooKeeper servers with the settings of zoo_sample.cfg, for comparison.
# Sourced after common.sh. DIR must be set.

readonly ZOOKEEPER_ENDPOINTS=127.0.0.1:21379,127.0.0.1:23379,127.0.0.1:30379
readonly ZOOKEEPER_SOURCES=$CAIRN_HOME/scripts/dev/bench/zookeeper ZOOKEEPER_LIBRARIES=$CAIRN_HOME/target/zookeeper

# require_zookeeper: fetches ZooKeeper with Maven, and compiles its load generator.
require_zookeeper() {
  # Without a logging backend, ZooKeeper logs nothing.
  [[ -d $ZOOKEEPER_LIBRARIES ]] || mvn -B -q -f "$ZOOKEEPER_SOURCES/pom.xml" dependency:copy-dependencies -DexcludeGroupIds=ch.qos.logback \
    -DoutputDirectory="$ZOOKEEPER_LIBRARIES" >&2
  "$JAVA_HOME/bin/javac" -proc:none -cp "$ZOOKEEPER_LIBRARIES/*" -d "$ZOOKEEPER_LIBRARIES" "$ZOOKEEPER_SOURCES/ZooKeeperLoad.java"
}

# launch_zookeeper 0|1|2: starts the server without waiting for it to be ready.
launch_zookeeper() {
  local path=$DIR/zookeeper/z$1
  mkdir -p "$path"
  say $(($1 + 1)) >"$path/myid"
  printf '%s\n' "dataDir=$path" tickTime=2000 initLimit=10 syncLimit=5 admin.enableServer=false >"$path.cfg"
  tr , '\n' <<<"$ZOOKEEPER_ENDPOINTS" | awk -F: '{ print "server." NR "=" $1 ":" $2 + 1 ":" $2 + 2 ";" $0 }' >>"$path.cfg"
  start_process "$path" "$JAVA_HOME/bin/java" -Xmx1000m -cp "$ZOOKEEPER_LIBRARIES/*" org.apache.zookeeper.server.quorum.QuorumPeerMain "$path.cfg"
}

start_zookeeper() {
  local server
  require_zookeeper
  for server in 0 1 2; do
    launch_zookeeper "$server"
  done
}

# zookeeper_role PORT: prints "leader" or "follower", or nothing while it has no role.
zookeeper_role() {
  { exec 9<>"/dev/tcp/127.0.0.1/$1"; } 2>/dev/null || return 0
  (printf srvr >&9 && sed -n 's/^Mode: //p' <&9) 2>/dev/null || true
  exec 9>&-
}

# zookeeper_load ARGUMENT...: see ZooKeeperLoad. Its JVM is set up like that of `cairn bench`.
zookeeper_load() {
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dslf4j.internal.verbosity=ERROR \
    -cp "$ZOOKEEPER_LIBRARIES/*:$ZOOKEEPER_LIBRARIES" ZooKeeperLoad "$ZOOKEEPER_ENDPOINTS" "$@"
}

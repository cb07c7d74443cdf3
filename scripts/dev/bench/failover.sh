# shellcheck shell=bash
# Defines the outages in which the leader fails, and measures the longest pause of writes. Sourced after outages.sh.

readonly PROBE_CLASS_PATH="$DIR/probe:$LOG_LIBRARIES/*:$ZOOKEEPER_LIBRARIES/*"

compile_probe() {
  require_log_libraries
  require_zookeeper
  "$JAVA_HOME/bin/javac" -proc:none -nowarn -cp "$PROBE_CLASS_PATH" -d "$DIR/probe" "$CAIRN_HOME"/scripts/dev/bench/failover/*.java
}

# signal_leader SYSTEM SIGNAL: measures the pause, and then restarts the former leader.
signal_leader() {
  local report
  # shellcheck disable=SC2046 # one word for each pid
  report=$("$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$PROBE_CLASS_PATH" FailoverProbe \
    "$1" "${ENDPOINTS[$1]}" "$2" $(pids "$1") 2>"$DIR/probe.out") || die "the probe of $1 failed: $(tail -n 20 "$DIR/probe.out")"
  say "ms ${report#* }"
  kill_server "$1" "${report% *}"
  launch_server "$1" "${report% *}"
}

leader_killed() { signal_leader "$1" KILL; }

leader_frozen() { signal_leader "$1" STOP; }

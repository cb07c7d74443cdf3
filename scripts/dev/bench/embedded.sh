# shellcheck shell=bash
# Embedded clusters of Cairn and SOFAJRaft (fetched with Maven), each in one JVM with its callers. Sourced after loads.sh.

embedded_pids=()

start_embedded() {
  local sources=$CAIRN_HOME/scripts/dev/bench/embedded
  mvn -B -q -f "$sources/pom.xml" dependency:copy-dependencies -DoutputDirectory="$DIR/jraft-lib" >&2
  start_jvm cairn "$sources" CairnCommands "$CAIRN_DIST/lib/*:$CAIRN_HOME/ratis-app/embedded/target/classes"
  start_jvm SOFAJRaft "$sources" JRaftCommands "$DIR/jraft-lib/*"
}

# start_jvm SYSTEM SOURCES CLASS CLASS_PATH: the JVM stays warm between turns, and takes its orders through a named pipe.
start_jvm() {
  local dir=$DIR/$1
  mkdir "$dir"
  mkfifo "$dir/orders" "$dir/reports"
  "$JAVA_HOME/bin/javac" -proc:none -cp "$4" -d "$dir" "$2/CommandLoad.java" "$2/$3.java"
  "$JAVA_HOME/bin/java" -Xmx2g --add-opens=java.base/java.{lang,nio,util}=ALL-UNNAMED -Duser.home="$dir" -cp "$4:$dir" "$3" "$dir/data" \
    0<>"$dir/orders" 1<>"$dir/reports" 2>"$dir/jvm.out" &
  embedded_pids+=($!)
  say "$!" >"$dir/jvm.pid"
  await_report "$1" >/dev/null
}

await_report() {
  local report
  read -r -t 60 report <>"$DIR/$1/reports" || die "$1 does not respond: $(tail -n 20 "$DIR/$1/jvm.out")"
  xargs -n 2 <<<"$report"
}

# submit SYSTEM CALLERS SECONDS
submit() {
  say "$2 $3" 1<>"$DIR/$1/orders"
  await_report "$1"
}

stop_embedded() {
  ((${#embedded_pids[@]} > 0)) || return 0
  kill -KILL "${embedded_pids[@]}" 2>/dev/null || true
  wait "${embedded_pids[@]}" 2>/dev/null || true
  rm -rf "$DIR/SOFAJRaft"
}

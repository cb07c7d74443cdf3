# shellcheck shell=bash
# Defines the loads that are Java programs: the clients of the log servers, and embedded clusters with their callers.
# Each program runs in a JVM that stays warm between measurements, and reads its commands from a named pipe.
# The other systems' jars are fetched with Maven. Sourced after loads.sh.
# shellcheck disable=SC2154 # seconds and systems are set in turns.sh

readonly LOG_SOURCES=$CAIRN_HOME/scripts/dev/bench/logs EMBEDDED_SOURCES=$CAIRN_HOME/scripts/dev/bench/embedded
# Additional JVM flags for the load drivers.
driver_flags=()

# fetch_libraries SOURCES TARGET
fetch_libraries() { mvn -B -q -f "$1/pom.xml" dependency:copy-dependencies -DoutputDirectory="$2" >&2; }

# start_driver NAME CLASS_PATH LOAD_SOURCE MAIN_SOURCE ARGUMENT...: compiles and starts a load driver in $DIR/NAME.
start_driver() {
  local dir=$DIR/$1 class=${4##*/}
  mkdir -p "$dir"
  mkfifo "$dir/orders" "$dir/reports"
  "$JAVA_HOME/bin/javac" -proc:none -cp "$2" -d "$dir" -sourcepath "$BENCH/client" "$3" "$4"
  # Without a configuration, Logback would print every HTTP/2 frame.
  "$JAVA_HOME/bin/java" "${driver_flags[@]}" -Xmx2g --add-opens=java.base/{java.lang,java.nio,java.util,java.util.zip,jdk.internal.misc}=ALL-UNNAMED -Duser.home="$dir" \
    -Dlogback.configurationFile="$CAIRN_HOME/conf/logback-cli.xml" \
    -cp "$2:$dir" "${class%.java}" "${@:5}" 0<>"$dir/orders" 1<>"$dir/reports" 2>"$dir/jvm.out" &
  processes+=($!)
  say "$!" >"$dir/jvm.pid"
  await_report "$1" >/dev/null
}

await_report() {
  local report
  read -r -t "${report_seconds:-$TURN_SECONDS_MAX}" report <>"$DIR/$1/reports" || die "$1 does not respond: $(tail -n 20 "$DIR/$1/jvm.out")"
  [[ $report != failed* ]] || die "$1 $report"
  xargs -n 2 <<<"$report"
}

# order NAME WORD...
order() {
  say "${*:2}" 1<>"$DIR/$1/orders"
  await_report "$1"
}

# ---- Logs ----

require_log_libraries() { [[ -d $LOG_LIBRARIES ]] || fetch_libraries "$LOG_SOURCES" "$LOG_LIBRARIES"; }

# client_endpoints SYSTEM: prints the endpoints that a load driver gets.
client_endpoints() { if [[ -n ${on_follower:-} ]]; then endpoint "$1" "$(follower "$1")"; else say "${ENDPOINTS[$1]}"; fi; }

# start_log_server SYSTEM: starts the system's three servers and its client.
start_log_server() {
  [[ $1 == cairn || $1 == base ]] || require_log_libraries
  start_cluster "$1"
  start_log_client "$1"
}

start_log_client() {
  local class_path="$LOG_LIBRARIES/*" main=$LOG_SOURCES/${1^}Load.java
  if [[ $1 == cairn || $1 == base ]]; then
    class_path="$(home_of "$1")/ratis-app/target/cairn/lib/*" main=$DIR/$1/CairnLoad.java
    cp "$LOG_SOURCES/CairnLoad.java" "$main"
    # Releases before 2.0.0 have no headers.
    [[ -n $(find "$(home_of "$1")/ratis-app/common" -name NewRecord.java) ]] || sed -i '/NewRecord/s/return.*/return null;/' "$main"
  fi
  start_driver "$1-client" "$class_path" "$LOG_SOURCES/LogLoad.java" "$main" "$(client_endpoints "$1")"
}

# append SYSTEM BYTES IN_FLIGHT [SECONDS]
append() { order "$1-client" append "$2" "$3" "${4:-$seconds}"; }

# append_json SYSTEM BYTES IN_FLIGHT
append_json() { order "$1-client" append-json "$2" "$3" "$seconds"; }

# append_labelled SYSTEM BYTES IN_FLIGHT [SECONDS]
append_labelled() { order "$1-client" append-labelled "$2" "$3" "${4:-$seconds}"; }

# follow SYSTEM [SECONDS]
follow() { order "$1-client" follow "${2:-$seconds}"; }

# spread SYSTEM MIB: appends to 16 logs, and waits for the resulting background work.
spread() {
  local left
  for ((left = $2; left > 0; left -= 512)); do
    order "$1-client" spread $((left < 512 ? left : 512)) >/dev/null || return
  done
  cairn --endpoints="$(endpoint "$1" 0)" snapshot create --timeout="${TURN_SECONDS_MAX}s" >/dev/null || return
  settle "$1"
}

# written_bytes SYSTEM: prints the bytes that each server has passed to write(2), one server per line.
written_bytes() { pids "$1" | while read -r pid; do sed -n 's/^wchar: //p' "/proc/$pid/io"; done; }

# snapshot_files SYSTEM: the name and size of each file in the first peer's newest snapshot.
snapshot_files() {
  local snapshots=("$DIR/$1"/n1/snapshots/*/files)
  find "${snapshots[-1]}" -type f -printf '%f %s\n' | sort
}

# amplification SYSTEM MIB: prints the bytes that the median peer writes and the bytes that the next backup must copy,
# both per byte appended.
amplification() {
  local written files
  written=$(written_bytes "$1") files=$(snapshot_files "$1")
  spread "$1" "$2" || return
  say "written $(median "$(paste <(say "$written") <(written_bytes "$1") | awk -v mib="$2" '{ printf "%f ", ($2 - $1) / mib / 2^20 }')")"
  comm -13 <(say "$files") <(snapshot_files "$1") | awk -v mib="$2" '{ bytes += $2 } END { print "copied", bytes / mib / 2^20 }'
}

# read_cost SYSTEM RECORDS: measures reading a log with that many records.
read_cost() { order "$1-client" read "$2"; }

# ---- Whole jobs ----

readonly JOB_SOURCES=$CAIRN_HOME/scripts/dev/bench/jobs

# start_jobs SYSTEM: starts the system's three servers and its client.
start_jobs() {
  [[ $1 == cairn || $1 == base ]] || require_log_libraries
  CAIRN_STATE_MACHINE=$JOB_SOURCES/Counters.java start_cluster "$1"
  start_job_client "$1"
}

start_job_client() {
  local class_path="$LOG_LIBRARIES/*" main=${1^}
  [[ $1 != cairn && $1 != base ]] || class_path="$(home_of "$1")/ratis-app/target/cairn/lib/*" main=Cairn
  start_driver "$1-jobs" "$class_path" "$JOB_SOURCES/JobLoad.java" "$JOB_SOURCES/${main}Jobs.java" "$(client_endpoints "$1")"
}

# fill_jobs SYSTEM ENTITIES BYTES RECORDS
fill_jobs() { report_seconds=900 order "$1-jobs" fill "${@:2}"; }

# job SYSTEM NAME
job() { order "$1-jobs" "$2" "$seconds"; }

# ---- Work queues ----

# start_queue SYSTEM
start_queue() {
  [[ $1 != nats ]] || require_log_libraries
  start_cluster "$1"
  start_queue_client "$1"
}

start_queue_client() {
  local class_path="$LOG_LIBRARIES/*" main=Nats
  [[ $1 == nats ]] || class_path="$(home_of "$1")/ratis-app/target/cairn/lib/*" main=Cairn
  start_driver "$1-queue" "$class_path" "$BENCH/queue/QueueLoad.java" "$BENCH/queue/${main}Queue.java" "$(client_endpoints "$1")"
}

# drain_queue SYSTEM LEAST CONCURRENCY: works off at least that many jobs, or a second's worth at the system's last rate.
drain_queue() { order "$1-queue" drain "$(seconds=1 count_for "$1" "$2")" "$3"; }

# start_each_job SYSTEM PAUSE_MILLIS: appends a job and waits for its start, again and again.
start_each_job() { order "$1-queue" start "$2" "$seconds"; }

# ---- Embedded clusters ----

# start_embedded SYSTEM
start_embedded() {
  local class_path="$DIR/embedded-lib/*" main=$1
  if [[ $1 == cairn || $1 == base ]]; then
    [[ $1 == base ]] || build_module_if_needed ratis-app/embedded >&2
    class_path="$(home_of "$1")/ratis-app/target/cairn/lib/*:$(home_of "$1")/ratis-app/embedded/target/classes" main=Cairn
  elif [[ ! -d $DIR/embedded-lib ]]; then
    fetch_libraries "$EMBEDDED_SOURCES" "$DIR/embedded-lib"
  fi
  start_driver "$1" "$class_path" "$EMBEDDED_SOURCES/CommandLoad.java" "$EMBEDDED_SOURCES/${main#SOFA}Commands.java" "$DIR/$1/data"
}

# submit SYSTEM callers|in-flight COUNT
submit() { order "$@" "$seconds"; }

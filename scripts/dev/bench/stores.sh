# shellcheck shell=bash
# Defines the groups of bench.sh that measure large stores. Sourced after outages.sh.
# A store is imitated by its number of files: a file with one short record stands for one of 16 MiB.
# shellcheck disable=SC2154,SC2034 # shrink, systems and own_home belong to turns.sh and clusters.sh

readonly STORE_LOAD=$CAIRN_HOME/scripts/dev/bench/stores/StoreLoad.java
readonly FILES_PER_GIB=64

# build_imitation: copies the build to $BASE_HOME, with two changes. The property "blob" sets the size of new blob files,
# and small files are not merged.
build_imitation() {
  local sources=$CAIRN_HOME/statemachine/store/src/main/java/io/cairn/store/rocksdb store
  BASE_HOME=$DIR/imitation-8GiB
  mkdir -p "$BASE_HOME/lib" "$BASE_HOME/src"
  cp -r "$CAIRN_HOME"/{scripts,conf} "$BASE_HOME"
  cp -r "$CAIRN_DIST"/lib/* "$BASE_HOME/lib"
  sed -E 's/setBlobFileSize\((.*)\)$/setBlobFileSize(Long.getLong("blob", \1))/' "$sources/RocksTuning.java" >"$BASE_HOME/src/RocksTuning.java"
  sed -E 's/(SMALL_FILE_BYTES =).*/\1 1;/' "$sources/SmallFiles.java" >"$BASE_HOME/src/SmallFiles.java"
  "$JAVA_HOME/bin/javac" -proc:none -nowarn -cp "$CAIRN_DIST/lib/*" -d "$BASE_HOME/classes" "$BASE_HOME"/src/*.java
  store=("$BASE_HOME"/lib/cairn-store-*.jar)
  "$JAVA_HOME/bin/jar" --update --file "${store[0]}" -C "$BASE_HOME/classes" io
  own_home=$BASE_HOME
}

# store_load SYSTEM files|plain|mixed COUNT
store_load() {
  "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Dlogback.configurationFile="$CAIRN_HOME/conf/logback-cli.xml" -cp "$CAIRN_DIST/lib/*" \
    "$STORE_LOAD" "${ENDPOINTS[$1]}" "${@:2}"
}

snapshot_all() { own_cli "$1" snapshot create --timeout="${RECOVERY_SECONDS_MAX}s" "${@:2}"; }

# imitate SYSTEM GIB: starts a cluster with that quota and number of files. The files that it writes later have the usual size.
imitate() {
  local files=$(($2 * FILES_PER_GIB / shrink)) server memory
  export CAIRN_QUOTA_BACKEND_BYTES=${2}GiB
  # The store is filled in memory, because a sync for each of thousands of files would stall writes.
  memory=$(mktemp -d /dev/shm/cairn-bench.XXXXXX)
  ln -s "$memory" "$DIR/$1"
  CAIRN_JAVA_OPTS=-Dblob=1 start_cluster "$1"
  store_load "$1" files "$files"
  snapshot_all "$1" >/dev/null
  (($(find "$DIR/$1/n1/store" -name '*.blob' | wc -l) >= files)) || die "the imitated store has too few files"
  kill_all "$1"
  rm "$DIR/$1"
  mv "$memory" "$DIR/$1"
  sync
  for server in 0 1 2; do
    launch_server "$1" "$server"
  done
  await_all "$1"
}

# watch_size PATH: prints the size of the files below PATH in bytes, five times per second.
watch_size() { while du -sb "$1" 2>/dev/null || true; do pause 0.2; done; }

# append_watched SYSTEM MIB: appends, and also prints the largest size of the first peer's Raft log.
append_watched() {
  local watcher status=0
  watch_size "$DIR/$1/n1/raft" >"$DIR/sizes" &
  watcher=$!
  store_load "$1" plain "$2" || status=$?
  kill "$watcher"
  awk '$1 > most { most = $1 } END { print "mb", most / 1e6 }' "$DIR/sizes"
  return "$status"
}

# peak_memory SYSTEM: prints the highest resident size that any server has had since the last call.
peak_memory() {
  local pid
  for pid in $(pids "$1"); do
    grep '^VmHWM:' "/proc/$pid/status"
    say 5 >"/proc/$pid/clear_refs"
  done | awk '$2 > kb { kb = $2 } END { print "mb", kb / 1024 }'
}

# step WORDS OUTAGE: measures one operation on Cairn's cluster, with the peers' memory.
step() {
  "$2" cairn >"$DIR/report"
  record "$1" cairn 1 "$(cat "$DIR/report" && peak_memory cairn)"
  show "$1" ms "$1, ms"
  show "$1" mb "peak memory of a peer meanwhile, MB"
}

# later_snapshot SYSTEM: prints the duration of the slowest peer's snapshot, once each peer has retired one.
later_snapshot() {
  local _
  for _ in 1 2 3 4; do
    snapshot_all "$1" >/dev/null
  done
  snapshot_all "$1" -w json | grep -o '"took_micros": *[0-9]*' | awk -F: '$2 > most { most = $2 } END { print "ms", most / 1000 }'
}

follower_restarted() {
  local victim
  victim=$(follower "$1")
  kill_server "$1" "$victim"
  restart "$1" get "$victim"
}

checked() { timed own_cli "$1" check; }

backup_saved_again() {
  own_cli "$1" put changed value >/dev/null
  timed own_cli "$1" backup save "$DIR/$1-client/backups"
}

group_files() {
  local appended="append of 1 MiB to a store of 800 GiB, and to one of 8 GiB"
  build_imitation
  systems=(cairn base)
  imitate base 8
  imitate cairn 800
  # This also gets the first snapshots after the startup out of the way, which link every file.
  once "a snapshot" ms later_snapshot
  row "$appended" cpu append_watched $((512 / shrink))
  take_turns
  show "$appended" mb "largest Raft log, with limits of 839 and 134 MB"
}

group_terabytes() {
  build_imitation
  systems=(cairn)
  export CAIRN_MEMORY_LIMIT=4GiB
  imitate cairn 4096
  peak_memory cairn >/dev/null
  step "a snapshot" later_snapshot
  step "a follower restarts" follower_restarted
  step "a wiped follower rejoins" follower_wiped
  step "a full check" checked
  step "saving and verifying a backup" backup_saved
  step "the next backup" backup_saved_again
  step "restoring it and starting three peers" backup_restored
  once "open files of a peer" files open_files
}

open_files() { pids "$1" | while read -r pid; do find "/proc/$pid/fd" -mindepth 1 | wc -l; done | sort -n | awk 'END { print "files", $1 }'; }

# Appends 10 GB in twenty steps, and compares the data directory without its Raft log with the live records after each.
group_expiry() {
  local words="data directory without the Raft log, per byte of live records" round live
  local -r short=$((256 / shrink)) step=$((480 / shrink))
  systems=(cairn)
  start_cluster cairn
  own_cli cairn log retain short --bytes="${short}MiB" >/dev/null
  for ((round = 1; round <= 20; round++)); do
    store_load cairn mixed "$step" >/dev/null
    live=$(((short + round * step / 10) << 20))
    record "$words" cairn "$round" "written $(du -sb --exclude=raft "$DIR/cairn/n1" | awk -v live="$live" '{ print $1 / live }')"
  done
  show "$words" written
  record highest cairn 1 "written $(numbers "$words" cairn written | sort -g | tail -n 1)"
  show highest written "the highest of these"
  step "a full check" checked
}

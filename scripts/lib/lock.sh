# shellcheck shell=bash
# Serializes start-cluster.sh and stop-cluster.sh in a data directory, because concurrent runs would treat each other's
# pids as stale. Sourced after common.sh.

# start-cluster.sh holds the lock while it builds Cairn and its class archives, which can take minutes the first time.
readonly LOCK_SECONDS=600
readonly LOCK_FILE=$CAIRN_DATA/.lock

# Acquires the lock; the directory must exist. File descriptor 8 holds it until release_lock or script exit. Processes that
# outlive the script must not inherit the descriptor (8>&-).
acquire_lock() {
  { exec 8>>"$LOCK_FILE"; } 2>/dev/null || die "cannot write $LOCK_FILE; set CAIRN_DATA to a directory that you can write"
  flock -n 8 && return
  warn "another start-cluster.sh or stop-cluster.sh is running in $CAIRN_DATA; waiting for it ..."
  flock -w "$LOCK_SECONDS" 8 || die "$CAIRN_DATA is still locked after $LOCK_SECONDS s; stop the other script or wait for it, and try again"
}

release_lock() { exec 8>&-; }

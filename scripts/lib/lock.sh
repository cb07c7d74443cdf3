# shellcheck shell=bash
# Serializes starts and stops in a data directory: concurrent ones would treat each other's pids as stale. Sourced after
# common.sh.

# A start builds and prepares under the lock, which takes a slow machine minutes the first time.
readonly LOCK_SECONDS=600
readonly LOCK_FILE=$CAIRN_DATA/.lock

# Acquires the lock; the directory must exist. File descriptor 8 holds it until let_go or script exit. Processes that
# outlive the script must not inherit the descriptor (8>&-).
hold_lock() {
  { exec 8>>"$LOCK_FILE"; } 2>/dev/null || die "cannot write $LOCK_FILE"
  flock -n 8 && return
  warn "another start-cluster.sh or stop-cluster.sh works in $CAIRN_DATA; waiting for it ..."
  flock -w "$LOCK_SECONDS" 8 || die "the other one still works in $CAIRN_DATA after $LOCK_SECONDS s; end it, or wait, and try again"
}

let_go() { exec 8>&-; }

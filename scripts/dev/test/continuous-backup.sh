#!/usr/bin/env bash
# Tests 'cairn backup schedule --continuous' under load, with SeaweedFS as the S3 server. A peer hangs, the schedule is
# restarted, and it falls behind a purge. Then all three peers and the schedule are killed at once and their data is
# deleted. Prints the seconds of acknowledged writes that the restored cluster lacks, and fails if they are more than 5.
# Needs curl, the ports of n1 to n3 and those of the S3 server, and 'weed' in PATH or in the directory WEED_BIN.
set -euo pipefail
export LC_ALL=C
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"
# shellcheck source=s3.sh
source "$CAIRN_HOME/scripts/dev/test/s3.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly TARGET=s3://backups/cairn
readonly INITIAL_CLUSTER=n1=http://127.0.0.1:2380,n2=http://127.0.0.1:22380,n3=http://127.0.0.1:32380
readonly LOST_MS_MAX=5000

if [[ -z $weed ]]; then
  say "NOT RUN: it needs an S3 server: SeaweedFS (weed)"
  exit 0
fi

work=$(realpath "$(mktemp -d)")
export CAIRN_DATA=$work/data XDG_CACHE_HOME=$work/cache
schedule=
clients=()

# end PID...
end() {
  kill -9 "$@" 2>/dev/null || true
  wait "$@" 2>/dev/null || true
}

clean_up() {
  local code=$?
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$work"/*.log "$CAIRN_DATA"/*.log >&2 2>/dev/null || true
  fi
  end "$server" ${schedule:+"$schedule"} "${clients[@]}"
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$SCRIPTS/cairn" "$@"; }

start_schedule() {
  "$SCRIPTS/cairn" backup schedule "$TARGET" --continuous >"$work/schedule.log" 2>&1 &
  schedule=$!
}

# Writes the time, in milliseconds, to the key "tick" again and again, and prints each that was acknowledged.
tick() {
  local now
  while true; do
    now=$(date +%s%3N)
    if curl -sf -m 5 -o /dev/null "http://127.0.0.1:$(client_port n3)/v3/kv/put" \
      -d "{\"key\": \"$(printf tick | base64)\", \"value\": \"$(printf %s "$now" | base64)\"}"; then
      say "$now"
    fi
    sleep 0.05
  done
}

# ages PEER...: prints the age of the archive and the name of each that knows it, the lowest first.
ages() {
  local name
  for name; do
    say "$(metric "$name" cairn_backup_archive_age_seconds) $name"
  done | grep '^[0-9]' | sort -g
}

# is_archiving PEER...: one of them reports less than 5 s.
is_archiving() { [[ $(ages "$@") =~ ^[0-4][.\ ] ]]; }

ranges() { cairn backup list "$TARGET" | sed '1,/^$/d' | tail -n +2; }

step "an S3 server, three peers under load, and the schedule"
start_s3 "$work"
"$SCRIPTS/start-cluster.sh" 3 >/dev/null
eventually has_bucket
start_schedule
"$SCRIPTS/cairn" bench put --clients=16 --key-space=1000 --duration=1h >/dev/null 2>&1 &
clients+=($!)
tick >"$work/ticks" &
clients+=($!)
eventually is_archiving n1 n2 n3

step "the peer that it reads from hangs, and it turns to another"
reader=$(ages n1 n2 n3 | sed -n '1s/.* //p')
mapfile -t others < <(printf '%s\n' n1 n2 n3 | grep -vx "$reader")
kill -STOP "$(peer_pid "$reader")"
# What the others were told before must not count.
sleep $((LOST_MS_MAX / 1000))
eventually is_archiving "${others[@]}"
kill -CONT "$(peer_pid "$reader")"

step "a restarted schedule continues without a gap"
end "$schedule"
start_schedule
eventually grep -q '^archiving the Raft log' "$work/schedule.log"
sleep $((LOST_MS_MAX / 1000))
eventually is_archiving n1 n2 n3
(($(ranges | wc -l) == 1)) || die "there should be one range: $(ranges)"

step "peers purge while the schedule hangs: it reports the gap, and saves a backup"
kill -STOP "$schedule"
# Entries stay readable until their segment is deleted, so the open segment of 8 MiB must fill up.
for _ in {1..10}; do head -c 1000000 /dev/zero | cairn --dial-timeout=30s --command-timeout=30s log append filler --raw >/dev/null; done
expect_failure "a purge of what is not archived" 'cairn backup unschedule' cairn --dial-timeout=30s --command-timeout=30s snapshot create n1
cairn --dial-timeout=30s --command-timeout=30s backup unschedule "$TARGET"
cairn --dial-timeout=30s --command-timeout=30s snapshot create >/dev/null
kill -CONT "$schedule"
eventually grep -q 'were purged before they were archived' "$work/schedule.log"
eventually grep -q '^saved ' "$work/schedule.log"
# So that the log, and not this backup, has the last writes.
sleep $((2 * LOST_MS_MAX / 1000)).$((RANDOM % 10))

step "all peers and the schedule are killed at once, and their data is deleted"
end "$(peer_pid n1)" "$(peer_pid n2)" "$(peer_pid n3)" "$schedule" "${clients[@]}"
killed=$(date +%s%3N)
schedule='' clients=()
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
rm -rf "$XDG_CACHE_HOME"
acknowledged=$(tail -n 1 "$work/ticks")
((killed - acknowledged < LOST_MS_MAX)) || die "the cluster took no writes before it was killed"
cairn backup list "$TARGET"

step "a new cluster is restored"
cairn backup restore "$TARGET" --all "$CAIRN_DATA" --initial-cluster "$INITIAL_CLUSTER"
"$SCRIPTS/start-cluster.sh" 3 >/dev/null
lost=$((acknowledged - $(cairn get tick --print-value-only)))
((lost > 0)) || lost=0
say "$((lost / 1000)).$(printf %03d $((lost % 1000))) s of acknowledged writes were lost"
((lost <= LOST_MS_MAX)) || die "that is more than $LOST_MS_MAX ms"
say "passed"

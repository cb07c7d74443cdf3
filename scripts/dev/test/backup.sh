#!/usr/bin/env bash
# Tests scheduled backup and restore with real S3 servers: SeaweedFS, and rclone with a private CA. The server hangs
# during an upload and 'cairn backup schedule' is killed; the next schedule continues, and a cluster restored from its
# backup must have the same hash. Also covers damaged and foreign objects, wrong credentials and a full disk.
# Needs the ports of n1 and n2 and those of the S3 servers, and 'weed' and 'rclone' in PATH or in the directory WEED_BIN.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=expect.sh
source "$CAIRN_HOME/scripts/dev/test/expect.sh"
# shellcheck source=s3.sh
source "$CAIRN_HOME/scripts/dev/test/s3.sh"

readonly SCRIPTS=$CAIRN_HOME/scripts
readonly TLS_PORT=28443
readonly TARGET=s3://backups/cairn
readonly INITIAL_CLUSTER=n1=http://127.0.0.1:2380,n2=http://127.0.0.1:22380
# Enough that it takes a while to upload them.
readonly KEYS=6000 VALUE_BYTES=4096
# Growth in the server's disk usage at which an upload is in progress but far from complete.
readonly UNDER_WAY_KB=2048
readonly UPLOADS_MAX=5

if [[ -z $weed ]] || ! command -v rclone >/dev/null; then
  say "NOT RUN: it needs two S3 servers: SeaweedFS (weed) and rclone"
  exit 0
fi

work=$(realpath "$(mktemp -d)")
export CAIRN_DATA=$work/data
export XDG_CACHE_HOME=$work/cache
mkdir -p "$work/full"
tls_server=
full=

clean_up() {
  local code=$?
  if ((code != 0)); then
    warn "failed; the last lines of each log:"
    tail -n 20 "$work"/*.log "$CAIRN_DATA"/*.log "$CAIRN_DATA"/*.out >&2 2>/dev/null || true
  fi
  local pid
  for pid in $server $tls_server; do
    # A graceful shutdown would be slow.
    kill -9 "$pid" 2>/dev/null || true
    wait "$pid" 2>/dev/null || true
  done
  "$SCRIPTS/stop-cluster.sh" --purge >/dev/null || true
  [[ -z $full ]] || umount "$work/full" || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

cairn() { "$SCRIPTS/cairn" "$@"; }

backups() { s3 lsf -R :s3:backups/cairn/backups | grep -c /manifest || true; }

# field NAME: prints that field of the JSON in $saved.
field() { [[ $saved =~ \"$1\":\"?([0-9a-f]+) ]] && say "${BASH_REMATCH[1]}"; }

stored_kb() { du -sk "$work/s3" | cut -f1; }

# break_upload: hangs the store mid-upload and kills the schedule. Fails if the upload finished too soon.
break_upload() {
  local before uploader
  before=$(stored_kb)
  # Bypass the shell function, so that the kill reaches the process itself.
  "$SCRIPTS/cairn" backup schedule "$TARGET" >"$work/schedule.log" 2>&1 &
  uploader=$!
  until (($(stored_kb) > before + UNDER_WAY_KB)); do
    kill -0 "$uploader" || die "the schedule ended: $(<"$work/schedule.log")"
    sleep 0.05
  done
  kill -STOP "$server"
  expect "a put while the store hangs" '^OK$' cairn put meanwhile yes
  kill -9 "$uploader"
  wait "$uploader" 2>/dev/null || true
  kill -CONT "$server"
  (($(backups) == 0))
}

# s3 ARGUMENT...: rclone as a client of the store at AWS_ENDPOINT_URL, whose buckets are :s3:BUCKET.
s3() {
  env -u AWS_CA_BUNDLE rclone -q --config=/dev/null --s3-provider=Other --s3-env-auth --s3-endpoint="$AWS_ENDPOINT_URL" \
    --no-check-certificate --low-level-retries=2 "$@"
}

# rot OBJECT: changes its content, but not its size.
rot() {
  s3 cat "$1" | tr '\0-\377' '\1-\377\0' >"$work/rotten"
  s3 copyto --ignore-times "$work/rotten" "$1"
}

# files_of BACKUP-DIR: prints the keys of its data files, the largest last.
files_of() { s3 cat "$1/manifest" | grep -E '^[0-9a-f]{8} ' | sort -n -k2 | tr ' ' -; }

# survives_damage PREFIX: in the bucket "backups" of the store at AWS_ENDPOINT_URL.
survives_damage() {
  local target=s3://backups/$1 objects=:s3:backups/$1 first old own shared key
  local foreign=(backups/postgres/monday.sql files/contract.pdf files/00000000-6-000001.sst)
  local round=(cairn backup schedule "$target" --once --every=1ms --keep-hourly=2 --keep-daily=0 --keep-weekly=0)
  say "other" >"$work/foreign"
  touch -d '9 days ago' "$work/foreign"
  for key in "${foreign[@]}"; do
    s3 copyto "$work/foreign" "$objects/$key"
  done
  expect "the first backup" 'read back from the store' "${round[@]}"
  # The rule keeps one backup an hour, so give this one an earlier name.
  first=$(s3 lsf --dirs-only "$objects/backups" | grep -oE '^[0-9]{19}_[^/]+')
  old=${first%_*}_20250101T000000.000Z
  s3 move "$objects/backups/$first" "$objects/backups/$old"

  shared=$(files_of "$objects/backups/$old" | tail -n 1)
  rot "$objects/files/$shared"
  cairn put "$1" changed >/dev/null
  expect "a damaged shared file" "^repaired $target/files/$shared" "${round[@]}"
  expect "the repaired backup" ' is intact' cairn backup verify "$target/$old"

  own=$(files_of "$objects/backups/$old" | grep MANIFEST)
  rot "$objects/files/$own"
  expect "a damaged file of an old backup" "^$old is corrupt" "${round[@]}"
  expect_failure "the list" "^$old .* CORRUPT MANIFEST" cairn backup list "$target"
  expect "deleting it" "^deleted the remains of $target/$old: [1-9]" cairn backup delete "$target" "$old"
  expect "the newest" ' is intact' cairn backup verify "$target"

  rot "$objects/files/$shared"
  expect_failure "verify" 'the backup is corrupt' cairn backup verify "$target"
  expect "a schedule after that" '^repaired ' cairn backup schedule "$target" --once
  cairn backup list "$target" >/dev/null || die "all should be repaired: $(cairn backup list "$target")"
  for key in "${foreign[@]}"; do
    [[ $(s3 cat "$objects/$key") == other ]] || die "$key is gone"
  done
}

step "an S3 server, and a cluster with some data"
start_s3 "$work"
"$SCRIPTS/start-cluster.sh" 1 >/dev/null
cairn bench fill --key-space=$KEYS --val-size=$VALUE_BYTES >/dev/null
eventually has_bucket

step "the store hangs during an upload: writes continue, and a schedule that is killed then leaves no backup"
for ((tries = 1; ; tries++)); do
  ! break_upload || break
  ((tries < UPLOADS_MAX)) || die "$UPLOADS_MAX uploads were over before the store could be stopped"
  store "fs.rm -rf /buckets/backups/cairn" >/dev/null
done
[[ $(metric n1 cairn_backup_age_seconds) == +Inf ]] || die "there is no backup, but its age is $(metric n1 cairn_backup_age_seconds)"

step "the next one uploads the rest, and one after it only what is new"
expect "schedule" '^the next backup is due in [1-6]h' cairn backup schedule "$TARGET" --once
[[ $(metric n1 cairn_backup_age_seconds) =~ ^[0-9.]+$ ]] || die "the age of the backup is $(metric n1 cairn_backup_age_seconds)"
cairn put after yes >/dev/null
saved=$(cairn backup save "$TARGET" -w json)
(($(field uploaded_bytes) < KEYS * VALUE_BYTES / 10)) || die "only what is new should be uploaded: $saved"
(($(backups) == 2)) || die "there should be two backups"

step "failures give a one-line error"
expect_failure "wrong credentials" '^Error: s3://backups/cairn/ rejected the request: HTTP 403 .*check AWS_ACCESS_KEY_ID' \
  env AWS_SECRET_ACCESS_KEY=wrong "$SCRIPTS/cairn" backup save "$TARGET"
expect_failure "no credentials" '^Error: no credentials for s3://backups/cairn/: set AWS_ACCESS_KEY_ID' \
  env -u AWS_ACCESS_KEY_ID HOME="$work" "$SCRIPTS/cairn" backup list "$TARGET"
if mount -t tmpfs -o size=8m cairn-test "$work/full" 2>/dev/null; then
  full=yes
  expect_failure "a full disk" '^Error: cannot write the backup to .*: No space left on device$' cairn backup save "$work/full"
  [[ -z $(ls -A "$work/full") ]] || die "a failed backup leaves nothing behind: $(ls -A "$work/full")"
else
  say "(a full disk needs root: left out)"
fi

step "SeaweedFS: damage is repaired or reported, and foreign objects stay"
survives_damage weed

step "rclone with a private CA: the same"
cairn cert ca --dir="$work/ca" >/dev/null
cairn cert peer s3 --dir="$work/ca" --hosts=127.0.0.1 >/dev/null
mkdir -p "$work/rclone/backups"
rclone serve s3 "$work/rclone" --config=/dev/null --addr=127.0.0.1:$TLS_PORT --auth-key=cairn,secret \
  --cert="$work/ca/s3.pem" --key="$work/ca/s3.key" >"$work/rclone.log" 2>&1 &
tls_server=$!
(
  export AWS_ENDPOINT_URL=https://127.0.0.1:$TLS_PORT
  eventually s3 lsf :s3:backups
  expect_failure "an unknown CA" 'is not trusted: .*set AWS_CA_BUNDLE' cairn backup list "$TARGET"
  printf '[default]\nca_bundle = %s\n' "$work/ca/ca.pem" >"$work/aws-config"
  expect "ca_bundle" '^name|^NAME' env AWS_CONFIG_FILE="$work/aws-config" "$SCRIPTS/cairn" backup list "$TARGET"
  export AWS_CA_BUNDLE=$work/ca/ca.pem
  expect_failure "another host" 'is not valid: .*localhost' env AWS_ENDPOINT_URL=https://localhost:$TLS_PORT "$SCRIPTS/cairn" backup list "$TARGET"
  expect_failure "no such file" 'cannot use .*AWS_CA_BUNDLE.*no such file' env AWS_CA_BUNDLE="$work/none" "$SCRIPTS/cairn" backup list "$TARGET"
  survives_damage rclone
)

step "a new cluster is restored from the newest backup, with the same hash"
"$SCRIPTS/stop-cluster.sh" --purge >/dev/null
expect "restore" '^n2 ' cairn backup restore "$TARGET" --all "$CAIRN_DATA" --initial-cluster "$INITIAL_CLUSTER" --bump-revision=0 --no-mark-compacted
"$SCRIPTS/start-cluster.sh" 2 >/dev/null
hash=$((16#$(field hash)))
restored=$(cairn hash -w json)
[[ $(grep -o "\"hash\":$hash," <<<"$restored" | wc -l) == 2 ]] || die "the hash was $hash; in the new cluster: $restored"
[[ $(metric n2 cairn_backup_interval_seconds) == 21600 ]] || die "the new cluster should expect backups, too"

step "the new cluster is backed up at once, and the backups of the old one stay until they are deleted"
output=$(cairn backup schedule "$TARGET" --once --keep-hourly=1 --keep-daily=0 --keep-weekly=0)
[[ $output == *"saved $TARGET/"* && $output != *"deleted $TARGET/"* ]] || die "the schedule printed: $output"
read -r -a advice < <(sed -n 's/.*To delete them: cairn //p' <<<"$output")
expect "the advice" "^deleted $TARGET/" cairn "${advice[@]}"
[[ $(cairn backup list "$TARGET" | grep -cE '^[0-9]{19}_') == 1 ]] || die "one backup should be left: $(cairn backup list "$TARGET")"
expect "the backup that shared their files" ' is intact' cairn backup verify "$TARGET"

step "deleted keys are reverted from the bucket"
before=$(cairn get after -w json | grep -oP '"revision":\K[0-9]+')
cairn del after >/dev/null
expect "revert" '^1 key restored$' cairn revert --prefix=after --to="$before" --from="$TARGET"
say "passed"

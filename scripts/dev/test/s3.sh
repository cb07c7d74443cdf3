# shellcheck shell=bash
# SeaweedFS as the S3 server of a test, from PATH or the directory WEED_BIN; $weed is empty without it. Sourced after common.sh.

readonly S3_PORT=28333 MASTER_PORT=29333 VOLUME_PORT=28080 FILER_PORT=28888

PATH=${WEED_BIN:+$WEED_BIN:}$PATH
weed=$(command -v weed) || true
server=
export AWS_ACCESS_KEY_ID=cairn AWS_SECRET_ACCESS_KEY=secret AWS_EC2_METADATA_DISABLED=true
export AWS_ENDPOINT_URL=http://127.0.0.1:$S3_PORT
unset AWS_PROFILE AWS_REGION AWS_DEFAULT_REGION AWS_CA_BUNDLE CAIRN_ENDPOINTS

# start_s3 DIR: sets $server to its process ID.
start_s3() {
  mkdir -p "$1/s3"
  cat >"$1/s3.json" <<EOF
{"identities": [{"name": "cairn", "credentials": [{"accessKey": "cairn", "secretKey": "secret"}],
  "actions": ["Admin", "Read", "Write", "List", "Tagging"]}]}
EOF
  "$weed" server -dir="$1/s3" -ip=127.0.0.1 -master.port=$MASTER_PORT -volume.port=$VOLUME_PORT -volume.max=8 -filer -filer.port=$FILER_PORT \
    -s3 -s3.port=$S3_PORT -s3.config="$1/s3.json" >"$1/weed.log" 2>&1 &
  # shellcheck disable=SC2034
  server=$!
}

# store COMMAND...: queries the S3 server itself, which is quicker than a JVM.
store() { printf '%s\n' "$@" | "$weed" shell -master=127.0.0.1:$MASTER_PORT 2>/dev/null; }

has_bucket() { store "s3.bucket.create -name backups" "s3.bucket.list" | grep -w backups >/dev/null; }

# metric PEER NAME
metric() {
  exec 7<>"/dev/tcp/127.0.0.1/$(($(client_port "$1") + 2))"
  printf 'GET /metrics HTTP/1.0\r\n\r\n' >&7
  sed -n "s/^$2 //p" <&7
  exec 7>&-
}

#!/usr/bin/env bash
# SeaweedFS 4.18 and rclone 1.73.3: PutObject stores a body that does not match its x-amz-checksum-crc32c, and returns
# status 200.
#
# Amazon S3 documents that it rejects such an upload with BadDigest, and current AWS SDKs send this kind of header
# instead of the older Content-MD5. On these two servers, a successful upload therefore does not prove that the stored
# bytes are correct.
#
# The script uploads "hello" to each server, first with the CRC32C and then with the MD5 of other content:
#   SeaweedFS, wrong CRC32C: 200, stored: hello
#   SeaweedFS, wrong MD5: 400
#   rclone, wrong CRC32C: 200, stored: hello
#   rclone, wrong MD5: 400
# Workaround: send Content-MD5 as well, or read the object back and compare it yourself.
#
# Needs micromamba, curl, and the ports named below. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
servers=()
trap '{ kill -9 "${servers[@]}"; wait; } 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"

micromamba create -y -q -p "$folder/env" -c conda-forge seaweedfs=4.18 rclone=1.73.3 >/dev/null
mkdir weed rclone
echo '{"identities": [{"name": "test", "credentials": [{"accessKey": "test", "secretKey": "test"}], "actions": ["Admin"]}]}' >s3.json
env/bin/weed server -dir=weed -ip=127.0.0.1 -master.port=29334 -volume.port=28081 -filer -filer.port=28889 \
  -s3 -s3.port=28334 -s3.config=s3.json >weed.log 2>&1 &
servers+=($!)
env -u AWS_CA_BUNDLE env/bin/rclone serve s3 rclone --config=/dev/null --addr=127.0.0.1:28335 --auth-key=test,test >rclone.log 2>&1 &
servers+=($!)

s3() { curl -s --noproxy '*' -m 20 --aws-sigv4 aws:amz:us-east-1:s3 -u test:test -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@"; }

put() { s3 -o /dev/null -w '%{http_code}' -X PUT "$@" || true; }

upload() { put -H 'Content-Type: application/octet-stream' --data-binary hello "$@"; }

try() {
  local name=$1 bucket=http://127.0.0.1:$2/bucket deadline=$((SECONDS + 120))
  until put "$bucket" >/dev/null && [[ $(upload "$bucket/ready") == 200 ]]; do
    ((SECONDS < deadline)) || { echo "$name does not start" >&2; exit 2; }
    sleep 1
  done
  # Both checksums are those of an empty body.
  echo "$name, wrong CRC32C: $(upload -H 'x-amz-checksum-crc32c: AAAAAA==' "$bucket/crc"), stored: $(s3 "$bucket/crc")"
  echo "$name, wrong MD5: $(upload -H 'Content-MD5: 1B2M2Y8AsgTpgAmY7PhCfg==' "$bucket/md5")"
}

{ try SeaweedFS 28334; try rclone 28335; } | tee answers

diff answers - <<'TXT' || { echo "these servers behave differently now" >&2; exit 1; }
SeaweedFS, wrong CRC32C: 200, stored: hello
SeaweedFS, wrong MD5: 400
rclone, wrong CRC32C: 200, stored: hello
rclone, wrong MD5: 400
TXT

# shellcheck shell=bash
# Runs clients that write to the Helm release "shop" through its Service, and checks that no acknowledged write is lost.
# Source this file. The file "acknowledged" lists the written keys. The connection settings are in the files "scheme"
# and "flags", because they change while the clients run.

readonly WRITERS=2

# client HOST ARGUMENT...: runs etcdctl against a Service or a pod, and hides the log lines that repeat its errors.
client() {
  local flags
  mapfile -t flags <flags
  etcdctl --endpoints="$(<scheme)://$1.default.svc:2379" --command-timeout=10s "${flags[@]}" "${@:2}" 2> >(grep -v 'retrying of unary invoker' >&2)
}

# write NAME
write() {
  local i
  for ((i = 0; ; i++)); do
    if quietly client shop put "/load/$1/$i" "$i"; then
      echo "/load/$1/$i" >>acknowledged
    fi
    # Leaves CPU time to the peers.
    sleep 0.2
  done
}

start_writers() {
  local i
  echo http >scheme
  touch flags acknowledged
  for ((i = 0; i < WRITERS; i++)); do
    write "$i" &
  done
}

acknowledged_more_than() { (($(wc -l <acknowledged) > $1)); }

await_writes() { eventually acknowledged_more_than $(($(wc -l <acknowledged) + WRITERS)); }

read_keys() { client "$1" get --prefix --keys-only /load/ >found; }

# expect_keys HOST FILE: checks that the host has every key that the file currently lists.
expect_keys() {
  local lost
  sort "$2" >expected
  [[ -s expected ]] || die "there are no keys to look for in $2"
  eventually read_keys "$1"
  lost=$(sort found | comm -13 - expected)
  [[ -z $lost ]] || die "$1 lacks $(wc -l <<<"$lost") acknowledged keys: ${lost:0:200}"
}

# has_voters RELEASE COUNT: succeeds if the cluster has exactly COUNT members, and all are voters.
has_voters() {
  client "$1" member list >members && (($(grep -c ', started, .*, false$' members) == $2 && $(wc -l <members) == $2))
}

# expect_cluster RELEASE REPLICAS FILE: checks that all pods become ready voters, and that each has the keys in the
# file.
expect_cluster() {
  local i
  kubectl rollout status "statefulset/$1" --timeout="$PATIENCE" >/dev/null
  eventually has_voters "$1" "$2"
  for ((i = 0; i < $2; i++)); do
    expect_keys "$1-$i.$1-peers" "$3"
  done
}

# expect_nothing_lost [REPLICAS]: checks that every acknowledged write exists, and that writes continue.
expect_nothing_lost() {
  expect_cluster shop "${1:-3}" acknowledged
  await_writes
}

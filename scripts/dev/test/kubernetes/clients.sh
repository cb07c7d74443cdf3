# shellcheck shell=bash
# Clients that write to the release shop through its Service, and the check that no acknowledged write is lost. Sourced.
# The file acknowledged lists their keys. The files scheme and flags say how all clients connect, since that changes while they run.

readonly WRITERS=2

# client HOST ARGUMENT...: etcdctl against a Service or a pod, without the log lines that repeat its errors.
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

# expect_keys HOST FILE: it has every key that the file lists by now.
expect_keys() {
  local lost
  sort "$2" >expected
  [[ -s expected ]] || die "there are no keys to look for in $2"
  eventually read_keys "$1"
  lost=$(sort found | comm -13 - expected)
  [[ -z $lost ]] || die "$1 lacks $(wc -l <<<"$lost") acknowledged keys: ${lost:0:200}"
}

# has_voters RELEASE COUNT: and no other members.
has_voters() {
  client "$1" member list >members && (($(grep -c ', started, .*, false$' members) == $2 && $(wc -l <members) == $2))
}

# expect_cluster RELEASE REPLICAS FILE: all pods become ready and vote, and each has the keys in the file.
expect_cluster() {
  local i
  kubectl rollout status "statefulset/$1" --timeout="$PATIENCE" >/dev/null
  eventually has_voters "$1" "$2"
  for ((i = 0; i < $2; i++)); do
    expect_keys "$1-$i.$1-peers" "$3"
  done
}

# expect_nothing_lost [REPLICAS]: and writes go on.
expect_nothing_lost() {
  expect_cluster shop "${1:-3}" acknowledged
  await_writes
}

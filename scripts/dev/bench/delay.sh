# shellcheck shell=bash
# Delays connections between servers with Toxiproxy, which needs neither root nor the kernel's netem. Sourced after common.sh.
# A server listens for its peers on 127.0.0.1 and advertises the same port on DELAY_HOST.

readonly TOXIPROXY_VERSION=v2.12.0
readonly DELAY_HOST=127.0.0.2 TOXIPROXY_PORT=28474
delay_pid=

# require_toxiproxy: sets TOXIPROXY to the path of the server binary, unless it is already set.
require_toxiproxy() {
  [[ -z ${TOXIPROXY:-} ]] || return 0
  local dir=$CAIRN_HOME/target/toxiproxy-$TOXIPROXY_VERSION
  TOXIPROXY=$dir/server
  [[ -x $TOXIPROXY ]] || GOBIN=$dir CGO_ENABLED=0 go install "github.com/Shopify/toxiproxy/v2/cmd/server@$TOXIPROXY_VERSION" \
    || die "there is no proxy to delay with: set TOXIPROXY to the path of toxiproxy-server, or install Go"
}

# toxiproxy PATH JSON [CURL_OPTION...]
toxiproxy() { curl --silent --show-error --fail --noproxy '*' --data "$2" "${@:3}" "http://127.0.0.1:$TOXIPROXY_PORT/$1" >/dev/null; }

# start_delay ROUND_TRIP_MS PORT...
start_delay() {
  local port stream
  # One thread and infrequent garbage collection leave more CPU time to the servers.
  GOMAXPROCS=1 GOGC=1000 LOG_LEVEL=fatal "$TOXIPROXY" -host 127.0.0.1 -port "$TOXIPROXY_PORT" &
  delay_pid=$!
  toxiproxy reset '' --retry 10 --retry-delay 1 --retry-connrefused --no-show-error
  for port in "${@:2}"; do
    toxiproxy proxies "{\"name\": \"$port\", \"listen\": \"$DELAY_HOST:$port\", \"upstream\": \"127.0.0.1:$port\"}"
    for stream in upstream downstream; do
      toxiproxy "proxies/$port/toxics" "{\"type\": \"latency\", \"stream\": \"$stream\", \"attributes\": {\"latency\": $(($1 / 2))}}"
    done
  done
}

# cut_connections PORT: closes the port's connections and drops the data in flight. New connections are accepted.
cut_connections() { toxiproxy "proxies/$1" '{"enabled": false}' && toxiproxy "proxies/$1" '{"enabled": true}'; }

stop_delay() {
  [[ -n $delay_pid ]] || return 0
  kill -KILL "$delay_pid" 2>/dev/null || true
  wait "$delay_pid" 2>/dev/null || true
  delay_pid=
}

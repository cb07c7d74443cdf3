# shellcheck shell=bash
# The certificates that start-cluster.sh --secure creates in the data directory. If they exist, the cluster uses TLS.
# Sourced after common.sh.

readonly TLS=$CAIRN_DATA/tls
# Marks certificates that make_certificates created, and that stop-cluster.sh --purge may therefore delete.
readonly GENERATED=.generated

is_secure() { [[ -e $TLS/ca.pem ]]; }

# local_url PORT: prints the URL of a local peer.
local_url() {
  if is_secure; then say "https://127.0.0.1:$1"; else say "http://127.0.0.1:$1"; fi
}

# Sets tls_flags for a peer.
peer_tls() {
  tls_flags=()
  is_secure || return 0
  # shellcheck disable=SC2034 # start_peer passes it to the peer
  tls_flags=(--cert-file="$TLS/peer.pem" --key-file="$TLS/peer.key" --trusted-ca-file="$TLS/ca.pem" --client-cert-auth
    --peer-cert-file="$TLS/peer.pem" --peer-key-file="$TLS/peer.key" --peer-trusted-ca-file="$TLS/ca.pem"
    --peer-cert-allowed-cn=cairn-peer)
}

# Authenticates cairn as root, unless the environment already provides an identity.
client_tls() {
  is_secure || return 0
  # The command line reports the variables of etcdctl, unless these defaults hide them.
  [[ -n ${ETCDCTL_CACERT:-} ]] || export CAIRN_CACERT=${CAIRN_CACERT:-$TLS/ca.pem}
  if [[ -z ${CAIRN_CERT:-}${CAIRN_KEY:-}${ETCDCTL_CERT:-}${ETCDCTL_KEY:-} ]]; then
    export CAIRN_CERT=$TLS/client.pem CAIRN_KEY=$TLS/client.key
  fi
}

# Creates the certificates atomically, readable only by this user.
make_certificates() {
  local dir cert=("$CAIRN_HOME/scripts/cairn" cert)
  [[ ! -e $TLS ]] || die "$TLS exists but has no ca.pem; move it away, or set CAIRN_DATA to another directory" 2
  dir=$(mktemp -d "$TLS.XXXXXX")
  # Chained with && because set -e has no effect in a subshell followed by ||.
  (
    umask 077
    touch "$dir/$GENERATED" \
      && "${cert[@]}" ca --dir="$dir" \
      && "${cert[@]}" peer --dir="$dir" --hosts=127.0.0.1,::1,localhost \
      && "${cert[@]}" client --dir="$dir" --for-user=root \
      && head -c 18 /dev/urandom | base64 >"$dir/root.password"
  ) >/dev/null || die "cannot create certificates in $dir"
  mv "$dir" "$TLS"
}

# Adds the root user and enables authentication, unless already done.
enable_users() {
  # Peers that have just started are slow at their first handshakes, and hashing a password is slow by design.
  local cairn=("$CAIRN_HOME/scripts/cairn" --{dial,command}-timeout="${READY_SECONDS}s") status users
  status=$("${cairn[@]}" auth status)
  [[ -n ${snapshot:-} || $status != *'Status: true'* ]] || return 0
  users=$("${cairn[@]}" user list)
  if grep -qx root <<<"$users"; then
    # A root user from the snapshot keeps its password. Without a snapshot, an interrupted run has created the user.
    [[ -z ${snapshot:-} ]] || rm -f "$TLS/root.password"
  elif [[ -e $TLS/root.password ]]; then
    "${cairn[@]}" user add root --interactive=false <"$TLS/root.password" >/dev/null
  fi
  [[ $status == *'Status: true'* ]] || "${cairn[@]}" auth enable
}

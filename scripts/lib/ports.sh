# shellcheck shell=bash
# Finds and probes local listening ports. Sourced after common.sh. Needs no curl, ss or root.

# A killed peer can keep its ports briefly after its process disappears. A port is reported as taken only after this
# many seconds.
PORT_RELEASE_SECONDS=5

# http_ok PORT PATH: whether a GET returns 200 within two seconds.
http_ok() {
  local status=
  {
    exec 9<>"/dev/tcp/127.0.0.1/$1" || return 1
  } 2>/dev/null
  # In a subshell, so that a peer exiting right now cannot kill this script with SIGPIPE.
  (printf 'GET %s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n' "$2") >&9 2>/dev/null || true
  IFS= read -r -t 2 status <&9 2>/dev/null || true
  exec 9>&-
  [[ $status == "HTTP/1."[01]" 200"* ]]
}

# listening_inodes PORT: prints the inodes of the sockets that keep a peer from listening on the port of 127.0.0.1.
listening_inodes() {
  local hex
  printf -v hex '%04X' "$1"
  # The addresses are the wildcards, and 127.0.0.1 in either byte order, also as mapped to IPv6.
  cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk -v port="$hex" '{ split($2, at, ":") }
    at[2] == port && $4 == "0A" && at[1] ~ /^(0+|(0+FFFF0*)?(0100007F|7F000001))$/ { print $10 }'
}

# Prints the socket's owner as "pid 123 (java)", or nothing if the owner is not visible.
socket_owner() {
  local pid
  pid=$(find /proc/[0-9]*/fd -lname "socket:\[$1\]" -print -quit 2>/dev/null | cut -d/ -f3) || true
  [[ -z $pid ]] || printf 'pid %s (%s)' "$pid" "$(cat "/proc/$pid/comm" 2>/dev/null)"
}

# require_free_port PORT NAME: exits with an error if another process listens on a port that the peer NAME needs.
require_free_port() {
  local inode holder deadline=$((SECONDS + PORT_RELEASE_SECONDS))
  while inode=$(listening_inodes "$1" | sed -n 1p) && [[ -n $inode ]]; do
    if ((SECONDS >= deadline)); then
      holder=$(socket_owner "$inode")
      die "port $1, which $2 needs, is taken by ${holder:-a process of another user}; stop it first"
    fi
    sleep 0.1
  done
}

# shellcheck shell=bash
# Runs the console blocks of a page, and compares their output with the page's. Sourced after common.sh.

# The command prefix with which run_command changes the user.
as_user=()

# console_blocks PAGE...
console_blocks() { awk '/^```/ { block = $0 == "```console"; next } block' "$@"; }

# masked: hides what differs from run to run.
masked() {
  sed -E 's/^n[1-5](: snapshot| recovered)/PEER\1/; s/entry [0-9]+/entry N/; s/[0-9]+ entr(y|ies)/N entries/g; s/[0-9.]+ (k?B\)|ms$)/SIZE/g
    s/[0-9-]{10}T[0-9:]{8}Z/TIME/; s/127\.0\.0\.1:[0-9]{5}$/ADDRESS/; s/confirmed  [0-9a-f]{8}/confirmed  HASH/'
}

# matches EXPECTED ACTUAL: a line of three dots stands for any number of lines.
matches() {
  local pattern
  pattern=$(masked <<<"$1" | sed -E 's/[][*?\\(]/\\&/g'; printf .)
  pattern=${pattern%.}
  # shellcheck disable=SC2053 # a pattern
  [[ $(masked <<<"$2")$'\n' == ${pattern//...$'\n'/*} ]]
}

# unpiped COMMAND...: prints the output of a command that has written to a file, because a user's terminal is no pipe either.
unpiped() {
  local file code=0
  file=$(mktemp)
  "$@" >"$file" 2>&1 </dev/null || code=$?
  cat "$file"
  rm "$file"
  return "$code"
}

# run_command COMMAND EXPECTED: runs the command, which must fail if and only if the page shows an error.
run_command() {
  local actual failed='' shows_error=''
  say "\$ $1"
  actual=$(unpiped timeout 300 "${as_user[@]}" bash -c "$1") || failed=yes
  say "$actual"
  [[ $2 != Error* ]] || shows_error=yes
  if [[ $failed != "$shows_error" ]] || ! matches "$2" "$actual"; then
    warn "the page shows instead:"$'\n'"$2"
    return 1
  fi
}

# run_transcript PAGE: runs the page's commands in the current directory.
run_transcript() {
  local line command='' expected='' differences=0 lines
  mapfile -t lines < <(console_blocks "$1")
  ((${#lines[@]} > 0)) || die "$1 has no console block"
  for line in "${lines[@]}" '$ '; do
    if [[ $line == '$ '* ]]; then
      [[ -z $command ]] || run_command "$command" "${expected%$'\n'}" || differences=$((differences + 1))
      command=${line#'$ '} expected=
    else
      expected+=$line$'\n'
    fi
  done
  ((differences == 0)) || die "$differences commands of $1 had another result"
}

without_ids() {
  sed -E 's/"time_ms":"[0-9]{13}"/"time_ms":TIME/g; s/"cluster_id":"[0-9]+"/"cluster_id":ID/'
}

# diff_transcript PAGE...: like run_transcript, for pages that show all output. It ignores the exit codes, because curl
# ends a subscription with a timeout.
diff_transcript() {
  local commands command actual
  mapfile -t commands < <(console_blocks "$@" | sed -n 's/^\$ //p')
  ((${#commands[@]} > 0)) || die "the pages have no console block"
  actual=$(for command in "${commands[@]}"; do
    printf '$ %s\n' "$command"
    # Adds the line end that curl's output lacks, and drops the empty line that ends a server-sent event.
    unpiped timeout 60 bash -c "$command" | awk '!(event && $0 == "") { print } { event = /^data: / }' || true
  done)
  diff -u <(console_blocks "$@" | without_ids) <(without_ids <<<"$actual") || die "the pages show other output"
  say "passed: the ${#commands[@]} commands of ${*##*/}"
}

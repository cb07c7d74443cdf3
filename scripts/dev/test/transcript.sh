# shellcheck shell=bash
# Runs the console blocks of a page, and compares their output with the page's. Sourced after common.sh.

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

# run_command COMMAND EXPECTED: runs the command, which must fail if and only if the page shows an error.
run_command() {
  local actual failed='' shows_error=''
  say "\$ $1"
  actual=$(timeout 300 bash -c "$1" 2>&1 </dev/null) || failed=yes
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

# shellcheck shell=bash
# Runs each load on Cairn and the other systems round-robin, and prints the medians as Markdown.
# Sourced after clusters.sh and figures.sh.
#
# A load is a function that is called as LOAD SYSTEM ARGUMENT... and prints lines of the form "FIGURE NUMBER".
# A turn is one measurement of one load on one system. The figures are:
#   rate                         per second
#   p50, p99, ms, cpu            in milliseconds
#   written, copied              in bytes per byte
#   requests, errors, timeouts   counts
#   switches, mb, threads, files
# WORDS is the label of a table row. A load may read the variables "words" and "round" of its turn.

# Each line holds the row label, system, round, figure and value, separated by tabs. Each group starts a new file.
readonly FIGURES=$DIR/figures
readonly FAILURES=$DIR/failures
# The results of the whole run, for publish.sh. Each line holds the table, row label, figure, system, median, minimum,
# maximum and number of rounds, separated by tabs.
readonly RESULTS=$CAIRN_HOME/data/bench.tsv

# Cairn comes first.
systems=()
rounds=3
# The durations of a measurement and of a load that prepares one. Key and request counts are divided by "shrink", which --short raises.
# shellcheck disable=SC2034 # for the loads
seconds=2 warm_seconds=8 shrink=1
rows=()
# The longest period of warm_up, in seconds.
period_max=32

# fail WHAT: records a failure. The run continues, but exits with an error.
fail() {
  warn "FAILED: $1"
  say "$group: $1" >>"$FAILURES"
}

# in_order ROUND: prints the systems, rotated so that each round begins with the next system.
in_order() {
  local first=$((($1 + ${#systems[@]} - 1) % ${#systems[@]}))
  say "${systems[*]:first} ${systems[*]:0:first}"
}

# without SYSTEM...: excludes these systems from the rest of the group.
without() { mapfile -t systems < <(printf '%s\n' "${systems[@]}" | grep -vxFf <(printf '%s\n' "$@")); }

# each LOAD ARGUMENT...: runs the load on every system as preparation, and discards the results.
each() {
  local system
  for system in "${systems[@]}"; do
    "$1" "$system" "${@:2}" >/dev/null
    settle "$system"
  done
}

# thread_switches SYSTEM: prints how many times the servers' live threads have been scheduled.
thread_switches() {
  pids "$1" | while read -r pid; do cat "/proc/$pid"/task/*/schedstat 2>/dev/null || true; done | awk '{ sum += $3 } END { print sum + 0 }'
}

# turn WORDS SYSTEM ROUND LOAD ARGUMENT...: runs and records one measurement. It also records the servers' CPU time and
# context switches per request, including deferred background work.
turn() {
  local words=$1 system=$2 round=$3 report before switches
  before=$(cpu_ms "$system") switches=$(thread_switches "$system")
  if ! report=$("$4" "$system" "${@:5}"); then
    fail "$words: $system, round $round"
    return
  fi
  settle "$system"
  report=$(awk -v ms=$(($(cpu_ms "$system") - before)) -v switches=$(($(thread_switches "$system") - switches)) \
    '{ print } $1 == "requests" { print "cpu", ms / $2; print "switches", switches / $2 }' <<<"$report")
  record "$words" "$system" "$round" "$report"
}

# record WORDS SYSTEM ROUND REPORT
record() {
  awk -v key="$1\t$2\t$3" '{ print key "\t" $1 "\t" $2 }' <<<"$4" >>"$FIGURES"
  warn "$1: $2, round $3: $(xargs <<<"$4")"
}

# row WORDS FIGURE LOAD ARGUMENT...: queues a table row that compares FIGURE, for the next call of take_turns. Arguments
# must not contain spaces.
row() { rows+=("$1|$2|${*:3}"); }

# speed FIGURE: reads the values of a rate or a latency, and prints their mean as a number that is higher if faster.
speed() { awk -v figure="$1" '{ sum += $1 } END { print sum == 0 ? 0 : figure == "rate" ? sum / NR : NR / sum }'; }

# warm_up WORDS FIGURE SYSTEM LOAD ARGUMENT...: runs the load, as round 0, in periods that double in length. It ends once
# a period is less than 10% faster than the one before, and the JIT compilers have used less than 10% of the servers' CPU
# time in it. Without the second condition, a JVM that is busy compiling would seem to be level.
warm_up() {
  local words=$1 round=0 period end turns report now before=0 used compiled
  for ((period = seconds; period <= period_max; period *= 2)); do
    end=$(($(now_ms) + period * 1000)) used=$(cpu_ms "$3") compiled=$(compiler_ms "$3")
    for ((turns = 0; $(now_ms) < end; turns++)); do
      report=$("$4" "$3" "${@:5}") || { fail "$1: $3, warm-up"; return; }
      record "$1" "$3" 0 "$report"
    done
    now=$(numbers "$1" "$3" "$2" 0 | tail -n "$turns" | speed "$2")
    used=$(($(cpu_ms "$3") - used)) compiled=$(($(compiler_ms "$3") - compiled))
    ((compiled * 10 >= used)) || awk "BEGIN { exit $now < 1.1 * $before }" || break
    before=$now
  done
  ((period <= period_max)) || warn "$1: $3 is not level after the longest period"
  settle "$3"
}

# first_minute WORDS START LOAD ARGUMENT...: starts each system, and at once measures the rate of the load for a minute.
first_minute() {
  local system seconds=$((60 / shrink)) group=first-minute words="$1 in the first minute"
  for system in "${systems[@]}"; do
    "$2" "$system"
    turn "$words" "$system" 1 "${@:3}"
  done
  show "$words" rate
}

# take_turns: warms up, measures and prints the queued rows.
take_turns() {
  local round entry words figure load system
  for entry in "${rows[@]}"; do
    IFS='|' read -r words figure load <<<"$entry"
    for system in "${systems[@]}"; do
      # shellcheck disable=SC2086 # a load and its arguments
      warm_up "$words" "$figure" "$system" $load
    done
  done
  for ((round = 1; round <= rounds; round++)); do
    for entry in "${rows[@]}"; do
      IFS='|' read -r words figure load <<<"$entry"
      for system in $(in_order "$round"); do
        # shellcheck disable=SC2086 # a load and its arguments
        turn "$words" "$system" "$round" $load
      done
    done
  done
  for entry in "${rows[@]}"; do
    IFS='|' read -r words figure load <<<"$entry"
    show "$words" "$figure"
  done
  rows=()
}

# once WORDS FIGURE LOAD ARGUMENT...: measures each system only once, and prints the row.
once() {
  local system
  for system in "${systems[@]}"; do
    turn "$1" "$system" 1 "${@:3}"
  done
  show "$1" "$2"
}

# numbers WORDS SYSTEM FIGURE [FIRST_ROUND]: prints the recorded values, one per line.
numbers() {
  awk -F'\t' -v words="$1" -v name="$2" -v figure="$3" -v first="${4:-1}" \
    '$1 == words && $2 == name && $3 >= first && $4 == figure { print $5 }' "$FIGURES"
}

# medians WORDS FIGURE: prints the medians of Cairn and of the system $other, or nothing if either is missing.
medians() {
  local ours theirs
  ours=$(numbers "$1" cairn "$2") theirs=$(numbers "$1" "$other" "$2")
  [[ -z $ours || -z $theirs ]] || say "$(median "$ours") $(median "$theirs")"
}

# pair: reads two numbers, and prints them with three significant digits or more.
pair() {
  awk 'function short(n) { return sprintf(n >= 100 ? "%.0f" : n >= 10 ? "%.1f" : n >= 1 ? "%.2f" : "%.3f", n) }
    { print short($1) " : " short($2) }'
}

# ratio WORDS FIGURE: prints the ratio of the medians, and the lowest and highest ratio of any round.
ratio() {
  medians "$1" "$2" | awk '$2 > 0 { printf "**%.2f**", $1 / $2 }'
  paste <(numbers "$1" cairn "$2") <(numbers "$1" "$other" "$2") | awk '$2 > 0 { print $1 / $2 }' | sort -g \
    | awk 'NR == 1 { low = $1 } END { if (NR > 1) printf " (%.2f to %.2f)", low, $1 }'
}

# errors WORDS SYSTEM: prints the total number of errors in all rounds.
errors() {
  paste <(numbers "$1" "$2" errors 0) <(numbers "$1" "$2" timeouts 0) \
    | awk -F'\t' '{ errors += $1; timeouts += $2 } END { printf "%d", errors; if (errors > 0 && $2 != "") printf " (%d)", timeouts }'
}

# begin_table GROUP
begin_table() {
  group=$1
  : >"$FIGURES"
  say
  say "| $1 | compared with | Cairn : other | ratio (rounds) | p50, ms | p99, ms | CPU per request, ms | thread switches | errors (timeouts) |"
  say "|---|---|---|---|---|---|---|---|---|"
}

# name_of SYSTEM
name_of() {
  local -A names=([base]="${BASE_HOME##*-}" [kafka]=Kafka [nats]=JetStream [zookeeper]=ZooKeeper [cairn]=Cairn [Aeron]="Aeron Cluster")
  say "${names[$1]:-$1}"
}

# save TABLE WORDS FIGURE LABEL: adds each system's figure to the results, except that of another commit.
save() {
  local system values label=${4%\*}
  [[ $label == p[0-9]* ]] || label=${label^}
  for system in "${systems[@]}"; do
    values=$(numbers "$2" "$system" "$3" | sort -g)
    [[ -z $values || $system == base ]] || printf '%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n' "$1" "$label" "$3" "$(name_of "$system")" "$(median "$values")" \
      "$(head -n 1 <<<"$values")" "$(tail -n 1 <<<"$values")" "$(wc -l <<<"$values")" >>"$RESULTS"
  done
}

# show WORDS FIGURE [LABEL]: prints a table row for each other system, or only Cairn's figure if there is none.
show() {
  local other
  save "$group" "$1" "$2" "${3:-$1}"
  if [[ $2 == rate && -z ${3:-} ]]; then
    save "$group-cpu" "$1" cpu "$1"
    save "$group-p99" "$1" p99 "$1"
  fi
  ((${#systems[@]} > 1)) || say "| ${3:-$1} | | $(median "$(numbers "$1" cairn "$2")" | awk '{ printf ($1 < 100 ? "%.3g" : "%.0f"), $1 }') | | | | | | |"
  for other in "${systems[@]:1}"; do
    show_comparison "$@"
  done
}

show_comparison() {
  local label both failed=
  label="${3:-$1} | $(name_of "$other")"
  local -A units=([rate]="a second" [p50]=ms [p99]=ms [ms]=ms [cpu]=ms [mb]=MB [threads]=threads [written]=bytes [copied]=bytes
    [errors]=errors)
  both=$(medians "$1" "$2")
  if [[ -z $both ]]; then
    say "| $label | failed | | | | | | |"
    return
  fi
  [[ -z $(numbers "$1" cairn errors) ]] || failed="$(errors "$1" cairn) : $(errors "$1" "$other")"
  ! grep -qsF -- "$group: $1: " "$FAILURES" || failed+=" and a failed turn"
  say "| $label | $(pair <<<"$both") ${units[$2]} | $(ratio "$1" "$2") | $(medians "$1" p50 | pair) | $(medians "$1" p99 | pair)" \
    "| $(medians "$1" cpu | pair) | $(medians "$1" switches | pair) | $failed |"
}

# show_growth LABEL WORDS BASE_WORDS: prints each system's p50 in row WORDS divided by its p50 in row BASE_WORDS.
show_growth() {
  local other
  for other in "${systems[@]:1}"; do
    say "| $1 | $(name_of "$other") | $(paste <(medians "$2" p50) <(medians "$3" p50) | awk 'NF == 4 { print $1 / $3, $2 / $4 }' | pair) times | | | | | | |"
  done
}

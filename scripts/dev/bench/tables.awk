# Prints a Markdown page with its tables filled in: awk -f tables.awk summary.tsv RESULTS PAGE
# turns.sh describes RESULTS. A table has a row for each label and a column for each system. The tables "run" and
# "summary" are special: the first is the sentence that describes the run, and summary.tsv selects the rows of the second.
BEGIN {
  FS = "\t"
  split("rate:per second,p50:ms,p99:ms,cpu:µs,ms:s,mb:MB,errors:errors", pairs, ",")
  for (i in pairs) { split(pairs[i], pair, ":"); units[pair[1]] = pair[2] }
}

FILENAME == ARGV[1] { if (!/^#/) summary[++summary_rows] = $0; next }

FILENAME == ARGV[2] {
  if ($1 == "run") { run = $2; next }
  if (!(($1, $2) in figures)) labels[$1, ++rows[$1]] = $2
  if (!seen[$1, $4]++) systems[$1, ++columns[$1]] = $4
  # CPU time is in microseconds per request, but in seconds for a whole operation.
  figure = $3 == "cpu" && $1 !~ /-cpu$/ ? "ms" : $3
  figures[$1, $2] = figure
  medians[$1, $2, $4] = number($5, figure)
  if ($8 > 1) ranges[$1, $2, $4] = " (" number($6, figure) " to " number($7, figure) ")"
  next
}

/^<!-- end -->$/ { replacing = 0 }
!replacing { print }
/^<!-- bench: [a-z0-9-]+ -->$/ {
  replacing = 1
  split($0, words, " ")
  print ""
  if (words[3] == "run") print run
  else if (words[3] == "summary") print_summary()
  else print_table(words[3])
  print ""
}

# Converts a value to the unit of its figure, and rounds it to at most three significant digits.
function number(value, figure,    text) {
  if (figure == "ms") value /= 1000
  if (figure == "cpu") value *= 1000
  if (figure == "errors") return value + 0
  if (value < 100) return sprintf(value < 1 ? "%.2f" : value < 10 ? "%.1f" : "%.0f", value)
  text = sprintf("%d", sprintf("%.3g", value))
  while (match(text, /[0-9][0-9][0-9][0-9](,|$)/)) text = substr(text, 1, RSTART) "," substr(text, RSTART + 1)
  return text
}

function missing(what) {
  print "the results lack " what > "/dev/stderr"
  exit 1
}

function print_table(table,    row, column, line, rule, label, key) {
  if (!(table in rows)) missing("the table " table)
  for (column = 1; column <= columns[table]; column++) {
    line = line " " systems[table, column] " |"
    rule = rule "--:|"
  }
  print "| Measurement | Unit |" line "\n|---|---|" rule
  for (row = 1; row <= rows[table]; row++) {
    label = labels[table, row]
    line = "| " label " | " units[figures[table, label]] " |"
    for (column = 1; column <= columns[table]; column++) {
      key = table SUBSEP label SUBSEP systems[table, column]
      line = line (key in medians ? " " medians[key] ranges[key] : "") " |"
    }
    print line
  }
}

function print_summary(    row, column, choice, name, unit, others) {
  print "| Measurement | Cairn | Others |\n|---|--:|---|"
  for (row = 1; row <= summary_rows; row++) {
    split(summary[row], choice, "\t")
    if (!((choice[1], choice[2]) in figures)) missing(choice[2])
    unit = figures[choice[1], choice[2]] == "rate" ? "" : " " units[figures[choice[1], choice[2]]]
    others = ""
    for (column = 2; column <= columns[choice[1]]; column++) {
      name = systems[choice[1], column]
      if ((choice[1], choice[2], name) in medians) others = others (others ? ", " : "") name " " medians[choice[1], choice[2], name] unit
    }
    print "| " choice[3] " | " medians[choice[1], choice[2], "Cairn"] unit " | " (others ? others : choice[4]) " |"
  }
}

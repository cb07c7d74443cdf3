# Prints a Markdown page with its tables filled in: awk -f tables.awk summary.tsv RESULTS PAGE
# turns.sh describes RESULTS. A table has a row for each label and a column for each system. The table "run" says which
# groups are from which run. summary.tsv selects the rows of further tables, which have one column for the other systems.
# The README's tables, which have titles, name only the best of them.
# Whatever the results lack stays as the page has it.
BEGIN {
  FS = "\t"
  titles["recovery"] = "Recovery (lower is better)"
  titles["speed"] = "Speed and cost"
  split("rate:per second,p50:ms,p99:ms,cpu:µs,ms:s,mb:MB,errors:errors", pairs, ",")
  for (i in pairs) { split(pairs[i], pair, ":"); units[pair[1]] = pair[2] }
}

FILENAME == ARGV[1] { if (!/^#/) summary[$1, ++summary_rows[$1]] = $0; next }

FILENAME == ARGV[2] {
  if ($1 == "run") { run = $2; groups = $3; next }
  if (!(($1, $2) in figures)) labels[$1, ++rows[$1]] = $2
  if (!seen[$1, $4]++) systems[$1, ++columns[$1]] = $4
  # CPU time is in microseconds per request, but in seconds for a whole operation.
  figure = $3 == "cpu" && $1 !~ /-cpu$/ ? "ms" : $3
  figures[$1, $2] = figure
  medians[$1, $2, $4] = number($5, figure)
  merits[$1, $2, $4] = figure == "rate" ? $5 + 0 : -$5
  if ($8 > 1) ranges[$1, $2, $4] = " (" number($6, figure) "–" number($7, figure) ")"
  next
}

/^<!-- end -->$/ {
  print ""
  if (block == "run") print_runs()
  else if (block in summary_rows) print_summary(block)
  else if (block in rows) print_table(block)
  else for (i = 1; i <= old_lines; i++) print old[i]
  print ""
  block = ""
}
block == "" { print }
block != "" && /./ { old[++old_lines] = $0 }
/^<!-- bench: [a-z0-9-]+ -->$/ {
  split($0, words, " ")
  block = words[3]
  old_lines = 0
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

function print_runs(    i, j, cells, names, kept) {
  print "| Groups | Run |\n|---|---|"
  for (i = 3; i <= old_lines; i++) {
    split(old[i], cells, / ?\| ?/)
    kept = ""
    for (j = 1; j <= split(cells[2], names, " "); j++) if (!index(" " groups " ", " " names[j] " ")) kept = kept " " names[j]
    if (kept != "") print "|" kept " | " cells[3] " |"
  }
  print "| " groups " | " run " |"
}

function print_old_row(label,    i) {
  for (i = 1; i <= old_lines; i++) if (index(old[i], "| " label " |") == 1) print old[i]
}

# Returns the unit of a table's rows, or "" if they differ.
function common_unit(table,    row, unit) {
  unit = units[figures[table, labels[table, 1]]]
  for (row = 2; row <= rows[table]; row++) if (units[figures[table, labels[table, row]]] != unit) return ""
  return unit
}

function print_table(table,    row, column, line, rule, label, key, unit) {
  unit = common_unit(table)
  for (column = 1; column <= columns[table]; column++) {
    line = line " " systems[table, column] " |"
    rule = rule "--:|"
  }
  print (unit ? "| Measurement, " unit " |" line "\n|---|" : "| Measurement | Unit |" line "\n|---|---|") rule
  for (row = 1; row <= rows[table]; row++) {
    label = labels[table, row]
    line = "| " label " |" (unit ? "" : " " units[figures[table, label]] " |")
    for (column = 1; column <= columns[table]; column++) {
      key = table SUBSEP label SUBSEP systems[table, column]
      line = line (key in medians ? " " medians[key] ranges[key] : "") " |"
    }
    print line
  }
}

function print_summary(table,    row, column, choice, name, unit, others, key, best) {
  print (table in titles ? "| " titles[table] " | Cairn | Best other |" : "| Measurement | Cairn | Others |") "\n|---|--:|---|"
  for (row = 1; row <= summary_rows[table]; row++) {
    split(substr(summary[table, row], length(table) + 2), choice, "\t")
    if (!((choice[1], choice[2]) in figures)) {
      print_old_row(choice[3])
      continue
    }
    unit = figures[choice[1], choice[2]] == "rate" ? "" : " " units[figures[choice[1], choice[2]]]
    others = ""
    for (column = 2; column <= columns[choice[1]]; column++) {
      name = systems[choice[1], column]
      key = choice[1] SUBSEP choice[2] SUBSEP name
      if (!(key in medians)) continue
      if (!(table in titles)) others = others (others ? ", " : "") name " " medians[key] unit
      else if (!others || merits[key] > best) { others = name " " medians[key] unit; best = merits[key] }
    }
    print "| " choice[3] " | " medians[choice[1], choice[2], "Cairn"] unit " | " (others ? others : choice[4]) " |"
  }
}

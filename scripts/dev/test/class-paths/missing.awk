# Reads service files and the output of "jdeps -verbose:class", and prints each reference to a missing class that can be
# reached from a service provider or from Cairn's own classes.

function reach(class) {
  if (!(class in reached)) {
    reached[class]
    queue[++queued] = class
  }
}

NF == 1 && $1 !~ /^#/ { reach($1) }

$2 == "->" && $3 ~ /^io\.cairn\./ {
  targets[$1] = targets[$1] " " $3
  if ($1 !~ /^io\.cairn\.shaded\./ || $1 ~ /\.io\.cairn\./) reach($1)
  if ($4 " " $5 == "not found" && $3 !~ /annotations/) missing[$3]
}

END {
  if (!queued) exit 1
  for (done = 1; done <= queued; done++) {
    for (i = split(targets[queue[done]], classes); i > 0; i--) {
      if (classes[i] in missing) print queue[done], "->", classes[i]
      reach(classes[i])
    }
  }
}

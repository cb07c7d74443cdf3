# Reads lines of "outage<TAB>system<TAB>milliseconds" and draws a group of bars for each outage in SVG. Lengths are in pixels.
BEGIN { FS = "\t"; labels = 110; width = 560; row = 20 }
!seen[$1, $2]++ {
  outage[++bars] = $1
  name[bars] = $2
  seconds[bars] = $3 / 1000
  if (seconds[bars] > longest) longest = seconds[bars]
  if ($1 != outage[bars - 1]) groups++
}
END {
  printf "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='13'>\n",
    labels + width + 70, row * (bars + 1.5 * groups) + 10
  print "<rect width='100%' height='100%' fill='white'/>"
  for (i = 1; i <= bars; i++) {
    if (outage[i] != outage[i - 1]) {
      y += 1.5 * row
      printf "<text x='8' y='%d' font-weight='bold'>%s</text>\n", y - 7, outage[i]
    }
    bar = width * seconds[i] / longest
    printf "<text x='%d' y='%d' text-anchor='end'>%s</text>\n", labels - 8, y + 13, name[i]
    printf "<rect x='%d' y='%d' width='%d' height='16' fill='%s'/>\n", labels, y, bar, (name[i] == "Cairn" ? "steelblue" : "silver")
    printf "<text x='%d' y='%d'>%.1f s</text>\n", labels + bar + 6, y + 13, seconds[i]
    y += row
  }
  print "</svg>"
}

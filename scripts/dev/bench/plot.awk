# Reads lines of "workload<TAB>Cairn's rate<TAB>the other system's rate" and draws the ratios as bars in SVG. Lengths are in pixels.
BEGIN { FS = "\t"; labels = 440; unit = 200; row = 24; longest = 1 }
{
  name[NR] = $1
  ratio[NR] = $2 / $3
  if (ratio[NR] > longest) longest = ratio[NR]
}
END {
  printf "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='13'>\n",
    labels + unit * longest + 80, row * (NR + 2)
  print "<rect width='100%' height='100%' fill='white'/>"
  printf "<text x='%d' y='16' text-anchor='middle'>the other system</text>\n", labels + unit
  printf "<path d='M%d %d v%d' stroke='gray'/>\n", labels + unit, row, row * NR
  for (i = 1; i <= NR; i++) {
    printf "<text x='%d' y='%d' text-anchor='end'>%s</text>\n", labels - 8, row * i + 14, name[i]
    printf "<rect x='%d' y='%d' width='%d' height='18' fill='steelblue'/>\n", labels, row * i, unit * ratio[i]
    printf "<text x='%d' y='%d'>%.2f</text>\n", labels + unit * ratio[i] + 6, row * i + 14, ratio[i]
  }
  print "</svg>"
}

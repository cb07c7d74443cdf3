# Reads lines of "panel<TAB>series<TAB>x<TAB>y" and draws a line chart for each panel in SVG, three in a row. Both axes begin at 0.
# The variable unit names the x axis. Lengths are in pixels.
BEGIN { FS = "\t"; width = 230; height = 130; left = 56; top = 30; across = 3; split("steelblue darkorange seagreen", colors, " ") }
{
  if (!($1 in highest)) panels[++panelCount] = $1
  if (!($2 in color)) { series[++seriesCount] = $2; color[$2] = colors[seriesCount] }
  if ($4 + 0 >= highest[$1]) highest[$1] = $4 + 0
  if ($3 + 0 > longest) longest = $3 + 0
  panel[NR] = $1; name[NR] = $2; x[NR] = $3; y[NR] = $4
}

function text(atX, atY, anchor, fill, words) {
  printf "<text x='%d' y='%d' text-anchor='%s' fill='%s'>%s</text>\n", atX, atY, anchor, fill, words
}

function line(title, of,    i, points) {
  for (i = 1; i <= NR; i++) {
    if (panel[i] == title && name[i] == of) {
      points = points sprintf("%.1f,%.1f ", width * x[i] / longest, height * (1 - y[i] / highest[title]))
    }
  }
  if (points != "") printf "<polyline points='%s' fill='none' stroke-width='1.5' stroke='%s'/>\n", points, color[of]
}

function draw(number, title,    s) {
  printf "<g transform='translate(%d %d)'>\n", left + number % across * (left + width), top + int(number / across) * (2 * top + height)
  printf "<path d='M0 0 v%d h%d' fill='none' stroke='gray'/>\n", height, width
  text(width / 2, -10, "middle", "black", title)
  text(-4, 8, "end", "gray", highest[title])
  text(-4, height + 4, "end", "gray", 0)
  text(width / 2, height + 15, "middle", "gray", unit)
  text(width, height + 15, "end", "gray", longest)
  for (s = 1; s <= seriesCount; s++) line(title, series[s])
  print "</g>"
}

END {
  bottom = int((panelCount + across - 1) / across) * (2 * top + height)
  printf "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' font-family='sans-serif' font-size='12'>\n",
    across * (left + width) + 10, bottom + top
  print "<rect width='100%' height='100%' fill='white'/>"
  for (p = 1; p <= panelCount; p++) draw(p - 1, panels[p])
  for (s = 1; s <= seriesCount; s++) text(left + (s - 1) * 120, bottom + 12, "start", color[series[s]], "— " series[s])
  print "</svg>"
}

package io.cairn.cli.text;

import io.cairn.common.Printable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Rows under headings, printed like etcdctl (with borders or commas) or as plain columns. */
public final class Table {
    private final List<String> headings;
    private final List<List<String>> rows = new ArrayList<>();

    public Table(String... headings) {
        this.headings = Arrays.stream(headings)
                .map(text -> text.toUpperCase(Locale.ROOT))
                .toList();
    }

    public void row(Object... cells) {
        if (cells.length != headings.size()) {
            throw new IllegalArgumentException(cells.length + " cells under " + headings.size() + " headings");
        }
        rows.add(Arrays.stream(cells).map(Object::toString).map(Printable::word).toList());
    }

    /** Returns a copy with only the given columns. */
    public Table only(List<String> columns) {
        Table narrow = new Table(columns.toArray(String[]::new));
        for (List<String> row : rows) {
            narrow.rows.add(narrow.headings.stream()
                    .map(heading -> row.get(headings.indexOf(heading)))
                    .toList());
        }
        return narrow;
    }

    /** Prints rows with cells separated by commas, without headings. */
    public void printWithCommas(Console console) {
        for (List<String> row : rows) {
            console.line(String.join(", ", row));
        }
    }

    /** Prints borders, centred headings in capitals, and right-aligned cells. */
    public void printWithBorders(Console console) {
        int[] widths = widths();
        console.line(border(widths, "┌┬┐"));
        StringBuilder head = new StringBuilder("│");
        for (int i = 0; i < widths.length; i++) {
            head.append(' ').append(centred(headings.get(i), widths[i])).append(" │");
        }
        console.line(head.toString());
        console.line(border(widths, "├┼┤"));
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder("│");
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i);
                line.append(" ".repeat(widths[i] - width(cell) + 1))
                        .append(cell)
                        .append(" │");
            }
            console.line(line.toString());
        }
        console.line(border(widths, "└┴┘"));
    }

    /** Prints left-aligned columns without borders, which are easy to read and to parse in scripts. */
    public void printColumns(Console console) {
        int[] widths = widths();
        console.line(columns(headings, widths));
        rows.forEach(row -> console.line(columns(row, widths)));
    }

    private static String columns(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String cell = cells.get(i).isEmpty() ? "-" : cells.get(i);
            line.append(cell).append(" ".repeat(Math.max(0, widths[i] - width(cell)) + 2));
        }
        return line.toString().stripTrailing();
    }

    private int[] widths() {
        int[] widths = new int[headings.size()];
        for (int i = 0; i < widths.length; i++) {
            widths[i] = width(headings.get(i));
            for (List<String> row : rows) {
                widths[i] = Math.max(widths[i], width(row.get(i)));
            }
        }
        return widths;
    }

    /** @param joints three border characters: the left end, the joint between columns, and the right end */
    private static String border(int[] widths, String joints) {
        return Arrays.stream(widths)
                .mapToObj(width -> "─".repeat(width + 2))
                .collect(Collectors.joining(joints.substring(1, 2), joints.substring(0, 1), joints.substring(2)));
    }

    private static String centred(String text, int width) {
        int gap = width - width(text);
        int before = gap / 2;
        return " ".repeat(before) + text + " ".repeat(gap - before);
    }

    private static int width(String text) {
        return text.codePointCount(0, text.length());
    }
}

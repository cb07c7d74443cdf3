package io.cairn.explorer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A sequence of steps to run on a new cluster. As text, it is a line such as {@code voters 3} and then one step per
 * line; {@code #} begins a comment.
 *
 * @param voters the number of founders, which are named n1, n2 and so on
 */
record Scenario(String name, int voters, List<Step> steps) {
    private static final String VOTERS = "voters ";

    Scenario {
        steps = List.copyOf(steps);
    }

    static Scenario read(Path file) throws IOException {
        return parse(String.valueOf(file.getFileName()).replaceFirst("\\.txt$", ""), Files.readString(file));
    }

    static Scenario parse(String name, String text) {
        List<String> lines = text.lines()
                .map(line -> line.replaceFirst("#.*", "").strip())
                .filter(line -> !line.isEmpty())
                .toList();
        if (lines.isEmpty() || !lines.get(0).startsWith(VOTERS)) {
            throw new IllegalArgumentException(name + " must begin with a line such as: " + VOTERS + 3);
        }
        int voters = Integer.parseInt(lines.get(0).substring(VOTERS.length()));
        return new Scenario(
                name, voters, lines.stream().skip(1).map(Step::parse).toList());
    }

    /** @param comments the comments to append to steps, by step index */
    String text(Map<Integer, String> comments) {
        StringBuilder text = new StringBuilder("# " + name + "\n" + VOTERS + voters + "\n");
        for (int i = 0; i < steps.size(); i++) {
            String comment = comments.get(i);
            text.append(steps.get(i))
                    .append(comment == null ? "" : "  # " + comment)
                    .append('\n');
        }
        return text.toString();
    }
}

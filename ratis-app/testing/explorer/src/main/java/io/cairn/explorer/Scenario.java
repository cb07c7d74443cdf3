package io.cairn.explorer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A sequence of steps to run on a new cluster. As text, it is a line such as {@code voters 3} and then one step per
 * line. A {@code #} begins a comment.
 *
 * @param voters the number of initial members, which are named n1, n2 and so on
 */
record Scenario(String name, int voters, List<Step> steps) {
    private static final String VOTERS = "voters ";

    /**
     * The election timeout of most scenarios. It is short, yet long enough for peers that share two cores with other
     * scenarios.
     */
    private static final Duration SHORT_ELECTION_TIMEOUT = Duration.ofMillis(300);

    /** Cairn's default election timeout, for which its other timeouts are designed. */
    private static final Duration DEFAULT_ELECTION_TIMEOUT = Duration.ofSeconds(1);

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

    /**
     * Returns the election timeout for the scenario. Progress during a lasting fault is measured in election timeouts,
     * so such a scenario needs a realistic one.
     */
    Duration electionTimeout() {
        return steps.stream().anyMatch(step -> GrayFailure.of(step.verb()).isPresent())
                ? DEFAULT_ELECTION_TIMEOUT
                : SHORT_ELECTION_TIMEOUT;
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

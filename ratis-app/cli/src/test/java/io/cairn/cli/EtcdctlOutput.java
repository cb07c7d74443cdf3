package io.cairn.cli;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** Normalizes the parts of etcdctl and cairn output that vary between runs or are formatted differently. */
final class EtcdctlOutput {
    private static final Pattern ID = Pattern.compile("\"(cluster_id|member_id|ID|id|leader)\":(\\d+)");
    /** Matches a duration. The two tools run separately, so the durations that they print differ. */
    private static final Pattern TOOK = Pattern.compile("[0-9.]+(ns|µs|ms|s)\\b");

    private EtcdctlOutput() {}

    /** Returns the first error line. etcdctl also prints log lines and repeats the error. */
    static String errorLine(String err) {
        return err.lines()
                .filter(line -> line.startsWith("Error: "))
                .findFirst()
                .orElse("");
    }

    static String hexIds(String text) {
        return ID.matcher(text)
                .replaceAll(id -> "\"" + id.group(1) + "\":\"" + new BigInteger(id.group(2)).toString(16) + "\"");
    }

    static String took(String text) {
        return TOOK.matcher(text).replaceAll("TOOK");
    }

    static CommandLineRun withoutRevisions(CommandLineRun run) {
        return new CommandLineRun(
                run.exitCode(), run.out().replaceAll("(revision|version)\":\\d+", "$1\":N"), run.err());
    }
}

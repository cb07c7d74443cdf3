package io.cairn.cli.status;

import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.Console;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * As {@link ClusterDiagnosis}, for the data directories of stopped peers. Those that are not given may be on other
 * machines, so they do not count as lost.
 *
 * @param directories the report of {@code recover inspect} for each
 * @param cluster its summary
 */
record DirectoryDiagnosis(List<StoreReport> directories, StoreReport cluster) {
    /** The default of --disk-refuse-bytes; a data directory does not record its peer's flags. */
    private static final long FREE_BYTES_MIN = 512L << 20;

    /** Phases in which a directory does not count towards a majority yet. */
    private static final Set<String> JOINING = Set.of("joining", "listed");

    static DirectoryDiagnosis of(Console console, List<String> paths) {
        List<StoreReport> report = StoreProcess.inspect(console, paths);
        return new DirectoryDiagnosis(report.subList(0, report.size() - 1), report.get(report.size() - 1));
    }

    /** @param freeBytes of the disk under a directory */
    List<Finding> findings(ToLongFunction<File> freeBytes) {
        List<Finding> findings = new ArrayList<>();
        for (StoreReport directory : directories) {
            String name = directory.text("name");
            List<String> problems = directory.list("problem");
            if ("removed".equals(directory.text("phase"))) {
                findings.add(new Finding(
                        name,
                        "was removed from its cluster, and will not start",
                        "to add it again, run `cairn member reset " + quoted(directory) + "` and `cairn member add "
                                + name + " --peer-urls=URL`, then start it with --initial-cluster-state=existing"));
            } else if (!problems.isEmpty()) {
                findings.add(new Finding(name, "is damaged: " + String.join("; ", problems), repair(directory)));
            } else if (JOINING.contains(directory.text("phase"))) {
                findings.add(new Finding(
                        name,
                        "was stopped before it had joined",
                        "start it with the others: it resumes joining automatically"));
            }
            long free = freeBytes.applyAsLong(new File(directory.text("path")));
            if (free < FREE_BYTES_MIN) {
                findings.add(
                        new Finding(name, "has " + ByteSize.format(free) + " left on its disk", "free disk space"));
            }
        }
        return findings;
    }

    private String repair(StoreReport directory) {
        if (!hasMajority() && !directory.flag("log_lost")) {
            return "check its disk, then start it: if it reads the damaged data it stops, and the next start"
                    + " rebuilds its store";
        }
        String replace = "start the other peers, run `cairn member reset " + quoted(directory)
                + "`, then start it: it fetches the data from them";
        return hasMajority()
                ? replace
                : "if a majority of the peers is intact: " + replace + ". If not: `cairn recover inspect "
                        + directories.stream().map(DirectoryDiagnosis::quoted).collect(Collectors.joining(" ")) + "`";
    }

    /** For directories without findings. */
    String summary() {
        List<String> missing = cluster.list("missing");
        return "the data of "
                + directories.stream().map(directory -> directory.text("name")).collect(Collectors.joining(", "))
                + " is intact, " + (hasMajority() ? "and" : "but not") + " enough for a majority"
                + (missing.isEmpty() ? "" : "; not checked: " + String.join(", ", missing));
    }

    private boolean hasMajority() {
        return cluster.flag("majority");
    }

    /** The path as one word of a shell command. */
    private static String quoted(StoreReport directory) {
        return "'" + directory.text("path").replace("'", "'\\''") + "'";
    }
}

package io.cairn.chaos.run;

import io.cairn.chaos.history.Fact;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** A run's files: the peers' data and logs, the run log and, if the run failed, its history. */
final class RunFolder {
    private static final String HISTORY = "history.jsonl";
    private static final String LOG = "run.log";

    private final Path folder;

    private RunFolder(Path folder) {
        this.folder = folder;
    }

    /** Moves a failed run's folder aside, so that the next run with the same seed does not overwrite it. */
    static void setAside(Path folder) throws IOException {
        if (Files.exists(folder.resolve(HISTORY))) {
            long written = Files.getLastModifiedTime(folder.resolve(HISTORY)).toMillis();
            Files.move(folder, folder.resolveSibling(folder.getFileName() + "." + written));
        }
    }

    /** Creates an empty folder, deleting anything left by an earlier run with the same seed. */
    static RunFolder make(Path folder) throws IOException {
        RunFolder made = new RunFolder(folder);
        if (Files.exists(folder.resolve(LOG))) {
            made.remove();
        }
        Files.createDirectories(folder);
        try (Stream<Path> entries = Files.list(folder)) {
            if (entries.findAny().isPresent()) {
                throw new IOException(
                        folder + " holds files, but no " + LOG + " of an earlier run; use another folder");
            }
        }
        Files.createFile(folder.resolve(LOG));
        return made;
    }

    /** One line, with the time of day, as in the peers' logs. */
    void log(String line) {
        try {
            Files.writeString(
                    folder.resolve(LOG),
                    LocalTime.now().truncatedTo(ChronoUnit.MILLIS) + " " + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void keep(Verdict verdict, History history) throws IOException {
        verdict.violations().forEach(this::log);
        try (HistoryWriter writer = new HistoryWriter(folder.resolve(HISTORY))) {
            for (Fact fact : history.facts()) {
                writer.write(fact);
            }
        }
        List<String> page = TimelinePage.of(verdict, history);
        Files.write(folder.resolve("timeline.html"), page);
    }

    void remove() throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}

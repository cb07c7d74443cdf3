package io.cairn.chaos.run;

import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryWriter;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

/** A run's files: the peers' data and logs, the run log and, if the run failed, its history. */
final class RunDirectory {
    private static final String HISTORY = "history.jsonl";
    private static final String LOG = "run.log";

    private final Path directory;

    private RunDirectory(Path directory) {
        this.directory = directory;
    }

    /** Moves a failed run's directory aside, so that the next run with the same seed does not overwrite it. */
    static void setAside(Path directory) throws IOException {
        if (Files.exists(directory.resolve(HISTORY))) {
            long written = Files.getLastModifiedTime(directory.resolve(HISTORY)).toMillis();
            Files.move(directory, directory.resolveSibling(directory.getFileName() + "." + written));
        }
    }

    /** Creates an empty directory, deleting anything left by an earlier run with the same seed. */
    static RunDirectory make(Path directory) throws IOException {
        RunDirectory made = new RunDirectory(directory);
        if (Files.exists(directory.resolve(LOG))) {
            made.remove();
        }
        Files.createDirectories(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent()) {
                throw new IOException(
                        directory + " holds files, but no " + LOG + " of an earlier run; use another directory");
            }
        }
        Files.createFile(directory.resolve(LOG));
        return made;
    }

    /** Appends one line to the run's log, with the time of day as in the peers' logs. */
    void log(String line) {
        try {
            Files.writeString(
                    directory.resolve(LOG),
                    LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.MILLIS) + " " + line + "\n",
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void keep(Verdict verdict, History history) throws IOException {
        verdict.violations().forEach(this::log);
        try (HistoryWriter writer = new HistoryWriter(directory.resolve(HISTORY))) {
            for (HistoryEntry entry : history.entries()) {
                writer.write(entry);
            }
        }
        List<String> page = TimelinePage.of(verdict, history);
        Files.write(directory.resolve("timeline.html"), page);
    }

    void remove() {
        Directories.delete(directory);
    }
}

package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.chaos.history.History;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunDirectoryTest {
    @TempDir
    private Path directory;

    private List<Path> holding(String file) throws IOException {
        try (Stream<Path> all = Files.walk(directory)) {
            return all.filter(path -> path.endsWith(file)).toList();
        }
    }

    @Test
    void shouldKeepAFailedRunsFilesWhenItIsRepeated() throws IOException {
        Path run = directory.resolve("run-7");
        Verdict failed = new Verdict(
                Plan.of(7, List.of("kill-all"), Set.of(), 3, false),
                true,
                1,
                1,
                List.of("log: revision 7 is missing"),
                "",
                List.of(),
                Duration.ZERO);
        for (int plays = 1; plays <= 2; plays++) {
            RunDirectory.setAside(run);
            RunDirectory played = RunDirectory.make(run);
            assertEquals(plays - 1, holding("history.jsonl").size());
            played.keep(failed, History.of(List.of()));
            // Give each run a distinct time, because two real runs never end in the same millisecond.
            Files.setLastModifiedTime(run.resolve("history.jsonl"), FileTime.fromMillis(1_000L * plays));
        }
        assertEquals(2, holding("history.jsonl").size());
        assertEquals(1, holding("run-7.1000").size());
    }

    @Test
    void shouldBeginEmptyWhenARunWasCutShort() throws IOException {
        Path run = directory.resolve("run-7");
        RunDirectory.make(run).log("half a run");
        RunDirectory.setAside(run);
        RunDirectory.make(run);
        assertEquals("", Files.readString(run.resolve("run.log")));
    }

    @Test
    void shouldNotDeleteADirectoryThatNoRunMade() throws IOException {
        Path theirs = Files.createFile(
                Files.createDirectory(directory.resolve("run-7")).resolve("results.csv"));
        assertThrows(IOException.class, () -> RunDirectory.make(theirs.getParent()));
        assertEquals(1, holding("results.csv").size());
    }
}

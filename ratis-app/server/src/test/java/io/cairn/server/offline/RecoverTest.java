package io.cairn.server.offline;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.Identity;
import io.cairn.log.bootstrap.StartedDirectory;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.command.Operation.Range;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecoverTest {
    private static final String TOKEN = "t";
    private static final long BUMP = 1000;

    /** More file numbers than RocksDB has assigned in a store this new. */
    private static final int TABLES = 100;

    @TempDir
    Path folder;

    private SampleSurvivors sample;

    @BeforeEach
    void prepare() {
        sample = new SampleSurvivors(folder.resolve("old"), TOKEN);
    }

    private String inspect(Path... directories) throws IOException, OfflineException {
        return SampleSurvivors.run(
                Stream.concat(Stream.of("inspect"), Stream.of(directories).map(d -> "--dir=" + d))
                        .toArray(String[]::new));
    }

    private String commit(String... more) throws IOException, OfflineException {
        List<String> args = new ArrayList<>(List.of("commit", "--token=" + TOKEN, "--bump=" + BUMP));
        args.addAll(List.of("--compact=true", "--peer=m1=127.0.0.1:11", "--member=m1=" + folder.resolve("new/m1")));
        List<String> given = List.of(more);
        if (!given.contains("--plan=true")) {
            args.add("--plan=false");
        }
        args.addAll(given);
        return SampleSurvivors.run(args.toArray(String[]::new));
    }

    private String refusal(String... more) {
        OfflineException failure = assertThrows(OfflineException.class, () -> commit(more));
        assertFalse(Files.exists(folder.resolve("new")), "nothing was made");
        return String.valueOf(failure.getMessage());
    }

    private static String value(String report, String object, String field) {
        return Stream.of(report.split("\n\n"))
                .filter(o -> o.contains(object))
                .flatMap(String::lines)
                .filter(l -> l.startsWith(field + "\t"))
                .map(l -> l.substring(field.length() + 1))
                .findFirst()
                .orElseThrow(() -> new AssertionError(field + " of " + object + " in\n" + report));
    }

    @Test
    void shouldReportTheMostAdvancedDirectory() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n2 = sample.make("n2", 7, 8, 2);
        Path n3 = sample.make("n3", 3, 6, 1);
        String report = inspect(n1, n2, n3);
        assertEquals("true", value(report, "name\tn2", "most_advanced"), "the last term counts before the index");
        assertEquals("false", value(report, "name\tn1", "most_advanced"));
        assertEquals("9", value(report, "name\tn1", "last_index"));
        assertEquals("5", value(report, "name\tn1", "applied_index"));
        assertEquals("5", value(report, "name\tn1", "revision"));
        assertEquals("2", value(report, "name\tn1", "unsettled"), "7 was applied somewhere");
        assertEquals("1", value(report, "name\tn2", "unsettled"));
        assertEquals("1", value(report, "name\tn1", "lacks"), "8 is another entry in n2");
        assertEquals("2", value(report, "name\tn3", "lacks"));
        assertEquals(n2.toString(), value(report, "summary\t", "best"));
        assertEquals("7", value(report, "summary\t", "settled_index"));
        assertEquals("true", value(report, "summary\t", "majority"));
        assertTrue(value(report, "summary\t", "lost").startsWith("nothing"), report);
    }

    @Test
    void shouldWarnThatALostMajorityMayHaveAcknowledgedMore() throws Exception {
        String report = inspect(sample.make("n1", 5, 9, 1));
        assertEquals("3", value(report, "summary\t", "voters"));
        assertEquals("false", value(report, "summary\t", "majority"));
        assertTrue(value(report, "summary\t", "lost").contains("these disks do not record it"), report);
        assertTrue(report.contains("missing.0") && report.contains("missing.1"), report);
    }

    @Test
    void shouldCreateANewClusterWithAllEntriesApplied() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        TreeMap<Path, ByteBuffer> before = contents(n1);
        String report = commit("--dir=" + n1);
        assertEquals(before, contents(n1), "the old directory stays as it is");
        assertEquals("4", value(report, "from\t", "replayed"));
        assertEquals("9", value(report, "from\t", "old_revision"));
        Path made = folder.resolve("new/m1");
        String refusal =
                assertThrows(OfflineException.class, () -> inspect(made)).getMessage();
        assertTrue(String.valueOf(refusal).endsWith("start its peer with the others"), refusal);
        try (DataDirectory directory = DataDirectory.open(made, "m1", TOKEN)) {
            assertEquals(Identity.Phase.SEEDED, directory.identity().phase());
        }
        try (Store store = Store.open(made.resolve("cairn-restore/store"), StoreOptions.DEFAULTS);
                View view = store.view()) {
            assertEquals(8, ((Outcome.Range) view.range(Range.of(KeyRange.all()))).count(), "k2 to k9");
        }
        try (Stream<Path> left = Files.list(made.resolve("cairn-restore"))) {
            assertEquals(
                    List.of("description", "store"),
                    left.map(p -> p.getFileName().toString()).sorted().toList(),
                    "no scratch is left");
        }
    }

    /** RocksDB flushes its memtables on close and does not report a failure to do so. */
    @Test
    void shouldMakeNothingIfTheLogCannotBeWrittenDown() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        OutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (toString(StandardCharsets.UTF_8).endsWith("saving the state\t0\t1\n")) {
                    // PrintStream would swallow an IOException.
                    assertDoesNotThrow(() -> refuseTables(folder.resolve("new/m1/cairn-restore/replay/store/live-1")));
                }
            }
        };
        Report report = new Report(new PrintStream(out, false, StandardCharsets.UTF_8));
        String[] args = {"commit", "--token=" + TOKEN, "--bump=1", "--compact=true", "--plan=false"};
        List<String> all = new ArrayList<>(List.of(args));
        all.addAll(List.of("--peer=m1=127.0.0.1:11", "--member=m1=" + folder.resolve("new/m1"), "--dir=" + n1));
        assertThrows(IOException.class, () -> OfflineMain.run(all.toArray(String[]::new), report));
        assertTrue(isEmpty(folder.resolve("new")), "neither a member nor scratch");
    }

    private static boolean isEmpty(Path directory) throws IOException {
        try (Stream<Path> left = Files.list(directory)) {
            return left.findAny().isEmpty();
        }
    }

    /**
     * Creates a directory under every name RocksDB may give a new table. Plain files would not work: RocksDB deletes
     * them as obsolete on a background thread some time after opening.
     */
    private static void refuseTables(Path database) throws IOException {
        for (int number = 1; number <= TABLES; number++) {
            try {
                Files.createDirectory(database.resolve(String.format("%06d.sst", number)));
            } catch (FileAlreadyExistsException table) {
                // A background compaction may create one at any moment.
            }
        }
    }

    private static TreeMap<Path, ByteBuffer> contents(Path folder) throws IOException {
        TreeMap<Path, ByteBuffer> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, ByteBuffer.wrap(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    /** Two peers that lost their logs do not count as a majority that has every entry. */
    @Test
    void shouldNotCountADirectoryWithoutItsLogAsIntact() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n2 = sample.make("n2", 5, 9, 1);
        for (Path directory : List.of(n1, n2)) {
            StartedDirectory.mark(directory, directory.getFileName().toString(), TOKEN);
            DurableFiles.delete(directory.resolve("raft"));
        }
        String report = inspect(n1, n2);
        assertTrue(report.contains("its log is missing"), report);
        assertFalse(report.contains("nothing that was acknowledged"), report);
    }

    @Test
    void shouldMakeNothingForAPlan() throws Exception {
        String plan = commit("--dir=" + sample.make("n1", 5, 9, 1), "--plan=true");
        assertEquals("9", value(plan, "from\t", "last_index"));
        assertFalse(Files.exists(folder.resolve("new")));
    }

    @Test
    void shouldUseALessAdvancedDirectoryOnlyIfTheLossIsConfirmed() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n3 = sample.make("n3", 3, 6, 1);
        String[] both = {"--dir=" + n1, "--dir=" + n3, "--from=" + n3};
        String refusal = refusal(both);
        assertTrue(refusal.contains("This would be lost: 3 entries"), refusal);
        assertTrue(refusal.contains("from 7 to 9, with 3 commands of clients"), refusal);
        assertTrue(refusal.endsWith("add --lose-entries=3"), refusal);
        String wrong = refusal(both[0], both[1], both[2], "--lose-entries=2");
        assertEquals(refusal, wrong);
        String report = commit(both[0], both[1], both[2], "--lose-entries=3");
        assertEquals("6", value(report, "from\t", "old_revision"));
    }

    @Test
    void shouldDoWithoutADamagedStore() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path table = table(n1);
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 3] ^= 1;
        Files.write(table, bytes);
        String report = inspect(n1);
        assertTrue(value(report, "name\tn1", "problem.0").startsWith("the live store cannot be used: "), report);
        assertEquals("9", value(commit("--dir=" + n1), "from\t", "replayed"), "its log goes back to the beginning");
    }

    private static Path table(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("store"))) {
            return files.filter(f -> f.toString().endsWith(".sst")).findFirst().orElseThrow();
        }
    }

    @Test
    void shouldReportHowFarADamagedLogCanBeRead() throws Exception {
        Path n1 = sample.make("n1", 2, 9, 1);
        Path log;
        try (Stream<Path> files = Files.walk(n1.resolve("raft"))) {
            log = files.filter(f -> f.toString().contains("inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(log);
        bytes[(bytes.length - 1000) / 2] ^= 1;
        Files.write(log, bytes);
        String report = inspect(n1);
        String problem = value(report, "name\tn1", "problem.0");
        assertTrue(problem.startsWith("its log can be read only up to entry "), problem);
        long last = Long.parseLong(value(report, "name\tn1", "last_index"));
        assertTrue(last > 2 && last < 9, report);
        assertEquals(Long.toString(last), value(commit("--dir=" + n1), "from\t", "last_index"));
    }

    @Test
    void shouldRejectADirectoryThatAPeerRunsOn() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        try (DataDirectory running = SampleSurvivors.locked(n1, "n1", TOKEN)) {
            assertEquals(1, running.identity().incarnation());
            assertTrue(refusal("--dir=" + n1).contains("a peer runs on " + n1), refusal("--dir=" + n1));
        }
        assertTrue(inspect(n1).contains("name\tn1"));
    }

    @Test
    void shouldRejectInconsistentDirectories() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path other = new SampleSurvivors(folder.resolve("other"), "another").make("n2", 5, 9, 1);
        assertTrue(refusal("--dir=" + n1, "--dir=" + other).contains("give directories of one cluster only"));
        assertTrue(refusal("--dir=" + n1, "--dir=" + n1).contains("are of the same peer, 'n1'"));
        assertTrue(refusal("--dir=" + folder).contains("is not the data directory of a peer"));
        assertTrue(refusal("--dir=" + n1, "--from=" + other).contains("is not among the given directories"));
        assertTrue(refusal().contains("no directory is given"));
        Path fresh = folder.resolve("fresh");
        SampleSurvivors.locked(fresh, "n9", TOKEN).close();
        assertTrue(refusal("--dir=" + fresh).contains("never joined a cluster"));
    }

    @Test
    void shouldNeverWriteOverOrIntoWhatIsThere() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        assertTrue(refusal("--dir=" + n1, "--member=m2=" + n1).contains("is not empty"));
        assertTrue(refusal("--dir=" + n1, "--member=m2=" + n1.resolve("m2")).contains("is inside " + n1));
    }

    @Test
    void shouldRefuseWhenNothingCanBeRead() throws Exception {
        Path n1 = sample.make("n1", 5, 5, 1);
        for (String part : List.of("store", "raft")) {
            try (Stream<Path> files = Files.walk(n1.resolve(part))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    byte[] bytes = Files.readAllBytes(file);
                    Arrays.fill(bytes, (byte) 7);
                    Files.write(file, bytes);
                }
            }
        }
        Files.write(raftMeta(n1), "term=1\nvotedFor=\n".getBytes());
        assertTrue(refusal("--dir=" + n1).startsWith("no directory can be used: "), refusal("--dir=" + n1));
    }

    private static Path raftMeta(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("raft"))) {
            return files.filter(f -> f.endsWith("raft-meta")).findFirst().orElseThrow();
        }
    }
}

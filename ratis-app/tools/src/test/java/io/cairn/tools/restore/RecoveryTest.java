package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.DivergenceMarker;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.StartedDirectory;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.keys.Range;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class RecoveryTest {
    private static final String TOKEN = "t";
    private static final Recovery RECOVERY = new Recovery(ToolListener.NONE);

    /** An upper bound on the file numbers that RocksDB has assigned in a newly created store. */
    private static final int TABLES = 100;

    @TempDir
    Path folder;

    private SampleSurvivors sample;

    @BeforeEach
    void prepare() {
        sample = new SampleSurvivors(folder.resolve("old"), TOKEN);
    }

    private static RecoveryReport inspect(Path... directories) throws IOException {
        return RECOVERY.inspect(List.of(directories));
    }

    private RecoveryRequest request(Path... directories) {
        return RecoveryRequest.of(
                List.of(directories),
                NewCluster.of("m1=127.0.0.1:11", folder.resolve("new")).withToken(TOKEN));
    }

    private String refusal(RecoveryRequest request) {
        ToolException failure = assertThrows(ToolException.class, () -> RECOVERY.commit(request));
        assertFalse(Files.exists(folder.resolve("new")), "nothing was made");
        return String.valueOf(failure.getMessage());
    }

    private static DirectoryReport directory(RecoveryReport report, String name) {
        return report.directories().stream()
                .filter(found -> found.peer().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldReportTheMostAdvancedDirectory() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n2 = sample.make("n2", 7, 8, 2);
        Path n3 = sample.make("n3", 3, 6, 1);
        RecoveryReport report = inspect(n1, n2, n3);

        assertEquals(Optional.of(n2), report.mostAdvanced(), "the last term counts before the index");
        assertEquals(
                new DirectoryReport.Extent(1, 9, 1, 5, 0, 5),
                directory(report, "n1").extent());
        assertEquals(2, directory(report, "n1").unsettled(), "7 was applied somewhere");
        assertEquals(1, directory(report, "n2").unsettled());
        assertEquals(1, directory(report, "n1").lacks(), "8 is another entry in n2");
        assertEquals(2, directory(report, "n3").lacks());
        assertEquals(7, report.settledIndex());
        assertTrue(report.majority());
        assertTrue(report.lost().startsWith("nothing"), report.lost());
    }

    @Test
    void shouldWarnThatALostMajorityMayHaveAcknowledgedMore() throws Exception {
        RecoveryReport report = inspect(sample.make("n1", 5, 9, 1));

        assertEquals(3, report.voters());
        assertFalse(report.majority());
        assertTrue(report.lost().contains("these disks do not record it"), report.lost());
        assertEquals(2, report.lostVoters().size());
    }

    @Test
    void shouldRequireAMajorityOfTheOldVotersDuringJointConsensus() throws Exception {
        Path n1 = sample.make("n1", 1, 1, 1);
        List<Participant> remaining = List.of(new Participant(sample.identities.id("n1"), "127.0.0.1:1", true));
        DurableFiles.delete(n1.resolve("raft"));
        WrittenRaftLog raftLog = new WrittenRaftLog(n1.resolve("raft"), sample.identities.clusterId()).term(1);
        raftLog.configuration(1, sample.voters);
        raftLog.jointConfiguration(1, remaining, sample.voters);
        raftLog.open(1000);
        RecoveryReport report = inspect(n1);

        assertFalse(report.majority());
        assertEquals(2, report.lostVoters().size());
        assertTrue(report.lost().contains("these disks do not record it"), report.lost());
        assertTrue(inspect(n1, sample.make("n2", 1, 1, 1)).majority());
    }

    @Test
    void shouldCreateANewClusterWithAllEntriesApplied() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        TreeMap<Path, ByteBuffer> before = contents(n1);
        Recovery.Result result = RECOVERY.commit(request(n1));
        assertEquals(before, contents(n1), "the old directory stays as it is");
        assertEquals(4, result.plan().replayed());
        assertEquals(9, result.oldRevision());
        Path made = folder.resolve("new/m1");
        String refusal = assertThrows(ToolException.class, () -> inspect(made)).getMessage();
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
                    List.of("checksums", "description", "store"),
                    left.map(p -> p.getFileName().toString()).sorted().toList(),
                    "no scratch is left");
        }
    }

    /** RocksDB flushes its memtables on close and does not report a failure to do so. */
    @Test
    void shouldMakeNothingIfTheLogCannotBeWrittenDown() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        ToolListener listener = new ToolListener() {
            @Override
            public void progress(String step, long doneBytes, long totalBytes) {
                if (step.equals("saving the state")) {
                    assertDoesNotThrow(() -> refuseTables(folder.resolve("new/m1/cairn-restore/replay/store/live-1")));
                }
            }
        };

        assertThrows(IOException.class, () -> new Recovery(listener).commit(request(n1)));
        assertTrue(isEmpty(folder.resolve("new")), "neither a member nor scratch");
    }

    @Test
    void shouldReportAFaultOfTheStoreAsARejection() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        ToolListener listener = new ToolListener() {
            @Override
            public void progress(String step, long doneBytes, long totalBytes) {
                if (step.equals("saving the state")) {
                    throw new FaultException("cannot read the store");
                }
            }
        };

        ToolException refusal = assertThrows(ToolException.class, () -> new Recovery(listener).commit(request(n1)));

        assertEquals("cannot read the store", refusal.getMessage());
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
                // A background compaction may create a table with this name at any time.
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
        RecoveryReport report = inspect(n1, n2);

        assertEquals(
                List.of(SurvivorReader.RAFT_LOG_GONE), directory(report, "n1").problems());
        assertFalse(report.lost().contains("nothing that was acknowledged"), report.lost());
    }

    @Test
    void shouldNotCountADirectoryThatLostAcknowledgedEntriesAsIntact() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n2 = sample.make("n2", 5, 9, 1);
        Files.delete(raftLog(n1).synced(9).open(0));
        Files.write(raftLog(n2).synced(9).open(0), new byte[1000]);
        RecoveryReport report = inspect(n1, n2);

        assertFalse(report.majority());
        assertTrue(report.directories().stream().allMatch(DirectoryReport::raftLogLost));
        assertFalse(report.lost().contains("nothing that was acknowledged"), report.lost());
    }

    /** The store of n1 covers its missing entries. Version 1.0.0 has left an outdated synced index in n2. */
    @Test
    void shouldCountADirectoryThatWouldStartAsIntact() throws Exception {
        Path n1 = sample.make("n1", 5, 5, 1);
        Path n2 = sample.make("n2", 5, 7, 2);
        Files.delete(raftLog(n1).synced(5).open(0));
        raftLog(n2).synced(9, 1);

        assertTrue(inspect(n1, n2).majority());
    }

    private WrittenRaftLog raftLog(Path directory) throws IOException {
        return new WrittenRaftLog(directory.resolve("raft"), sample.identities.clusterId());
    }

    @Test
    void shouldUseADivergedDirectoryOnlyOnRequest() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n2 = sample.make("n2", 5, 9, 1);
        Path n3 = sample.make("n3", 3, 6, 1);
        try (DataDirectory directory = SampleSurvivors.locked(n1, "n1", TOKEN)) {
            directory.markDiverged(new DivergenceMarker(4, Set.of(2L, 3L)));
        }
        assertEquals(n2, RECOVERY.plan(request(n1, n2)).from().path());
        assertEquals(1, directory(inspect(n1), "n1").problems().size());

        RecoveryRequest ahead = request(n1, n3);
        assertTrue(refusal(ahead).contains("its data may be wrong"));
        assertTrue(refusal(ahead.from(n3, 0)).endsWith("To accept that, add --lose-entries=3"));
        assertEquals(n3, RECOVERY.plan(ahead.from(n3, 3)).from().path());
        assertTrue(RECOVERY.plan(ahead.from(n1, 0)).lost().startsWith("any data that is incorrect on n1"));
    }

    @Test
    void shouldUseAnOutdatedCopyButNotCountItAsIntact() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        try (DataDirectory directory = SampleSurvivors.locked(n1, "n1", TOKEN)) {
            directory.markHistoryConflict("an outdated copy");
        }
        Recovery.Plan plan = RECOVERY.plan(request(n1, sample.make("n2", 5, 8, 1)));

        assertFalse(plan.majority());
        assertTrue(plan.from().raftLogLost());
        assertTrue(plan.from().problems().get(0).endsWith("an outdated copy"));
    }

    @Test
    void shouldRejectAPlanWithAMissingStateMachine() throws Exception {
        RecoveryRequest plain = request(sample.make("n1", 5, 9, 1));
        RecoveryRequest request = new RecoveryRequest(
                plain.directories(), plain.from(), 0, plain.cluster(), ReplayMachine.of(folder.resolve("missing.jar")));

        assertThrows(ToolException.class, () -> RECOVERY.plan(request));
    }

    @Test
    void shouldMakeNothingForAPlan() throws Exception {
        Recovery.Plan plan = RECOVERY.plan(request(sample.make("n1", 5, 9, 1)));

        assertEquals(9, plan.from().extent().lastIndex());
        assertFalse(Files.exists(folder.resolve("new")));
    }

    @Test
    void shouldUseALessAdvancedDirectoryOnlyIfTheLossIsConfirmed() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path n3 = sample.make("n3", 3, 6, 1);
        RecoveryRequest both = request(n1, n3);

        String refusal = refusal(both.from(n3, 0));
        assertTrue(refusal.contains("This would be lost: 3 entries"), refusal);
        assertTrue(refusal.contains("from 7 to 9, with 3 commands of clients"), refusal);
        assertTrue(refusal.endsWith("add --lose-entries=3"), refusal);
        assertEquals(refusal, refusal(both.from(n3, 2)));
        assertEquals(6, RECOVERY.commit(both.from(n3, 3)).oldRevision());
    }

    /** The number of lost entries would not include the entries that only n1 has applied. */
    @Test
    void shouldRejectDirectoriesThatContradictEachOtherEvenIfALossIsConfirmed() throws Exception {
        Path n1 = sample.make("n1", 8, 9, 1);
        Path n2 = sample.make("n2", 3, 6, 2);
        Path n3 = sample.make("n3", 3, 4, 1);
        RecoveryRequest all = request(n1, n2, n3);

        for (RecoveryRequest request : List.of(all, all.from(n2, 1), all.from(n3, 2))) {
            String refusal = refusal(request);
            assertTrue(refusal.startsWith("these directories contradict each other: entry 8 was applied"), refusal);
        }
    }

    @Test
    void shouldDoWithoutACorruptStore() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path table = table(n1);
        byte[] bytes = Files.readAllBytes(table);
        bytes[bytes.length / 3] ^= 1;
        Files.write(table, bytes);
        String problem = directory(inspect(n1), "n1").problems().get(0);

        assertTrue(problem.startsWith("the live store cannot be used: "), problem);
        assertEquals(9, RECOVERY.commit(request(n1)).plan().replayed(), "its log goes back to the beginning");
    }

    private static Path table(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("store"))) {
            return files.filter(f -> f.toString().endsWith(".sst")).findFirst().orElseThrow();
        }
    }

    @Test
    void shouldReportHowFarACorruptLogCanBeRead() throws Exception {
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
        DirectoryReport report = directory(inspect(n1), "n1");

        String problem = report.problems().get(0);
        assertTrue(problem.startsWith("its Raft log can be read only up to entry "), problem);
        long last = report.extent().lastIndex();
        assertTrue(last > 2 && last < 9, report.toString());
        assertEquals(last, RECOVERY.commit(request(n1)).oldRevision());
    }

    @Test
    void shouldRejectADirectoryThatAPeerRunsOn() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        try (DataDirectory running = SampleSurvivors.locked(n1, "n1", TOKEN)) {
            assertEquals(1, running.identity().incarnation());
            assertTrue(refusal(request(n1)).contains("a peer runs on " + n1), refusal(request(n1)));
        }
        assertTrue(directory(inspect(n1), "n1").usable());
    }

    @Test
    void shouldRejectInconsistentDirectories() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        Path other = new SampleSurvivors(folder.resolve("other"), "another").make("n2", 5, 9, 1);
        assertTrue(refusal(request(n1, other)).contains("specify directories of one cluster only"));
        assertTrue(refusal(request(n1, n1)).contains("belong to the same peer, 'n1'"));
        assertTrue(refusal(request(folder)).contains("is not the data directory of a peer"));
        assertTrue(refusal(request(n1).from(other, 0)).contains("is not among the given directories"));
        assertTrue(refusal(request()).contains("no directory is given"));
        Path fresh = folder.resolve("fresh");
        SampleSurvivors.locked(fresh, "n9", TOKEN).close();
        assertTrue(refusal(request(fresh)).contains("never joined a cluster"));
    }

    @Test
    void shouldNeverWriteOverOrIntoWhatIsThere() throws Exception {
        Path n1 = sample.make("n1", 5, 9, 1);
        assertTrue(refusal(into(n1, n1)).contains("is not empty"));
        assertTrue(refusal(into(n1, n1.resolve("m2"))).contains("is inside " + n1));
    }

    private static RecoveryRequest into(Path old, Path target) {
        return RecoveryRequest.of(List.of(old), NewCluster.member("m1=127.0.0.1:11", "m1", target));
    }

    @Test
    void shouldRejectWhenNothingCanBeRead() throws Exception {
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
        assertTrue(refusal(request(n1)).startsWith("no directory can be used: "), refusal(request(n1)));
    }

    private static Path raftMeta(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("raft"))) {
            return files.filter(f -> f.endsWith("raft-meta")).findFirst().orElseThrow();
        }
    }
}

package io.cairn.consensus.recovery;

import static io.cairn.consensus.ratis.storage.WrittenRaftLog.flipLastBit;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.DivergenceMarker;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.consensus.recovery.StoreRepair.RemoteSnapshots;
import io.cairn.store.Store;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.store.snapshot.SnapshotStore.SnapshotSource;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real store and real snapshots, with a log of which only the file names and the term matter. */
@Tag("thorough")
class OpenedStateTest {
    private static final long CLUSTER = 9;
    private static final List<Participant> TWO = List.of(new Participant(1, "1", true), new Participant(2, "2", true));

    @TempDir
    Path folder;

    private DataDirectory directory;
    private RemoteSnapshots others = (index, sources, lenders, into) -> {
        throw new IOException("nobody answers");
    };

    @BeforeEach
    void start() throws Exception {
        directory = DataDirectory.open(folder, "n1", "t");
        directory.acceptInitialMembers(CLUSTER, TWO);
        directory.markStarted();
    }

    @AfterEach
    void close() throws IOException {
        directory.close();
    }

    /** Advances the store to the index, taking a snapshot at {@code snapshotAt} unless that is 0. */
    private void storeAt(long index, long snapshotAt) throws IOException {
        Store store = Store.open(directory.store(), new StoreOptions(1 << 20, 1 << 20));
        try (AppliedEntries entries = new AppliedEntries(store, EntryId.START)) {
            entries.configuration(TWO);
            while (entries.last() < index) {
                if (entries.last() == snapshotAt) {
                    snapshot(entries, snapshotAt);
                }
                entries.put();
            }
            if (index == snapshotAt) {
                snapshot(entries, snapshotAt);
            }
        }
    }

    private void snapshot(AppliedEntries entries, long at) throws IOException {
        SnapshotStore.open(directory.snapshots(), 2)
                .create(new SnapshotInfo(1, at, 1, 1, CLUSTER), entries.store()::writeCheckpoint, () -> false);
    }

    private Path raft() throws IOException {
        Path current =
                directory.raft().resolve(new UUID(CLUSTER, ~CLUSTER).toString()).resolve("current");
        return Files.createDirectories(current);
    }

    /** Writes a log that starts at the given index and extends past everything these tests apply. */
    private void logFrom(long first, long term) throws IOException {
        log(first, 20, term);
    }

    private void log(long first, long last, long term) throws IOException {
        WrittenRaftLog raftLog =
                new WrittenRaftLog(directory.raft(), CLUSTER).from(first).term(term);
        for (long index = first; index <= last; index++) {
            raftLog.other(1);
        }
        raftLog.open(10);
    }

    private OpenedState open() throws StartRefusedException {
        return OpenedState.open(directory, path -> Store.open(path, StoreOptions.DEFAULTS), 2, others);
    }

    private void opensAt(long storeIndex, long from) throws StartRefusedException {
        OpenedState state = open();
        assertEquals(storeIndex, state.store().lastEntry().index());
        assertEquals(from, state.from().index());
        state.store().close();
    }

    private void refuses(String why) {
        StartRefusedException refused = assertThrows(StartRefusedException.class, this::open);
        assertTrue(refused.getMessage().contains(why), refused.getMessage());
        assertTrue(refused.getMessage().contains("cairn member reset "), refused.getMessage());
    }

    @Test
    void shouldReplayFromTheNewestSnapshot() throws Exception {
        storeAt(9, 5);
        logFrom(1, 1);
        opensAt(9, 5);
    }

    /** The process died after a transfer: Ratis had purged its log, but the snapshot was not yet opened. */
    @Test
    void shouldInstallASnapshotThatWasReceivedBeforeACrash() throws Exception {
        storeAt(9, 9);
        try (Stream<Path> snapshots = Files.list(directory.snapshots())) {
            Files.move(snapshots.findFirst().orElseThrow(), directory.incoming());
        }
        Files.move(directory.store(), folder.resolve("lost"));
        logFrom(10, 1);
        opensAt(9, 9);
    }

    /** The process died after it had compared the files with the manifest, but before it had read their blocks. */
    @Test
    void shouldNotInstallAReceivedSnapshotThatWasTakenOfACorruptTable(@TempDir Path theirs) throws Exception {
        storeAt(9, 0);
        logFrom(1, 1);
        EntryId last = new EntryId(1, 30);
        try (Store store = Store.open(theirs.resolve("store"), StoreOptions.DEFAULTS)) {
            store.applyConfiguration(last, new Configuration(TWO, List.of()));
            SnapshotSource damaged = files -> {
                store.writeCheckpoint(files);
                damage(files, ".sst");
            };
            Snapshot received = SnapshotStore.open(theirs.resolve("snapshots"), 1)
                    .create(new SnapshotInfo(last.term(), last.index(), 1, 1, CLUSTER), damaged, () -> false);
            copy(received.directory(), directory.incoming());
        }

        opensAt(9, 0);

        assertEquals(1, setAside());
        assertTrue(Files.exists(raft().resolve("log_inprogress_0")), "it keeps what it has acknowledged");
    }

    /**
     * A crash right after an install leaves a Raft log that ends before the snapshot. With that Raft log, Ratis would
     * forever reject the entries after the snapshot.
     */
    @ParameterizedTest
    @CsvSource({"9, 3, 8", "3, 6, 7"})
    void shouldRemoveALogThatEndsBeforeTheSnapshotOrWhatBridgesItsGap(long snapshot, long first, long last)
            throws Exception {
        storeAt(9, snapshot);
        log(first, last, 1);
        opensAt(9, 9);
        try (Stream<Path> left = Files.list(raft())) {
            assertTrue(left.noneMatch(file -> file.getFileName().toString().startsWith("log_")));
        }
        assertTrue(Files.exists(raft().resolve("raft-meta")), "it still knows what it promised");
    }

    @Test
    void shouldKeepALogThatEndsWithTheSnapshot() throws Exception {
        storeAt(9, 9);
        log(3, 9, 1);
        opensAt(9, 9);
        assertTrue(Files.exists(raft().resolve("log_inprogress_2")));
    }

    @Test
    void shouldReplayAllWithoutASnapshot() throws Exception {
        storeAt(9, 0);
        logFrom(1, 1);
        opensAt(9, 0);
    }

    @Test
    void shouldAcceptALogThatBeginsRightBehindTheSnapshot() throws Exception {
        storeAt(9, 5);
        logFrom(6, 1);
        opensAt(9, 5);
    }

    @Test
    void shouldRebuildALiveStoreThatIsBehindItsSnapshot() throws Exception {
        storeAt(9, 9);
        deleteStore();
        logFrom(8, 1);
        opensAt(9, 9);
    }

    @Test
    void shouldBridgeAGapWithASnapshotOfTheLiveStore() throws Exception {
        storeAt(9, 5);
        logFrom(8, 1);
        OpenedState state = open();
        assertEquals(9, state.from().index());
        assertEquals(9, state.snapshots().newest().lastIncluded().index());
        state.snapshots().verify(state.snapshots().newest());
        state.store().close();
    }

    @Test
    void shouldBridgeWhenTheStoreEndsRightBeforeTheLog() throws Exception {
        storeAt(9, 0);
        logFrom(10, 1);
        opensAt(9, 9);
    }

    /** Ratis would spin forever. */
    @Test
    void shouldRejectALogThatStartsAfterAllLocalState() throws Exception {
        storeAt(9, 5);
        logFrom(11, 1);
        refuses("the Raft log begins at 11");
    }

    @Test
    void shouldRejectWhenOnlyTheLogIsGone() throws Exception {
        storeAt(9, 5);
        refuses("it has lost its votes and acknowledged entries");
    }

    @Test
    void shouldRejectALogOlderThanTheStore() throws Exception {
        storeAt(9, 5);
        logFrom(1, 0);
        refuses("the Raft log is older than the store");
    }

    /** The joiner may have become a voter again just before it crashed. */
    @Test
    void shouldRejectAJoinerWhoseLogIsGoneAfterItAppliedSomething() throws Exception {
        storeAt(9, 0);
        directory.join(CLUSTER, TWO);
        refuses("it has lost its votes and acknowledged entries");
        deleteStore();
        directory.markListed();
        refuses("it has lost its votes and acknowledged entries");
    }

    @Test
    void shouldLetAnInitialMemberAndAJoinerBeginWithoutALog() throws Exception {
        directory.acceptInitialMembers(CLUSTER, TWO);
        opensAt(0, 0);
        directory.join(CLUSTER, TWO);
        opensAt(0, 0);
    }

    /** RocksDB would open the snapshot. Only the manifest's checksums reveal the corruption. */
    @Test
    void shouldRejectToRebuildFromACorruptSnapshot() throws Exception {
        storeAt(9, 9);
        deleteStore();
        logFrom(8, 1);
        Path files = SnapshotStore.open(directory.snapshots(), 2).newest().files();
        Path damaged;
        try (var all = Files.list(files)) {
            damaged = all.filter(f -> f.getFileName().toString().startsWith("OPTIONS"))
                    .findFirst()
                    .orElseThrow();
        }
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[bytes.length / 2] ^= 1;
        Files.delete(damaged);
        Files.write(damaged, bytes);
        assertThrows(StartRefusedException.class, this::open);
    }

    private void deleteStore() throws IOException {
        try (var all = Files.walk(directory.store())) {
            for (Path path : all.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    /** Corrupts one byte of each table; the snapshots share these same files. */
    private void damage(String ending) throws IOException {
        damage(directory.store(), ending);
    }

    private static void damage(Path within, String ending) throws IOException {
        try (Stream<Path> files = Files.walk(within)) {
            for (Path file : files.filter(Files::isRegularFile)
                    .filter(f -> f.getFileName().toString().contains(ending))
                    .toList()) {
                byte[] bytes = Files.readAllBytes(file);
                bytes[bytes.length / 3] ^= 1;
                Files.write(file, bytes);
            }
        }
    }

    private void assertMended() throws IOException {
        assertTrue(Files.notExists(directory.corruptStore()), "the damaged store is gone");
        assertFalse(directory.isSuspect());
        assertNull(directory.divergenceMarker());
    }

    @Test
    void shouldRepairACorruptStoreFromALocalSnapshot() throws Exception {
        storeAt(9, 9);
        logFrom(8, 1);
        damage("MANIFEST");
        opensAt(9, 9);
        assertMended();
    }

    @Test
    void shouldKeepASuspectStoreThatIsIntact() throws Exception {
        storeAt(9, 5);
        logFrom(1, 1);
        directory.markSuspect("it was read badly once");
        opensAt(9, 5);
        assertMended();
    }

    /** Merely opening the snapshot would not detect the corruption, because table blocks are read on demand. */
    @Test
    void shouldReplayItsLogWhenTheSnapshotHasTheSameCorruption() throws Exception {
        storeAt(9, 9);
        logFrom(1, 1);
        damage(".sst");
        directory.markSuspect("a block was damaged");
        opensAt(0, 0);
        assertMended();
        assertEquals(1, setAside(), "and keeps the snapshot for whoever wants to look into it");
    }

    @Test
    void shouldNotRestoreASnapshotThatWasTakenOfACorruptTable() throws Exception {
        storeAt(9, 0);
        logFrom(1, 1);
        try (Store store = Store.open(directory.store(), StoreOptions.DEFAULTS)) {
            SnapshotStore.open(directory.snapshots(), 2)
                    .create(
                            new SnapshotInfo(
                                    store.lastEntry().term(), store.lastEntry().index(), 1, 1, CLUSTER),
                            files -> {
                                store.writeCheckpoint(files);
                                damage(".sst");
                            },
                            () -> false);
        }
        directory.markSuspect("a block was damaged");

        opensAt(0, 0);

        assertEquals(1, setAside());
    }

    private long setAside() throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(f -> f.toString().endsWith(".corrupt")).count();
        }
    }

    @Test
    void shouldFetchASnapshotWhenNothingHereReachesTheLog() throws Exception {
        storeAt(9, 9);
        logFrom(8, 1);
        Path spare = folder.resolve("spare");
        try (Stream<Path> all = Files.list(directory.snapshots())) {
            copy(all.findFirst().orElseThrow(), spare);
        }
        damage(".sst");
        directory.markSuspect("a block was damaged");
        List<Long> wanted = new ArrayList<>();
        others = (index, sources, lenders, into) -> {
            wanted.add(index);
            assertEquals(1, lenders.list().size(), "what is good in the damaged one need not be fetched");
            copy(spare, into);
        };
        opensAt(9, 9);
        assertEquals(List.of(7L), wanted, "what the log, which begins at 8, goes on from");
        assertMended();
        assertEquals(1, setAside());
    }

    /** Makes the other peers offer a snapshot that ends at this entry. Returns the indices requested from them. */
    private List<Long> othersHave(EntryId last, Path theirs) throws IOException {
        Path files;
        try (Store store = Store.open(theirs.resolve("store"), StoreOptions.DEFAULTS)) {
            store.applyConfiguration(last, new Configuration(TWO, List.of()));
            files = SnapshotStore.open(theirs.resolve("snapshots"), 1)
                    .create(
                            new SnapshotInfo(last.term(), last.index(), 1, 1, CLUSTER),
                            store::writeCheckpoint,
                            () -> false)
                    .directory();
        }
        List<Long> wanted = new ArrayList<>();
        others = (index, sources, lenders, into) -> {
            assertTrue(sources.test(2) && !sources.test(3), "only the majority may send it");
            wanted.add(index);
            copy(files, into);
        };
        return wanted;
    }

    @Test
    void shouldReplaceADivergedStoreOnlyWithASnapshotOfTheMajority(@TempDir Path theirs) throws Exception {
        storeAt(12, 12);
        logFrom(1, 1);
        directory.markDiverged(new DivergenceMarker(10, Set.of(2L)));
        refuses("nobody answers. Start any other peers");
        List<Long> wanted = othersHave(new EntryId(1, 11), theirs);

        opensAt(11, 11);

        assertEquals(List.of(10L), wanted);
        assertMended();
        Path evidence = directory.evidence().directory();
        assertEquals(
                12, Inspection.of(Inspection.live(evidence)).state().lastEntry().index());
        assertEquals("after entry 10, a majority had other data\n", Files.readString(evidence.resolve("reason")));
        assertEquals(1, DurableFiles.names(directory.snapshots()).size(), "its own snapshot is evidence too");
        assertEquals(1, setAside());
        assertTrue(Files.exists(raft().resolve("log_inprogress_0")), "it keeps what it has acknowledged");
    }

    /** This peer was the leader, and the next leader has replaced its last entries. */
    @Test
    void shouldDiscardALogThatConflictsWithTheFetchedSnapshotAndStartAgainAfterACrash(@TempDir Path theirs)
            throws Exception {
        storeAt(9, 5);
        logFrom(1, 1);
        directory.markDiverged(new DivergenceMarker(9, Set.of(2L)));
        othersHave(new EntryId(2, 15), theirs);

        opensAt(15, 15);

        assertFalse(Files.exists(raft().resolve("log_inprogress_0")));
        opensAt(15, 15);
    }

    /** The Raft log has entries after the snapshot's index, but the store shows that they were never committed. */
    @Test
    void shouldDiscardALogThatContradictsTheLaterEntriesInASnapshot() throws Exception {
        storeAt(5, 5);
        try (Store store = Store.open(directory.store(), StoreOptions.DEFAULTS)) {
            store.applyConfiguration(new EntryId(2, 9), new Configuration(TWO, List.of()));
        }
        logFrom(1, 2);
        opensAt(9, 9);
        assertFalse(Files.exists(raft().resolve("log_inprogress_0")));
    }

    @Test
    void shouldStartRatisWithTheMembersAndTheCommitIndexOfTheStore() throws Exception {
        storeAt(9, 5);
        logFrom(1, 1);
        RaftLogFiles files = RatisLog.files(directory.raft(), CLUSTER);
        files.startFrom(new Configuration(List.of(new Participant(3, "3", true)), List.of()), 1);
        opensAt(9, 5);
        assertEquals(List.of("1", "2"), files.addresses());
        assertEquals(9, files.commitIndex());
    }

    @Test
    void shouldRejectALogThatEndsBeforeItsCommitIndex() throws Exception {
        storeAt(9, 5);
        log(1, 12, 1);
        RatisLog.files(directory.raft(), CLUSTER).startFrom(new Configuration(TWO, List.of()), 13);
        refuses("entry 13 was stored here");
    }

    @Test
    void shouldRejectALogThatEndsBeforeItsSyncedIndex() throws Exception {
        storeAt(9, 5);
        log(1, 12, 1);
        new WrittenRaftLog(directory.raft(), CLUSTER).synced(13, 1);
        refuses("entry 13 was stored here");
    }

    /**
     * Version 1.0.0 replaced the uncommitted entries of term 0 with fewer entries, and did not update the synced index.
     */
    @Test
    void shouldIgnoreASyncedIndexFromBeforeARollback() throws Exception {
        storeAt(9, 5);
        log(1, 12, 1);
        new WrittenRaftLog(directory.raft(), CLUSTER).synced(20, 0);
        opensAt(9, 5);
        assertEquals(12, RatisLog.files(directory.raft(), CLUSTER).syncedIndex());
    }

    /** Ratis acknowledges every entry that it finds at startup. */
    @Test
    void shouldRecordTheEntriesThatItFindsAsSynced() throws Exception {
        storeAt(9, 5);
        log(1, 12, 1);
        new WrittenRaftLog(directory.raft(), CLUSTER).truncating(10);
        opensAt(9, 5);
        assertEquals(12, RatisLog.files(directory.raft(), CLUSTER).syncedIndex());
    }

    @Test
    void shouldNotMissTheEntriesOfALogThatItHasDiscarded() throws Exception {
        storeAt(9, 9);
        new WrittenRaftLog(directory.raft(), CLUSTER)
                .term(2)
                .synced(12)
                .from(9)
                .other(2)
                .other(2)
                .other(2)
                .other(2)
                .open(0);
        opensAt(9, 9);
        assertEquals(0, RatisLog.files(directory.raft(), CLUSTER).firstIndex());
        opensAt(9, 9);
    }

    @Test
    void shouldRepairOnlyOnceADayUnlessTheEvidenceIsRemoved() throws Exception {
        storeAt(9, 9);
        logFrom(8, 1);
        Path evidence = directory.evidence().directory();
        damage("MANIFEST");
        opensAt(9, 9);

        damage("MANIFEST");
        String refusal = assertThrows(StartRefusedException.class, this::open).getMessage();
        assertTrue(refusal.contains("only once a day") && refusal.contains("delete " + evidence), refusal);
        DurableFiles.delete(evidence);
        opensAt(9, 9);

        damage("MANIFEST");
        Files.setLastModifiedTime(
                evidence.resolve("reason"), FileTime.from(Instant.now().minus(Duration.ofDays(1))));
        opensAt(9, 9);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Files.copy(path, to.resolve(from.relativize(path).toString()));
            }
        }
    }

    @Test
    void shouldKeepACorruptStoreUntilThereIsAGoodOne() throws Exception {
        storeAt(9, 9);
        logFrom(8, 1);
        damage(".sst");
        directory.markSuspect("a block was damaged");
        StartRefusedException refused = assertThrows(StartRefusedException.class, this::open);
        assertTrue(refused.getMessage().contains("nobody answers. Start any other peers"), refused.getMessage());
        assertTrue(refused.getMessage().contains("cairn member reset "), refused.getMessage());
        assertTrue(Files.exists(directory.corruptStore()));
        assertEquals(0, setAside());
    }

    @Test
    void shouldNotAdviseAResetIfTheSnapshotOfTheOthersIsTooNew() throws Exception {
        storeAt(9, 9);
        logFrom(8, 1);
        damage(".sst");
        directory.markSuspect("a block was damaged");
        others = (index, sources, lenders, into) -> {
            throw new UnsupportedRocksDbException("run a newer RocksDB");
        };

        assertEquals(
                "cannot start: run a newer RocksDB",
                assertThrows(StartRefusedException.class, this::open).getMessage());
    }

    @Test
    void shouldCutATornTailUnlessItWasCommitted() throws Exception {
        storeAt(2, 0);
        byte[] torn = Arrays.copyOf(WrittenRaftLog.putBytes(1, 4, "d"), 30);
        Path log = new WrittenRaftLog(directory.raft(), CLUSTER)
                .term(1)
                .configuration(1, TWO)
                .put(1, 1, "b")
                .put(1, 2, "c")
                .open(0);
        byte[] whole = Files.readAllBytes(log);
        Files.write(log, torn, StandardOpenOption.APPEND);
        opensAt(2, 0);
        assertArrayEquals(whole, Files.readAllBytes(log));

        Files.write(log, torn, StandardOpenOption.APPEND);
        Files.move(directory.store(), folder.resolve("aside"));
        storeAt(5, 0);
        refuses("where entry 4 should be");
        assertEquals(whole.length + torn.length, Files.size(log), "nothing was cut");
    }

    @Test
    void shouldRejectALogThatMayHaveLostWhatWasAcknowledged() throws Exception {
        storeAt(2, 0);
        Path log = new WrittenRaftLog(directory.raft(), CLUSTER)
                .term(1)
                .configuration(1, TWO)
                .put(1, 1, "b")
                .open(100);
        byte[] bytes = Files.readAllBytes(log);
        bytes[bytes.length - 101] ^= 1;
        Files.write(log, bytes);
        refuses("its checksum is wrong. The file was not changed");
        assertArrayEquals(bytes, Files.readAllBytes(log));
    }

    @Test
    void shouldStartWithoutACorruptSegmentThatTheStoreCovers() throws Exception {
        storeAt(5, 0);
        Path corrupt = corruptLogOfThree();

        opensAt(5, 5);

        assertFalse(Files.exists(corrupt));
    }

    @Test
    void shouldStartWithoutACorruptSegmentThatAnIntactSnapshotCovers() throws Exception {
        storeAt(5, 5);
        Files.move(directory.store(), folder.resolve("aside"));
        Path corrupt = corruptLogOfThree();

        opensAt(5, 5);

        assertFalse(Files.exists(corrupt));
    }

    @Test
    void shouldKeepACorruptSegmentThatOnlyACorruptSnapshotCovers() throws Exception {
        storeAt(5, 5);
        Files.move(directory.store(), folder.resolve("aside"));
        damage(directory.snapshots(), ".sst");
        Path corrupt = corruptLogOfThree();

        refuses("its checksum is wrong");

        assertTrue(Files.exists(corrupt));
    }

    /** The synced index is that of the open segment, in which entry 3 is corrupt. The snapshot ends at entry 5. */
    @ParameterizedTest
    @CsvSource({"3, true", "0, false", "5, false"})
    void shouldInstallOverACorruptOpenSegmentOnlyIfTheSnapshotCoversIt(long synced, boolean installs) throws Exception {
        storeAt(5, 5);
        Files.move(directory.store(), folder.resolve("aside"));
        Path open = threeEntries().synced(synced).open(0);
        flipLastBit(open);
        SnapshotStore snapshots = SnapshotStore.open(directory.snapshots(), 2);

        try (Store store = Store.open(directory.store(), StoreOptions.DEFAULTS)) {
            SnapshotInstall install = new SnapshotInstall(directory, store, snapshots);
            if (installs) {
                assertEquals(5, install.of(snapshots.newest()).index());
            } else {
                assertThrows(IOException.class, () -> install.of(snapshots.newest()));
            }
        }

        assertEquals(!installs, Files.exists(open));
        if (installs) {
            opensAt(5, 5);
        }
    }

    /** Writes a corrupt closed segment with entries 1 to 3, followed by an intact open segment. */
    private Path corruptLogOfThree() throws IOException {
        Path closed = threeEntries().close();
        flipLastBit(closed);
        logFrom(4, 1);
        return closed;
    }

    private WrittenRaftLog threeEntries() throws IOException {
        return new WrittenRaftLog(directory.raft(), CLUSTER)
                .term(1)
                .other(1)
                .other(1)
                .other(1);
    }
}

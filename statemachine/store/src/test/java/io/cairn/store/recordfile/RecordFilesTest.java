package io.cairn.store.recordfile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.common.Fsyncs;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation.Append;
import io.cairn.store.command.Operation.Retain;
import io.cairn.store.command.Operation.Submit;
import io.cairn.store.command.Operation.Trim;
import io.cairn.store.command.Records;
import io.cairn.store.command.Versions;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Retention;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.recordfile.RecordFileCollector.Scope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class RecordFilesTest {
    private static final int RECORD_BYTES = 16 << 10;

    /** The number of records per append, which is just enough for the append to go to a record file. */
    private static final int RECORDS = 8;

    private final Random random = new Random(0);

    @TempDir
    private Path directory;

    private Fixture peer;
    private int checkpoints;

    @BeforeEach
    void open() throws IOException {
        peer = new Fixture(directory.resolve("store"));
        peer.apply(new Command.Upgrade(ClusterVersion.V1_1, null));
    }

    @AfterEach
    void close() {
        peer.close();
    }

    private void crashAndReopen() throws IOException {
        peer.store.skipLastFlush();
        peer.close();
        peer = new Fixture(directory.resolve("store"));
    }

    private List<Bytes> randomRecords(int count) {
        return Stream.generate(() -> {
                    byte[] record = new byte[RECORD_BYTES];
                    random.nextBytes(record);
                    return Bytes.unsafeWrap(record);
                })
                .limit(count)
                .toList();
    }

    private List<Bytes> append(String log) {
        List<Bytes> records = randomRecords(RECORDS);
        peer.apply(new Append(log, Records.of(records), 0));
        return records;
    }

    private static List<Bytes> read(Fixture from, String log) {
        return from.read(log, from.log(log).first()).stream()
                .map(LogRecord::value)
                .toList();
    }

    private Path checkpoint() throws IOException {
        Path files = directory.resolve("checkpoint" + ++checkpoints);
        peer.store.writeCheckpoint(files);
        return files;
    }

    private List<Path> files() throws IOException {
        return DurableFiles.list(Inspection.live(directory.resolve("store"))).stream()
                .filter(file -> RecordFileFormat.isRecordFile(file.toString()))
                .sorted()
                .toList();
    }

    private boolean collect(Scope scope) {
        return peer.store.tables().collectRecordFiles(scope, () -> false).deletedRows();
    }

    private static void assertCorrupt(Executable action) {
        FaultException found = assertThrows(FaultException.class, action);
        assertTrue(found.isCorruption(), found.getMessage());
    }

    /** Each sync blocks the apply thread, and therefore delays all writes. */
    @Test
    @Tag("thorough")
    void shouldSyncTheDirectoryOncePerFileAndTheFileOncePerAppend() throws Throwable {
        List<Path> synced = Fsyncs.during(() -> {
            append("log");
            append("log");
        });

        Path file = files().get(0);
        assertEquals(
                List.of(file.getParent(), file, file),
                synced.stream().filter(path -> path.startsWith(directory)).toList());
    }

    @Test
    void shouldWriteABulkAppendToAFileThatASnapshotLinks() throws IOException {
        List<Bytes> records = append("log");
        Path file = files().get(0);
        assertEquals(RECORDS * RECORD_BYTES, Files.size(file), 256);
        assertEquals(records, read(peer, "log"));

        Path checkpoint = checkpoint();
        append("log");

        assertTrue(Files.isSameFile(file, checkpoint.resolve(file.getFileName())));
        assertEquals(2, files().size(), "the linked file is sealed");
        byte[] bytes = Files.readAllBytes(file);
        assertEquals(
                FrameHeader.checksum(bytes, bytes.length),
                peer.store.knownChecksums().get(file.getFileName().toString()));
        try (Fixture other = new Fixture(directory.resolve("other"))) {
            assertTrue(other.store.install(checkpoint));
            assertEquals(records, read(other, "log"));
        }
    }

    @Test
    void shouldLeaveSmallAppendsAndCompressibleRecordsToRocksDb() throws IOException {
        peer.apply(new Append("small", Records.of(randomRecords(RECORDS - 1)), 0));
        peer.apply(Fixture.append(
                "text", 0, "{\"event\": \"The quick brown fox jumps over 13 lazy dogs!\"}".repeat(5000)));
        assertEquals(List.of(), files());
    }

    @Test
    void shouldWriteNoFileThatVersion10CouldNotRead() throws IOException {
        try (Fixture old = new Fixture(directory.resolve("old"))) {
            old.apply(new Append("log", Records.of(randomRecords(RECORDS)), 0));
            assertEquals(0, old.store.tables().recordFileBytes());
        }
    }

    @Test
    void shouldHashAndExportTheSameRowsWhereverTheChunksAre() {
        append("log");
        peer.apply(new Trim("log", 3));
        int hash = stateHash();
        List<Bytes> exported = export();

        collect(Scope.ALL_GARBAGE);
        peer.apply(new Trim("log", 3));

        assertEquals(0, peer.store.tables().recordFileBytes());
        assertEquals(hash, stateHash());
        assertEquals(exported, export());
        assertTrue(exported.stream().mapToInt(Bytes::length).sum() > (RECORDS - 2) * RECORD_BYTES);
    }

    private int stateHash() {
        try (View view = peer.store.view()) {
            return view.stateHash();
        }
    }

    private List<Bytes> export() {
        List<Bytes> items = new ArrayList<>();
        try (View view = peer.store.view();
                UserDataExport export = view.exportUserData()) {
            for (byte[] item = export.next(); item != null; item = export.next()) {
                items.add(Bytes.unsafeWrap(item));
            }
        }
        return items;
    }

    @Test
    void shouldDeleteOnlyTheUnusedFilesWithoutCopyingAnything() throws IOException {
        for (int i = 0; i < 3; i++) {
            append("log");
            checkpoint();
        }
        List<Path> before = files();
        peer.apply(new Trim("log", RECORDS + 2));
        collect(Scope.UNUSED_FILES);
        assertEquals(before.subList(1, 3), files());
        assertEquals(2 * RECORDS - 1, read(peer, "log").size());
    }

    @Test
    void shouldKeepTheLiveChunksOfASparseFileThroughACrashUntilTheyAreTrimmedToo() throws IOException {
        append("short");
        List<Bytes> kept = append("long");
        append("short");
        collect(Scope.SPARSE_FILES);
        assertEquals(1, files().size());

        peer.apply(new Trim("short", 2 * RECORDS + 1));
        assertFalse(collect(Scope.SPARSE_FILES));
        assertEquals(List.of(), files());
        assertEquals(kept, read(peer, "long"));
        crashAndReopen();
        assertEquals(kept, read(peer, "long"));

        peer.apply(new Trim("long", RECORDS + 1));
        assertTrue(collect(Scope.SPARSE_FILES));
        peer.apply(new Trim("long", RECORDS + 1));
        peer.store.tables().defragment();
        assertTrue(
                peer.store.tables().userDataBytesOnDisk() < 3 * RECORD_BYTES,
                () -> peer.store.tables().userDataBytesOnDisk() + " bytes");
    }

    @Test
    void shouldKeepTrimmedChunksForAnOlderView() throws IOException {
        append("log");
        try (View older = peer.store.view()) {
            int hash = older.stateHash();
            peer.apply(new Trim("log", RECORDS + 1));
            collect(Scope.ALL_GARBAGE);
            assertEquals(hash, older.stateHash());
        }
        collect(Scope.ALL_GARBAGE);
        assertEquals(List.of(), files());
    }

    /** A corruption check holds its view for minutes. Meanwhile, retention can replace a log's records many times. */
    @Test
    void shouldDeleteTheFilesThatAnOlderViewCannotRead() throws IOException {
        append("log");
        checkpoint();
        List<Path> visible = files();
        try (View older = peer.store.view()) {
            int hash = older.stateHash();
            append("log");
            peer.apply(new Trim("log", 2 * RECORDS + 1));
            assertFalse(peer.store
                    .tables()
                    .collectRecordFiles(Scope.ALL_GARBAGE, () -> false)
                    .complete());
            assertEquals(visible, files());
            assertEquals(hash, older.stateHash());
        }
    }

    /** The pause lets an entry be applied after the collector has taken its view. */
    @Test
    void shouldKeepAFileThatWasAppendedToAfterTheCollectorTookItsView() {
        append("log");
        View older = peer.store.view();
        peer.apply(new Trim("log", RECORDS + 1));
        List<Bytes> late = new ArrayList<>();
        peer.store.tables().collectRecordFiles(Scope.ALL_GARBAGE, () -> {
            late.addAll(append("log"));
            older.close();
            return true;
        });
        assertEquals(RECORDS, late.size());
        assertEquals(late, read(peer, "log"));
    }

    @Test
    void shouldRemoveWhatLostEntriesWroteAndApplyThemAgain() throws IOException {
        List<Bytes> records = new ArrayList<>(append("log"));
        peer.store.tables().defragment();
        append("log");
        Path continued = files().get(0);
        long intact = Files.size(continued);
        Files.write(continued, new byte[100], StandardOpenOption.APPEND);
        Files.write(RecordFileFormat.path(continued.getParent(), peer.index + 1), new byte[100]);
        peer.store.skipLastFlush();
        peer.close();
        Inspection.verify(continued.getParent());

        peer = new Fixture(directory.resolve("store"));

        assertEquals(List.of(continued), files());
        assertEquals(intact, Files.size(continued));
        assertEquals(records, read(peer, "log"));
        records.addAll(append("log"));
        assertEquals(records, read(peer, "log"));
        Inspection.verifyFile(checkpoint().resolve(continued.getFileName()));
    }

    @Test
    void shouldFindAFlippedBitInAHeaderOrAChunk() throws IOException {
        append("log");
        Path checkpoint = checkpoint();
        Path file = files().get(0);
        byte[] good = Files.readAllBytes(file);
        for (int at = 0; at < good.length; at += at <= FrameHeader.BYTES ? 1 : RECORD_BYTES) {
            byte[] bad = good.clone();
            bad[at] ^= 4;
            Files.write(file, bad);
            assertCorrupt(peer.store::verify);
            assertCorrupt(() -> Inspection.verifyFile(file));
            assertCorrupt(at < FrameHeader.BYTES ? () -> collect(Scope.ALL_GARBAGE) : () -> read(peer, "log"));
        }
        assertCorrupt(() -> Inspection.verify(checkpoint));
        Files.write(file, good);
        peer.store.verify();
        Inspection.verify(checkpoint);
    }

    @Test
    void shouldFindAMissingOrTruncatedFile() throws IOException {
        append("log");
        Path checkpoint = checkpoint();
        Path file = files().get(0);
        DurableFiles.truncate(file, Files.size(file) - 1);
        assertCorrupt(() -> Inspection.verifyStructure(checkpoint));
        assertCorrupt(peer.store::verify);

        Files.delete(file);
        assertCorrupt(() -> read(peer, "log"));
        assertCorrupt(this::checkpoint);
        assertCorrupt(this::crashAndReopen);
    }

    @Test
    void shouldAppendOnAThreadThatAStateMachineHasInterrupted() {
        Thread.currentThread().interrupt();
        List<Bytes> records = append("log");
        assertTrue(Thread.interrupted());
        assertEquals(records, read(peer, "log"));
    }

    @Test
    @Tag("slow")
    void shouldMoveTheChunksOfManySmallFiles() throws IOException {
        int appends = 0;
        for (; !peer.store.tables().isFragmented(); appends++) {
            assertTrue(appends < 300, "too many files");
            append("log");
            DurableFiles.delete(checkpoint());
        }
        collect(Scope.SPARSE_FILES);
        assertEquals(List.of(), files());
        assertEquals(appends * RECORDS, read(peer, "log").size());
    }

    /** Every checkpoint must open and be complete, however it interleaves with appends, trims and the deletion of files. */
    @Test
    @Tag("thorough")
    void shouldWriteCompleteCheckpointsWhileFilesAreWrittenAndDeleted() throws Exception {
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> writer = repeatUntil(done, () -> {
            append("log");
            peer.apply(new Trim("log", Math.max(1, peer.log("log").next() - 3 * RECORDS - 1)));
        });
        CompletableFuture<Void> collector = repeatUntil(done, () -> {
            int[] pauses = {0};
            peer.store.tables().collectRecordFiles(Scope.ALL_GARBAGE, () -> ++pauses[0] < 1000);
        });
        try {
            for (int i = 0; i < 40 && !writer.isDone() && !collector.isDone(); i++) {
                Path copy = directory.resolve("copy" + i);
                StoreSeeder.link(checkpoint(), copy);
                try (Fixture other = new Fixture(copy)) {
                    other.store.verify();
                    assertEquals(
                            other.log("log").next() - other.log("log").first(),
                            read(other, "log").size());
                }
            }
        } finally {
            done.set(true);
            CompletableFuture.allOf(writer, collector).get(1, TimeUnit.MINUTES);
        }
    }

    private static CompletableFuture<Void> repeatUntil(AtomicBoolean done, Runnable task) {
        return CompletableFuture.runAsync(
                () -> {
                    while (!done.get()) {
                        task.run();
                    }
                },
                runnable -> new Thread(runnable).start());
    }

    @Test
    void shouldStopInsteadOfRejectingATrimWhenAFileCannotBeOpened() throws IOException {
        append("log");
        assertStopsWithoutFileDescriptors(new Trim("log", 2));
    }

    @Test
    void shouldStopInsteadOfFailingAStateMachineWhenAFileCannotBeOpened() throws IOException {
        StateMachine machine = (command, transaction) -> {
            for (int i = 0; i < RECORDS - 1; i++) {
                transaction.append("log", command);
            }
            return command;
        };
        peer.store.use(machine);
        peer.apply(new Command.Upgrade(ClusterVersion.V1_1, Versions.Machine.of(machine)));
        peer.apply(new Retain("log", new Retention(RECORDS, 0, 0)));
        append("log");
        assertStopsWithoutFileDescriptors(new Submit(Bytes.utf8("record")));
    }

    /** Opening a directory fails with the same exception as opening a file without a free file descriptor. */
    private void assertStopsWithoutFileDescriptors(Command command) throws IOException {
        checkpoint();
        Path file = files().get(0);
        Files.delete(file);
        Files.createDirectory(file);

        FaultException fault = assertThrows(FaultException.class, () -> peer.apply(command));
        assertFalse(fault.isCorruption());
    }
}

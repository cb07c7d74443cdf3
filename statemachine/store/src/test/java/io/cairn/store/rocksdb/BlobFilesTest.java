package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.store.Fixture;
import io.cairn.store.PinnedView;
import io.cairn.store.Tables;
import io.cairn.store.command.Command;
import io.cairn.store.engine.Levels;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Records;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.offline.Inspection;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
class BlobFilesTest {
    private static final int RECORD_BYTES = 4096;
    private static final int LOGS = 16;

    private final Random random = new Random(0);

    @TempDir
    private Path directory;

    private Command append(String log, int records) {
        return new Append(
                log, Records.of(Stream.generate(this::record).limit(records).toList()), 0);
    }

    private Bytes record() {
        byte[] record = new byte[RECORD_BYTES];
        random.nextBytes(record);
        return Bytes.unsafeWrap(record);
    }

    /** Appends to all logs, and returns a checkpoint. */
    private Path round(Fixture peer, int records) throws IOException {
        for (int log = 0; log < LOGS; log++) {
            peer.apply(append("log" + log, records));
        }
        return checkpoint(peer);
    }

    private Path checkpoint(Fixture peer) throws IOException {
        Path files = directory.resolve("checkpoint" + peer.index);
        peer.store.writeCheckpoint(files);
        return files;
    }

    private Fixture open() throws IOException {
        return new Fixture(directory.resolve("store"));
    }

    private List<Path> blobFiles() throws IOException {
        return DurableFiles.list(Inspection.live(directory.resolve("store"))).stream()
                .filter(file -> file.toString().endsWith(".blob"))
                .sorted()
                .toList();
    }

    @Test
    void shouldWriteEachRecordOnceAlthoughEveryFlushOverlapsAllTables() throws IOException {
        Map<String, Long> written = new HashMap<>();
        int rounds = 12;
        try (Fixture peer = open()) {
            for (int i = 1; i <= rounds; i++) {
                for (Path file : DurableFiles.list(round(peer, 16))) {
                    if (Generations.isImmutable(file.toString())) {
                        written.put(file.getFileName().toString(), Files.size(file));
                    }
                }
                if (i % 4 == 0) {
                    peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);
                }
            }
        }
        long appended = (long) rounds * LOGS * 16 * RECORD_BYTES;
        assertEquals(appended, written.values().stream().mapToLong(size -> size).sum(), 0.05 * appended);
    }

    @Test
    void shouldDropFilesThatAreTrimmedWithoutRewritingTheOthers() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 4);
            round(peer, 4);
            List<Path> before = blobFiles();
            IntStream.range(0, LOGS).forEach(log -> peer.apply(new Trim("log" + log, 5)));

            peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);

            assertEquals(before.subList(1, 2), blobFiles());
        }
    }

    @Test
    void shouldLeaveASmallShareOfTrimmedRecordsUntilAFullDefragmentation() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 4);
            List<Path> before = blobFiles();
            long size = Files.size(before.get(0));
            peer.apply(new Trim("log0", 5));

            peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);
            assertEquals(before, blobFiles());

            peer.store.tables().defragment(RewriteBudget.UNLIMITED);
            assertEquals(size * (LOGS - 1.0) / LOGS, Files.size(blobFiles().get(0)), RECORD_BYTES);
            assertEquals(4, peer.read("log1", 1).size());

            List<Path> rewritten = blobFiles();
            peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);
            assertEquals(rewritten, blobFiles());
        }
    }

    @Test
    @Tag("slow")
    void shouldMergeTheFilesThatATrickleOfRecordsLeaves() throws IOException {
        try (Fixture peer = open()) {
            while (!peer.store.tables().isFragmented()) {
                assertTrue(peer.index < 300, "too many files");
                peer.apply(append("log", 1));
                DurableFiles.delete(checkpoint(peer));
            }
            int records = blobFiles().size();

            peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);

            assertEquals(1, blobFiles().size());
            assertEquals(records, peer.read("log", 1).size());
        }
    }

    /** Opening a directory fails with the same exception as opening a file without a free file descriptor. */
    @Test
    void shouldNotTreatAFileThatCannotBeOpenedAsCorrupt() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 1);
            Path file = blobFiles().get(0);
            Files.delete(file);
            assertCorrupt(peer.store::verify);
            Files.createDirectory(file);
            assertThrows(UncheckedIOException.class, peer.store::verify);
        }
    }

    @Test
    void shouldFindAFlippedBitInAnyRecord() throws IOException {
        try (Fixture peer = open()) {
            Path checkpoint = round(peer, 1);
            Path file = blobFiles().get(0);
            byte[] good = Files.readAllBytes(file);
            for (int at = RECORD_BYTES / 2; at < good.length; at += RECORD_BYTES) {
                byte[] bad = good.clone();
                bad[at] ^= 4;
                Files.write(file, bad);
                assertCorrupt(peer.store::verify);
            }
            assertCorrupt(() -> Inspection.verify(checkpoint));
            Files.write(file, good);
            Inspection.verify(checkpoint);
        }
    }

    /** Large records are in blob files, and small ones in tables. */
    @ParameterizedTest
    @CsvSource({"4096, .blob", "256, .sst"})
    void shouldNotReadARecordWithAFlippedBit(int bytes, String suffix) throws IOException {
        List<Bytes> records = Stream.generate(() -> Bytes.unsafeWrap(Arrays.copyOf(record().unsafeArray(), bytes)))
                .limit(500)
                .toList();
        try (Fixture peer = open()) {
            records.forEach(record -> peer.apply(new Append("log", Records.of(List.of(record)), 0)));
        }
        Path file = DurableFiles.list(Inspection.live(directory.resolve("store"))).stream()
                .filter(path -> path.toString().endsWith(suffix))
                .max(Comparator.comparingLong(path -> path.toFile().length()))
                .orElseThrow();
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 4;
        Files.write(file, content);

        try (Fixture peer = open()) {
            assertCorrupt(() -> peer.read("log", 1));
        }
    }

    @Test
    void shouldFindAFlippedBitAtEitherEndOfAFileThatIsOpen() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 1);
            peer.store.verify();
            Path file = blobFiles().get(0);
            byte[] good = Files.readAllBytes(file);
            for (int distance = 0; distance < BlobFileFormat.FRAME_BYTES; distance++) {
                for (int at : List.of(distance, good.length - 1 - distance)) {
                    byte[] bad = good.clone();
                    bad[at] ^= 2;
                    Files.write(file, bad);
                    assertCorrupt(peer.store::verify);
                }
            }
            Files.write(file, good);
            peer.store.verify();
        }
    }

    @Test
    void shouldFindThatAFileThatIsOpenIsMissing() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 1);
            peer.store.verify();

            Files.delete(blobFiles().get(0));

            assertCorrupt(peer.store::verify);
        }
    }

    @Test
    void shouldDistinguishAMissingFileFromOneThatWasDropped() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 1);
            round(peer, 1);
            List<Path> before = blobFiles();
            IntStream.range(0, LOGS).forEach(log -> peer.apply(new Trim("log" + log, 3)));

            peer.store.tables().verify(bytes -> {
                if (bytes == BlobFileFormat.FRAME_BYTES) {
                    peer.store.tables().defragmentUserData(RewriteBudget.UNLIMITED);
                }
            });

            assertEquals(2, before.size());
            assertEquals(List.of(), blobFiles());
        }
    }

    @Test
    void shouldFindAFileThatIsCutShortOrMissing() throws IOException {
        try (Fixture peer = open()) {
            Path checkpoint = round(peer, 1);
            Path file = checkpoint.resolve(blobFiles().get(0).getFileName());

            DurableFiles.truncate(file, Files.size(file) / 2);
            assertCorrupt(() -> Inspection.verify(checkpoint));

            Files.delete(file);
            assertCorrupt(() -> Inspection.verify(checkpoint));
        }
    }

    @Test
    void shouldShareTheFilesOfASnapshotThatItInstalls() throws IOException {
        try (Fixture peer = open();
                Fixture other = new Fixture(directory.resolve("other"))) {
            assertTrue(other.store.install(round(peer, 1)));

            Path file = blobFiles().get(0);
            assertTrue(Files.isSameFile(
                    file, Inspection.live(directory.resolve("other")).resolve(file.getFileName())));
            assertEquals(peer.read("log3", 1), other.read("log3", 1));
        }
    }

    private static void assertCorrupt(Executable verification) {
        FaultException found = assertThrows(FaultException.class, verification);
        assertTrue(found.isCorruption(), found.getMessage());
    }

    @Test
    void shouldFreeInterleavedRecordsInStepsThatFitTheBudget() throws IOException {
        try (Fixture peer = open()) {
            for (int i = 0; i < 6; i++) {
                round(peer, 4);
            }
            long fileBytes = Files.size(blobFiles().get(0));
            IntStream.range(0, LOGS / 2).forEach(log -> peer.apply(new Trim("log" + log, 25)));
            assertFalse(peer.store.tables().defragment(wanted -> fileBytes / 4));
            assertEquals(6, blobFiles().size());

            // The budget is smaller than a file, but larger than the live records in it.
            long budget = fileBytes * 3 / 4;
            assertTrue(peer.store.tables().defragment(wanted -> budget));

            for (Path file : blobFiles()) {
                assertEquals(fileBytes / 2.0, Files.size(file), RECORD_BYTES);
            }
            assertEquals(6, blobFiles().size());
            assertEquals(24, peer.read("log" + (LOGS - 1), 1).size());
        }
    }

    @Test
    void shouldReachGarbageBehindLiveRecordsWithASmallBudget() throws IOException {
        try (Fixture peer = open()) {
            for (int i = 0; i < 3; i++) { // Each round appends 8 MiB.
                round(peer, 128);
            }
            // This rewrite merges the files. RocksDB must copy the result before it can copy any newer file.
            peer.apply(new Trim("log0", 3 * 128));
            peer.store.tables().defragment(RewriteBudget.UNLIMITED);
            peer.apply(append("bulk", 64));
            round(peer, 1);
            peer.apply(new Trim("bulk", 65));

            assertTrue(peer.store.tables().defragment(wanted -> 17 << 20));
        }
    }

    @Test
    void shouldNotCopyTheFilesAfterTheNewestOneWithGarbage() throws IOException {
        try (Fixture peer = open()) {
            round(peer, 4);
            round(peer, 4);
            List<Path> before = blobFiles();
            peer.apply(new Trim("log0", 2));

            assertTrue(peer.store.tables().defragment(RewriteBudget.UNLIMITED));

            assertEquals(before.get(1), blobFiles().get(0));
        }
    }

    @Test
    void shouldRewriteTablesByKeyRangeIfTheyDoNotFitTheBudgetTogether() throws IOException {
        try (Fixture peer = open()) {
            for (int log = 0; log < 3; log++) {
                for (int i = 0; i < 500; i++) {
                    // Records of this size stay in the tables.
                    peer.apply(new Append(
                            "log" + log,
                            Records.of(List.of(Bytes.unsafeWrap(Arrays.copyOf(record().unsafeArray(), 900)))),
                            0));
                }
                checkpoint(peer);
            }
            long before = peer.store.tables().userDataBytesOnDisk();
            peer.apply(new Trim("log1", 501));
            List<Long> wanted = new ArrayList<>();

            peer.store.tables().defragmentUserData(bytes -> {
                wanted.add(bytes);
                return before / 2;
            });

            assertTrue(wanted.get(0) > before / 2, wanted::toString);
            assertEquals(before * 2 / 3.0, peer.store.tables().userDataBytesOnDisk(), before / 10.0, wanted::toString);
        }
    }

    @Test
    void shouldCompactOnlyWhileCompactionsAreNotPaused() throws IOException {
        try (Fixture peer = open()) {
            Tables tables = peer.store.tables();
            assertTrue(tables.pauseCompactions(true));
            for (int i = 0; i < 8; i++) {
                round(peer, 1);
            }
            assertEquals(8, recordTables(peer));
            assertTrue(tables.compactionBytesMax() > 0);

            assertTrue(tables.pauseCompactions(false));
            assertTimeoutPreemptively(Duration.ofMinutes(1), () -> {
                while (recordTables(peer) == 8) {
                    Thread.yield();
                }
            });
        }
    }

    private static int recordTables(Fixture peer) {
        try (PinnedView view = (PinnedView) peer.store.view()) {
            return Levels.of(view.database(), Family.RECORDS).levels().get(0).size();
        }
    }
}

package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.logs.Append;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Records;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Any corruption in a backup is detected and reported, and nothing is restored from it. */
@Tag("thorough")
class CorruptBackupTest {
    /** The number of positions to corrupt in each file. This covers all of a small file, and samples a large one. */
    private static final int PLACES = 64;

    @TempDir
    Path directory;

    private Path backup;

    @BeforeEach
    void make() throws Exception {
        backup = SampleBackup.make(directory);
        SampleBackup.verify(backup);
        assertTrue(Files.exists(backup.resolve("verified")));
    }

    private List<Path> all() throws IOException {
        try (Stream<Path> files = Files.walk(backup)) {
            List<Path> all = files.filter(Files::isRegularFile).sorted().toList();
            assertTrue(all.size() > 6, "manifest, state, verified and the store's own: " + all);
            return all;
        }
    }

    private void assertRefused(Path damaged, String how) {
        String name = damaged.getFileName().toString();
        CorruptSnapshotException verify =
                assertThrows(CorruptSnapshotException.class, () -> SampleBackup.verify(backup), how);
        assertEquals(name, verify.file(), how);
        Path target = directory.resolve("restored");
        NewCluster cluster = NewCluster.of("n1=127.0.0.1:1", target);
        ToolException restore = assertThrows(ToolException.class, () -> SampleBackup.restore(backup, cluster), how);
        assertEquals(
                name,
                assertInstanceOf(CorruptSnapshotException.class, restore.getCause(), how)
                        .file(),
                how);
        assertFalse(Files.exists(target.resolve("n1")), how);
    }

    @Test
    @Tag("slow")
    void shouldNoticeAnyFlippedByte() throws Exception {
        for (Path file : all()) {
            byte[] good = Files.readAllBytes(file);
            int step = Math.max(1, good.length / PLACES);
            for (int at = 0; at < good.length; at += step) {
                byte[] bad = good.clone();
                bad[at] ^= 0x20;
                Files.write(file, bad);
                assertRefused(file, "byte " + at + " of " + file);
            }
            Files.write(file, good);
        }
        SampleBackup.verify(backup);
    }

    @Test
    void shouldNoticeEveryFileThatIsCutShortTooLongOrMissing() throws Exception {
        for (Path file : all()) {
            byte[] good = Files.readAllBytes(file);
            if (good.length > 0) {
                Files.write(file, Arrays.copyOf(good, good.length - 1));
                assertRefused(file, "cut short: " + file);
            }
            Files.write(file, Arrays.copyOf(good, good.length + 1));
            assertRefused(file, "too long: " + file);
            if (!file.endsWith("verified")) {
                Files.delete(file);
                assertRefused(file, "missing: " + file);
            }
            Files.write(file, good);
        }
        SampleBackup.verify(backup);
    }

    @Test
    void shouldNoticeRecordsThatWereCorruptBeforeTheBackup() throws Exception {
        byte[] record = new byte[100_000];
        new Random(1).nextBytes(record);
        Command append = new Append("a", Records.of(Collections.nCopies(5, Bytes.unsafeWrap(record))), 0);
        Path damaged = SampleBackup.make(Files.createDirectory(directory.resolve("other")), 1, (store, files) -> {
            store.apply(new EntryId(1, 9), new Batch(1, 1, 1, 1, List.of(Envelope.of(append))));
            store.writeCheckpoint(files);
            Path table = Collections.max(
                    DurableFiles.list(files),
                    Comparator.comparing(file -> file.toFile().length()));
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 2] ^= 1;
            Files.write(table, bytes);
        });

        assertThrows(CorruptSnapshotException.class, () -> SampleBackup.verify(damaged));
    }

    @Test
    void shouldNoticeAFileThatDoesNotBelongThere() throws Exception {
        Path stranger = backup.resolve("files").resolve("000999.sst");
        Files.write(stranger, new byte[3]);
        assertRefused(stranger, "extra");
    }
}

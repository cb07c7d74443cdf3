package io.cairn.client.admin;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.BackupHead;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupWriterIT {
    @TempDir
    Path folder;

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static FileSum file(String name, String content) {
        CRC32C sum = new CRC32C();
        sum.update(bytes(content));
        return new FileSum(name, bytes(content).length, (int) sum.getValue());
    }

    private static SaveBackupResponse head(long revision, FileSum... files) {
        return head(revision, new Manifest(new SnapshotInfo(1, 1, revision, 0, 1), List.of(files)).encode());
    }

    private static SaveBackupResponse head(long revision, byte[] manifest) {
        return SaveBackupResponse.newBuilder()
                .setHead(BackupHead.newBuilder()
                        .setManifest(ByteString.copyFrom(manifest))
                        .setRevision(revision)
                        .setPeer("n1"))
                .build();
    }

    /** Builds the manifest manually, because {@link FileSum} rejects an invalid name. */
    private static SaveBackupResponse headNaming(String name) {
        return head(
                5,
                CheckedText.encode(List.of(
                        "cairn-checkpoint 1",
                        "term 1",
                        "index 1",
                        "revision 5",
                        "created 0",
                        "cluster 0000000000000001",
                        "files 1",
                        "00000000 0 " + name)));
    }

    private static SaveBackupResponse data(String content) {
        return SaveBackupResponse.newBuilder()
                .setData(ByteString.copyFromUtf8(content))
                .build();
    }

    private static SaveBackupResponse proof() {
        return SaveBackupResponse.newBuilder()
                .setProof(ByteString.copyFromUtf8("proof"))
                .build();
    }

    private BackupSaved save(SaveBackupResponse... parts) throws IOException, ReusableFiles.CorruptFilesException {
        BackupRoot root = BackupRoot.open(folder);
        try (BackupWriter writer = new BackupWriter(root, ReusableFiles.in(root.path()), (done, all) -> {})) {
            for (SaveBackupResponse part : parts) {
                writer.take(part);
            }
            return writer.finish();
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(p -> p.getFileName().toString()).toList();
        }
    }

    @Test
    void shouldWriteWhatWasSentAndLinkWhatIsThere() throws Exception {
        FileSum table = file("000007.sst", "the table");
        BackupSaved first = save(head(5, table, file("EMPTY", "")), data("the "), data("table"), proof());
        assertEquals(9, first.receivedBytes());
        BackupSaved second = save(head(6, table, file("CURRENT", "x")), data("x"), proof());
        assertEquals(1, second.receivedBytes());
        assertEquals(1, second.receivedFiles());
        assertEquals(
                Files.getAttribute(first.directory().resolve("files/000007.sst"), "unix:ino"),
                Files.getAttribute(second.directory().resolve("files/000007.sst"), "unix:ino"));
        assertArrayEquals(bytes("x"), Files.readAllBytes(second.directory().resolve("files/CURRENT")));
        assertEquals(2, names().size());
    }

    /** A file with the same name and size but different content is a different file. */
    @Test
    void shouldNotLinkWhatHasAnotherChecksum() throws Exception {
        save(head(5, file("000007.sst", "one")), data("one"), proof());
        BackupSaved second = save(head(6, file("000007.sst", "two")), data("two"), proof());
        assertArrayEquals(bytes("two"), Files.readAllBytes(second.directory().resolve("files/000007.sst")));
    }

    @Test
    void shouldNotLinkWhatWasCorruptSince() throws Exception {
        FileSum table = file("000007.sst", "good");
        BackupSaved first = save(head(5, table), data("good"), proof());
        Files.write(first.directory().resolve("files/000007.sst"), bytes("goot"));
        ReusableFiles.CorruptFilesException damaged =
                assertThrows(ReusableFiles.CorruptFilesException.class, () -> save(head(6, table), proof()));
        assertEquals(List.of(table), damaged.files());
        assertEquals(1, names().size(), "nothing half-made is left");
    }

    @Test
    void shouldNotKeepThePeerWaitingWhileItReadsEarlierFiles() throws Exception {
        FileSum table = file("000007.sst", "good");
        BackupSaved first = save(head(5, table), data("good"), proof());
        Files.write(first.directory().resolve("files/000007.sst"), bytes("goot"));
        try (BackupWriter writer =
                new BackupWriter(BackupRoot.open(folder), ReusableFiles.in(folder), (done, all) -> {})) {
            writer.take(head(6, table));
            writer.take(proof());
            assertThrows(ReusableFiles.CorruptFilesException.class, writer::finish);
        }
    }

    @Test
    void shouldRequestAFileAgainWhoseBackupIsDeletedMeanwhile() throws Exception {
        FileSum table = file("000007.sst", "good");
        BackupSaved first = save(head(5, table), data("good"), proof());
        try (BackupWriter writer =
                new BackupWriter(BackupRoot.open(folder), ReusableFiles.in(folder), (done, all) -> {})) {
            Backups.delete(first.directory());
            assertThrows(ReusableFiles.CorruptFilesException.class, () -> writer.take(head(6, table)));
        }
    }

    /** A process that exits in the middle of a save. A signal triggers the same shutdown. */
    static final class Interrupted {
        private Interrupted() {}

        public static void main(String[] args) throws IOException, ReusableFiles.CorruptFilesException {
            BackupRoot root = BackupRoot.open(Path.of(args[0]));
            BackupWriter writer = new BackupWriter(root, ReusableFiles.in(root.path()), (done, all) -> {});
            writer.take(head(5, file("000007.sst", "good"), file("000008.sst", "more")));
            writer.take(data("good"));
            writer.take(data("mo"));
            System.exit(root.path().toFile().list().length);
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenItIsInterrupted(@TempDir Path elsewhere) throws Exception {
        Path output = elsewhere.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Interrupted.class.getName(),
                        folder.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(120, TimeUnit.SECONDS), "still runs");
            assertEquals(1, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
        assertEquals(List.of(), names());
    }

    @Test
    void shouldKeepNothingOfWhatIsNotComplete() throws Exception {
        FileSum table = file("000007.sst", "good");
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(head(5, table), data("go"), proof()));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(head(5, table), data("goot"), proof()));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(head(5, table), data("goods"), proof()));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(head(5, table), data("good")));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(proof()));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(data("good")));
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(head(5), head(5), proof()));
        assertEquals(List.of(), names());
    }

    @Test
    void shouldRejectAFileNameOutsideTheBackup() throws Exception {
        assertThrows(BackupWriter.BrokenStreamException.class, () -> save(headNaming("../../x"), proof()));
        assertEquals(List.of(), names());

        assertEquals(1, save(headNaming("x"), proof()).files());
    }

    /** If the truncated file were hard-linked, writing its missing bytes would also modify the earlier backup. */
    @Test
    void shouldNotLinkAFileThatWasTruncatedSince() throws Exception {
        FileSum table = file("000007.sst", "good");
        Path earlier = save(head(5, table), data("good"), proof()).directory().resolve("files/000007.sst");
        Files.write(earlier, bytes("go"));

        assertThrows(ReusableFiles.CorruptFilesException.class, () -> save(head(6, table), data("od"), proof()));
        assertEquals("go", Files.readString(earlier));
    }

    @Test
    void shouldLetNoOtherUserReadABackup() throws Exception {
        folder = folder.resolve("backups");
        save(head(1, file("a", "secret")), data("secret"), proof());

        try (Stream<Path> all = Files.walk(folder)) {
            for (Path path : all.toList()) {
                String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
                assertEquals(Files.isDirectory(path) ? "rwx------" : "rw-------", mode, path.toString());
            }
        }
    }
}

package io.cairn.server.offline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.Identity;
import io.cairn.log.bootstrap.PersistedSettings;
import io.cairn.statemachine.backup.BackupState;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoreBackupTest {
    private static final long BUMP = 1000;

    @TempDir
    Path folder;

    private Path backup;

    @BeforeEach
    void make() throws Exception {
        backup = SampleBackup.make(folder);
    }

    private String restore(String root, String name, String token) throws Exception {
        return SampleBackup.run(
                "restore",
                "--check-hash=true",
                "--path=" + backup,
                "--member=" + name + "=" + folder.resolve(root).resolve(name),
                "--peer=n1=127.0.0.1:1",
                "--peer=n2=127.0.0.1:2",
                "--token=" + token,
                "--bump=" + BUMP,
                "--compact=true");
    }

    @Test
    void shouldMakeADirectoryThatWaitsForItsCluster() throws Exception {
        String report = restore("a", "n1", "t");

        assertEquals(
                Optional.of(new PersistedSettings("n1", "t", "127.0.0.1:1")),
                DataDirectory.persistedSettings(folder.resolve("a/n1")));
        assertTrue(report.contains("source_revision\t" + (SampleBackup.KEYS + 1)), report);
        try (DataDirectory directory = DataDirectory.open(folder.resolve("a/n1"), "n1", "t")) {
            assertEquals(Identity.Phase.SEEDED, directory.identity().phase());
            assertEquals(0, directory.identity().clusterId());
        }
    }

    /** A mount point can be neither replaced nor renamed, and its parent may be read-only. */
    @Test
    void shouldWriteOnlyInsideADirectoryThatExists() throws Exception {
        Path volume = Files.createDirectories(folder.resolve("a/n1/lost+found")).getParent();
        Object inode = Files.getAttribute(volume, "unix:ino");
        Files.setLastModifiedTime(folder.resolve("a"), FileTime.fromMillis(0));

        restore("a", "n1", "t");

        assertEquals(inode, Files.getAttribute(volume, "unix:ino"));
        assertEquals(FileTime.fromMillis(0), Files.getLastModifiedTime(folder.resolve("a")));
        assertTrue(Files.exists(volume.resolve("lost+found")));
    }

    @Test
    void shouldStartNoPeerOnAnInterruptedRestoreAndRepeatIt() throws Exception {
        restore("a", "n1", "t");
        Files.delete(folder.resolve("a/n1/identity"));

        StartRefusedException refused =
                assertThrows(StartRefusedException.class, () -> DataDirectory.open(folder.resolve("a/n1"), "n1", "t"));
        assertTrue(String.valueOf(refused.getMessage()).endsWith("run it again"), refused.getMessage());
        restore("a", "n1", "t");
        DataDirectory.open(folder.resolve("a/n1"), "n1", "t").close();
    }

    @Test
    void shouldNotRestoreOverAFinishedRestore() throws Exception {
        restore("a", "n1", "t");

        OfflineException failure = assertThrows(OfflineException.class, () -> restore("a", "n1", "t"));
        assertTrue(String.valueOf(failure.getMessage()).contains("holds a finished restore"), failure.getMessage());
        DataDirectory.open(folder.resolve("a/n1"), "n1", "t").close();
    }

    @Test
    void shouldGiveWhatRootRestoresToTheOwnerOfTheDirectory() throws Exception {
        Path directory = Files.createDirectories(folder.resolve("a/n1"));
        assumeTrue(Files.getAttribute(directory, "unix:uid").equals(0), "needs root");
        Files.setAttribute(directory, "unix:uid", 65532);

        restore("a", "n1", "t");

        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                assertEquals(65532, Files.getAttribute(file, "unix:uid"), file.toString());
            }
        }
    }

    @Test
    void shouldNeverWriteOverData() throws Exception {
        Files.createDirectories(folder.resolve("a/n1"));
        Files.writeString(folder.resolve("a/n1/precious"), "x");
        OfflineException failure = assertThrows(OfflineException.class, () -> restore("a", "n1", "t"));
        assertTrue(String.valueOf(failure.getMessage()).contains("not empty"), failure.getMessage());
        assertEquals("x", Files.readString(folder.resolve("a/n1/precious")));
    }

    /** A member started without the others would wait forever for a majority. */
    @Test
    void shouldMakeAllMembersOrNone() throws Exception {
        Path noDirectory = Files.writeString(folder.resolve("file"), "x");
        assertThrows(
                IOException.class,
                () -> SampleBackup.run(
                        "restore",
                        "--check-hash=true",
                        "--path=" + backup,
                        "--member=n1=" + folder.resolve("a/n1"),
                        "--member=n2=" + noDirectory.resolve("n2"),
                        "--peer=n1=127.0.0.1:1",
                        "--peer=n2=127.0.0.1:2",
                        "--token=t",
                        "--bump=0",
                        "--compact=false"));
        assertTrue(Files.notExists(folder.resolve("a/n1")));
    }

    /** Checksums cannot detect that the files hold a different state; opening them does. */
    @Test
    void shouldRejectAnotherStateThanThePeerHad() throws Exception {
        Files.write(
                backup.resolve("state"),
                new BackupState("n1", SampleBackup.KEYS + 1, -1, 12345, List.of(), 0).encode());
        assertThrows(CorruptSnapshotException.class, () -> SampleBackup.run("verify", "--path=" + backup));
        assertThrows(CorruptSnapshotException.class, () -> restore("a", "n1", "t"));
        assertTrue(Files.notExists(folder.resolve("a/n1")));
        assertTrue(Files.notExists(backup.resolve("verified")));
    }

    @Test
    void shouldLeaveNothingBehindInTheDirectoryOfBackups() throws Exception {
        SampleBackup.run("verify", "--path=" + backup);
        restore("a", "n1", "t");
        assertEquals(
                List.of("one"),
                List.of(String.valueOf(backup.getParent().toFile().list()[0])));
        assertEquals(1, backup.getParent().toFile().list().length);
    }

    @Test
    void shouldLetNoOtherUserReadTheNewDirectoryOrAScratchCopy() throws Exception {
        restore("a", "n1", "t");
        assertEquals(List.of(), Directories.openToOthers(folder.resolve("a/n1")));

        try (ScratchDirectory scratch = new ScratchDirectory(backup)) {
            assertEquals(
                    List.of(), Directories.openToOthers(scratch.newPath("copy").getParent()));
        }
    }
}

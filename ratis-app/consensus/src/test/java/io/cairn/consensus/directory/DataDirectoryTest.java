package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.Fsyncs;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class DataDirectoryTest {
    @TempDir
    Path folder;

    private DataDirectory open(String name, String token) throws StartRefusedException {
        return DataDirectory.open(folder.resolve("n1"), name, token);
    }

    private void bootstrap() throws Exception {
        try (DataDirectory directory = open("n1", "t")) {
            directory.acceptInitialMembers(9, List.of());
        }
    }

    private String refusal(String name, String token) {
        return assertThrows(StartRefusedException.class, () -> open(name, token))
                .getMessage();
    }

    @Test
    void shouldMakeANewIdentityOnceAndCountEveryStart() throws Exception {
        Identity first;
        try (DataDirectory directory = open("n1", "t")) {
            first = directory.identity();
        }
        assertNotEquals(0, first.id());
        assertEquals(Phase.NEW, first.phase());
        assertEquals(1, first.incarnation());
        for (int start = 2; start <= 5; start++) {
            try (DataDirectory directory = open("n1", "t")) {
                assertEquals(first.id(), directory.identity().id());
                assertEquals(start, directory.identity().incarnation());
                assertEquals(
                        start, new IdentityFile(folder.resolve("n1")).read().incarnation(), "on disk before use");
            }
        }
    }

    @Test
    void shouldBelongToOneNameAndOneToken() throws Exception {
        bootstrap();
        assertTrue(refusal("n2", "t").contains("belongs to the peer 'n1', not to 'n2'"));
        assertTrue(refusal("n1", "u").contains("token 't', not to 'u'"));
        open("n1", "t").close();
    }

    @Test
    void shouldTakeACorrectedNameOrTokenUntilItHasACluster() throws Exception {
        open("mistyped", "t").close();
        open("n1", "mistyped").close();
        try (DataDirectory directory = open("n1", "t")) {
            assertEquals("n1", directory.identity().name());
            assertEquals("t", directory.identity().token());
        }
    }

    @Test
    void shouldBeUsedByOneProcessAtATime() throws Exception {
        try (DataDirectory directory = open("n1", "t")) {
            assertTrue(refusal("n1", "t").contains("another process uses"));
            assertEquals(1, new IdentityFile(folder.resolve("n1")).read().incarnation(), "refused before it counted");
            assertEquals("n1", directory.identity().name());
        }
        open("n1", "t").close();
    }

    /** A process loses its lock on a file when it closes any descriptor of that file. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldStayLockedAfterThisProcessWasRejected() throws Exception {
        DataDirectory running = open("n1", "t");
        try (running) {
            refusal("n1", "t");

            assertLocked();
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldKeepOneDescriptorWhileAnotherClassLoaderHoldsTheLock() throws Exception {
        bootstrap();
        Path lock = folder.resolve("n1").resolve(DataDirectory.LOCK).toRealPath();
        try (FileChannel other = FileChannel.open(lock, StandardOpenOption.WRITE)) {
            other.lock();
            for (int attempt = 0; attempt < 5; attempt++) {
                refusal("n1", "t");
            }
            assertLocked();
            assertEquals(2, descriptorsOf(lock));
        }

        open("n1", "t").close();
        assertEquals(0, descriptorsOf(lock));
    }

    private void assertLocked() throws IOException {
        Object inode = Files.getAttribute(folder.resolve("n1").resolve(DataDirectory.LOCK), "unix:ino");
        assertTrue(Files.readString(Path.of("/proc/locks")).contains(":" + inode + " "), "the lock is gone");
    }

    private static int descriptorsOf(Path file) throws IOException {
        int count = 0;
        for (Path descriptor : DurableFiles.list(Path.of("/proc/self/fd"))) {
            try {
                count += Files.readSymbolicLink(descriptor).equals(file) ? 1 : 0;
            } catch (NoSuchFileException closed) {
                // The descriptor was closed after the listing.
            }
        }
        return count;
    }

    @Test
    void shouldReleaseTheLockWhenOpeningFails() throws Exception {
        bootstrap();
        refusal("n2", "t");
        open("n1", "t").close();
    }

    /** Files without an identity belong to a peer that lost its identity, or to something else. */
    @Test
    void shouldRejectADirectoryThatHoldsSomethingElse() throws Exception {
        Files.createDirectories(folder.resolve("n1/raft"));
        assertTrue(refusal("n1", "t").contains("has no identity but holds raft"));
        assertTrue(refusal("n1", "t").endsWith("Choose another --data-dir"));
        assertEquals(List.of("raft"), DurableFiles.names(folder.resolve("n1")), "not even a lock file");
    }

    @Test
    void shouldStartAfterACrashBeforeItsFirstIdentity() throws Exception {
        Files.createDirectories(folder.resolve("n1"));
        Files.writeString(folder.resolve("n1/identity.tmp"), "half");
        open("n1", "t").close();
    }

    @Test
    void shouldRejectACorruptIdentity() throws Exception {
        open("n1", "t").close();
        Files.write(folder.resolve("n1/identity"), new byte[10]);
        refusal("n1", "t");
        Files.write(folder.resolve("n1/identity"), new byte[] {(byte) 0xff, (byte) 0xfe});
        refusal("n1", "t");
    }

    @Test
    void shouldRememberHowFarItCame() throws Exception {
        List<Participant> initialMembers = List.of(new Participant(1, "a:1", true));
        try (DataDirectory directory = open("n1", "t")) {
            directory.acceptInitialMembers(9, initialMembers);
        }
        try (DataDirectory directory = open("n1", "t")) {
            assertEquals(Phase.ADOPTED, directory.identity().phase());
            assertEquals(9, directory.identity().clusterId());
            directory.markStarted();
        }
        try (DataDirectory directory = open("n1", "t")) {
            assertEquals(Phase.STARTED, directory.identity().phase());
            assertEquals(initialMembers, directory.identity().initialMembers());
        }
    }

    @Test
    void shouldShutOtherUsersOutOfANewDirectory() throws Exception {
        Path data = folder.resolve("n1");
        bootstrap();
        open("n1", "t").close();
        assertEquals(List.of(), Directories.openToOthers(data));
    }

    @Test
    void shouldShutOtherUsersOutOfAnOldDirectory() throws Exception {
        Path data = folder.resolve("n1");
        bootstrap();
        open("n1", "t").close();

        Path table =
                Files.createFile(Files.createDirectory(data.resolve("store")).resolve("table"));
        Path outside = Files.createFile(folder.resolve("outside"));
        for (Path path : List.of(data, table.getParent(), table, outside)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Path link = Files.createSymbolicLink(data.resolve("link"), outside);
        refusal("n2", "t");
        assertTrue(Directories.openToOthers(data).contains(data), "a directory that it refuses stays as it is");
        open("n1", "t").close();
        assertEquals(List.of(link), Directories.openToOthers(data));
    }

    @Test
    void shouldRejectAnUnknownFormatWithoutTouchingTheDirectory() throws Exception {
        Path identity = Files.createDirectory(folder.resolve("n1")).resolve(IdentityFile.NAME);
        Files.writeString(identity, "name=n1\nformat=1\n");

        String message = refusal("n1", "t");

        assertTrue(message.contains("it has format '1', but this Cairn reads 4"), message);
        assertEquals(List.of(IdentityFile.NAME), DurableFiles.names(folder.resolve("n1")));
        assertEquals("name=n1\nformat=1\n", Files.readString(identity));
    }

    @Test
    @Tag("thorough")
    @EnabledOnOs(OS.LINUX)
    void shouldSyncTheNamesOfMarkersEvenOnAFullDisk() throws Throwable {
        try (DataDirectory directory = open("n1", "t")) {
            assertSyncs(directory.path(), () -> directory.markHistoryConflict("reason"));
            assertSyncs(directory.path(), () -> directory.markSuspect("reason"));

            Files.delete(directory.historyConflictMarker());
            Files.createSymbolicLink(directory.historyConflictMarker(), Path.of("/dev/full"));
            assertSyncs(
                    directory.path(),
                    () -> assertThrows(IOException.class, () -> directory.markHistoryConflict("reason")));
        }
    }

    private void assertSyncs(Path path, Executable action) throws Throwable {
        List<Path> synced = Fsyncs.during(action);
        assertTrue(synced.contains(path), "synced only " + synced);
    }
}

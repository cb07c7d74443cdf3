package io.cairn.common;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir
    Path directory;

    @Test
    void shouldReplaceAFileDespiteALongerLeftoverOfACrash() throws IOException {
        Path file = Files.writeString(directory.resolve("state"), "old");
        Files.writeString(directory.resolve("state.tmp"), "a longer leftover");
        DurableFiles.replace(file, ".tmp", "new".getBytes(UTF_8));
        assertEquals("new", Files.readString(file));
        assertEquals(List.of("state"), DurableFiles.names(directory));
    }

    @Test
    void shouldKeepTheOldContentsWhenTheTemporaryFileCannotBeWritten() throws IOException {
        Path file = Files.writeString(directory.resolve("state"), "old");
        Files.createDirectory(directory.resolve("state.tmp"));
        assertThrows(IOException.class, () -> DurableFiles.replace(file, ".tmp", "new".getBytes(UTF_8)));
        assertEquals("old", Files.readString(file));
    }

    @Test
    void shouldKeepPermissionsWhenOverwriting() throws IOException {
        var ownerOnly = PosixFilePermissions.fromString("rw-------");
        Path file = Files.createFile(directory.resolve("key"), PosixFilePermissions.asFileAttribute(ownerOnly));
        DurableFiles.write(file, new byte[1]);
        assertEquals(ownerOnly, Files.getPosixFilePermissions(file));
        assertThrows(FileAlreadyExistsException.class, () -> DurableFiles.writeNew(file, new byte[2]));
        assertEquals(1, DurableFiles.totalSize(directory));
    }

    @Test
    void shouldDeleteATreeWithoutFollowingLinks() throws IOException {
        Path outside = Files.createDirectory(directory.resolve("outside"));
        Files.createFile(outside.resolve("kept"));
        Path inner = directory.resolve("tree/inner");
        DurableFiles.createDirectories(inner);
        Files.createSymbolicLink(inner.resolve("link"), outside);
        Files.createSymbolicLink(inner.resolve("dangling"), directory.resolve("missing"));
        DurableFiles.delete(directory.resolve("tree"));
        DurableFiles.delete(directory.resolve("missing"));
        assertEquals(List.of("outside"), DurableFiles.names(directory));
        assertEquals(List.of("kept"), DurableFiles.names(outside));
    }
}

package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.StartRefusedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectorySwapTest {
    @TempDir
    Path directory;

    /** The argument is the number of renames that an interrupted swap has made. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldResumeAndKeepTheOldFilesTogether(int renames) throws Exception {
        DataDirectory.open(directory, "old", "t").close();
        Files.createDirectory(directory.resolve("store"));
        DirectorySwap swap = new DirectorySwap(directory);
        Path next = swap.prepare();
        DataDirectory.open(next, "new", "t").close();
        Files.createDirectory(next.resolve("cairn-restore"));
        Path aside = Files.createDirectory(directory.resolve(
                "before-reset-" + Long.toHexString(new IdentityFile(next).read().id())));
        List<Path> moved =
                List.of(directory.resolve("identity"), directory.resolve("store"), next.resolve("cairn-restore"));
        for (Path path : moved.subList(0, renames)) {
            Files.move(path, (path.startsWith(next) ? directory : aside).resolve(path.getFileName()));
        }

        assertEquals(renames > 0, swap.isInterrupted());
        if (renames > 0) {
            assertThrows(StartRefusedException.class, () -> DataDirectory.open(directory, "old", "t"));
        }
        assertEquals(aside, swap.run());

        assertEquals("new", new IdentityFile(directory).read().name());
        assertEquals(Set.of("identity", "store"), Set.copyOf(DurableFiles.names(aside)));
        assertEquals(Set.of("identity", "cairn-restore"), Set.copyOf(DataDirectory.contents(directory)));
        assertFalse(swap.isInterrupted());
    }

    @Test
    void shouldReportTheCopyOfARecoveryThatWasGivenUp() throws Exception {
        Path next = new DirectorySwap(directory).prepare();
        Files.createDirectory(next.resolve("cairn-restore"));

        assertEquals(List.of(next), DataDirectory.unusedCopies(directory));
    }
}

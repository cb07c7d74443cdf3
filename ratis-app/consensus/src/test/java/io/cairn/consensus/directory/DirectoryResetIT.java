package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.ShellWord;
import io.cairn.consensus.StartRefusedException;
import io.cairn.testkit.Shell;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reset of a data directory. OutageAdviceIT tests it with real peers, on a mount point. */
class DirectoryResetIT {
    private static final long CLUSTER = 9;

    @TempDir
    Path data;

    private DataDirectory member(String log) throws Exception {
        DataDirectory directory = DataDirectory.open(data, "n1", "t");
        directory.acceptInitialMembers(CLUSTER, List.of());
        Files.writeString(Files.createDirectory(directory.raft()).resolve("log"), log);
        return directory;
    }

    private String refusedReset(long cluster) throws Exception {
        List<String> before = DurableFiles.names(data);
        String why = assertThrows(StartRefusedException.class, () -> DirectoryReset.run(data, cluster))
                .getMessage();
        assertEquals(before, DurableFiles.names(data));
        return why;
    }

    @Test
    void shouldKeepTheFilesOfEveryReset() throws Exception {
        Files.createDirectory(data.resolve("lost+found"));
        DataDirectory first = member("first");
        first.close();
        Path firstAside = DirectoryReset.run(data, CLUSTER);
        DataDirectory second = member("second");
        second.close();
        Path secondAside = DirectoryReset.run(data, CLUSTER);

        assertNotEquals(first.identity().id(), second.identity().id());
        assertEquals("first", Files.readString(firstAside.resolve("raft/log")));
        assertEquals("second", Files.readString(secondAside.resolve("raft/log")));
        assertEquals(List.of("before-reset-1", "before-reset-2", "lock", "lost+found"), DurableFiles.names(data));
    }

    @Test
    void shouldWorkWhereAnErrorRecommendsIt() throws Exception {
        for (boolean lost : List.of(true, false)) {
            member("log").close();
            Files.delete(data.resolve("identity"));
            if (!lost) {
                Files.writeString(data.resolve("identity"), "damaged");
            }
            String why = assertThrows(StartRefusedException.class, () -> DataDirectory.open(data, "n1", "t"))
                    .getMessage();
            assertTrue(why.contains("`" + RecoveryAdvice.resetCommand(data) + "`"), why);
            DirectoryReset.run(data, CLUSTER);
            DataDirectory.open(data, "n1", "t").close();
        }
    }

    @Test
    void shouldRejectARunningPeerAndAnotherCluster() throws Exception {
        DataDirectory running = member("log");
        try (running) {
            assertTrue(refusedReset(CLUSTER).startsWith("another process uses"));
        }
        assertTrue(refusedReset(CLUSTER + 1).contains("belongs to cluster 9, but --endpoints reach cluster a"));
    }

    @Test
    void shouldRejectTheFilesOfAnotherApplication() throws Exception {
        Files.createDirectories(data.resolve("member/wal"));
        Files.createDirectories(data.resolve("raft"));
        assertTrue(refusedReset(CLUSTER).contains("holds no data of a peer"));
    }

    @Test
    void shouldQuoteAPathForTheShell() {
        String path = "/a b/it's $HOME;*";
        assertEquals(path, Shell.tryRun("printf %s " + ShellWord.of(path)).output());
    }

    /** The operator is advised to delete the old files afterwards, so unrelated files must not be moved with them. */
    @Test
    void shouldLeaveFilesThatAreNotThePeersInPlace() throws Exception {
        member("log").close();
        Path backups = Files.createDirectory(data.resolve("backups"));

        DirectoryReset.run(data, CLUSTER);

        assertTrue(Files.isDirectory(backups));
        DataDirectory.open(data, "n1", "t").close();
    }
}

package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.CommandLineRun;
import io.cairn.cli.text.ExitCode;
import io.cairn.common.DurableFiles;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.SampleArchive;
import io.cairn.tools.storage.SampleBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupDeleteCommandTest {
    @TempDir
    Path directory;

    private Path backup(long clusterId, long revision) throws IOException {
        return SampleBackups.make(directory, BackupNames.of(revision, "2026-01-01T00:00:00Z"), clusterId, List.of("a"));
    }

    private int delete(String... args) {
        List<String> all = new ArrayList<>(List.of("backup", "delete", directory.toString()));
        all.addAll(List.of(args));
        return CommandLineRun.of(all.toArray(String[]::new)).exitCode();
    }

    @Test
    void shouldDeleteWhatTheScheduleAdvisesAndNothingElse() throws IOException {
        Path own = backup(1, 1);
        backup(-2, 2);
        backup(-2, 3);
        Path renamed = Files.move(backup(-2, 4), directory.resolve("before-upgrade"));
        Files.writeString(backup(1, 5).resolve("manifest"), "damaged");
        Set<String> notices =
                BackupInventory.of(new DirectoryBackups(directory), 1).notices();
        assertEquals(2, notices.size(), notices.toString());

        for (String notice : notices) {
            // Another cluster may be in production, so its notice names only the ID, and no command to paste.
            boolean isForeign = notice.contains("backups of cluster fffffffffffffffe");
            assertEquals(!isForeign, notice.contains("backup delete " + directory), notice);
            String command = isForeign
                    ? "backup delete " + directory + " --cluster-id=fffffffffffffffe"
                    : notice.substring(notice.indexOf("backup delete "));
            CommandLineRun run = CommandLineRun.of(command.split(" "));
            assertEquals(0, run.exitCode(), run.err());
            assertTrue(run.out().startsWith("deleted " + directory), run.out());
        }

        assertEquals(List.of(own, renamed), DurableFiles.list(directory));
        assertEquals(
                Set.of(), BackupInventory.of(new DirectoryBackups(directory), 1).notices());
    }

    @Test
    void shouldDeleteNothingIfTheArgumentsAreUnclear() throws IOException {
        Path backup = backup(1, 1);
        String name = DirectoryBackups.name(backup);
        Path photos = Files.createDirectory(directory.resolve("photos"));

        assertEquals(ExitCode.BAD_ARGS, delete());
        assertEquals(ExitCode.BAD_ARGS, delete(name, "--cluster-id=1"));
        assertEquals(ExitCode.BAD_ARGS, delete("--cluster-id=n1"));
        assertEquals(ExitCode.ERROR, delete(name, "photos"));

        assertEquals(List.of(backup, photos), DurableFiles.list(directory));
    }

    @Test
    void shouldDeleteTheArchiveOfACluster() throws IOException {
        new DirectoryBackups(directory).archive(SampleBackups.CLUSTER).add(SampleArchive.entries(1, 2));

        assertEquals(0, delete("--cluster-id=ab"));

        assertEquals(List.of(), DurableFiles.list(directory.resolve("log/00000000000000ab")));
    }

    @Test
    void shouldDeleteTheTakeOverOfAClusterWithItsBackups() throws IOException {
        backup(-2, 2);
        assertEquals(
                ExitCode.ERROR,
                CommandLineRun.of("backup", "take-over", directory.toString(), "1")
                        .exitCode());
        assertEquals(
                0,
                CommandLineRun.of("backup", "take-over", directory.toString(), "fffffffffffffffe")
                        .exitCode());
        assertEquals(List.of("fffffffffffffffe"), DurableFiles.names(directory.resolve("take-over")));

        assertEquals(0, delete("--cluster-id=fffffffffffffffe"));

        assertEquals(List.of(), DurableFiles.names(directory.resolve("take-over")));
    }
}

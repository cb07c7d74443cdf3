package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Log;
import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Checks with real peers and schedules that a successful backup command has done what it reports. */
@Tag("slow")
@Tag("storage")
class BackupResultsIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final ChildProcess near = new ChildProcess("the near schedule");
    private final ChildProcess far = new ChildProcess("the far schedule");
    private Cluster cluster;

    @AfterEach
    void stop() {
        near.close();
        far.close();
    }

    private String endpoint(int peer) {
        return "127.0.0.1:" + cluster.peer(peer).address().clientPort();
    }

    private String cairn(int exitCode, Object... args) throws IOException {
        Stream<String> connection =
                Stream.of("--endpoints=" + endpoint(1), "--dial-timeout=1m", "--command-timeout=1m");
        return CliProcess.run(
                directory,
                exitCode,
                Stream.concat(Stream.of(args).map(String::valueOf), connection).toArray(String[]::new));
    }

    private void archive(ChildProcess schedule, String name, int peer) {
        schedule.start(
                CliProcess.command(List.of(
                        "backup",
                        "schedule",
                        directory.resolve(name).toString(),
                        "--name=" + name,
                        "--continuous",
                        "--endpoints=" + endpoint(peer))),
                directory.resolve(name + ".out"));
        Await.until(
                name + " is up to date",
                () -> cluster.peer(1).status().getBackupSchedulesList().stream()
                        .anyMatch(known -> known.getName().equals(name)
                                && known.getArchiveAgeMs() >= 0
                                && known.getArchiveAgeMs() < 1000));
    }

    private String restore(int exitCode, Path backups, String at) throws IOException {
        return cairn(
                exitCode,
                "backup",
                "restore",
                backups,
                "--at=" + at,
                "--all=" + Files.createTempDirectory(directory, "restored"),
                "--initial-cluster=n1=http://127.0.0.1:2380");
    }

    /**
     * Writes a key, waits until the schedule named "near" has archived it, and returns that archive's files, oldest
     * first.
     */
    private List<Path> awaitArchived(CairnClient client) throws IOException {
        long revision = client.kv().put("archived", "").header().revision();
        Path logs = directory.resolve("near/log");
        Await.until(
                "it is archived",
                () -> Files.exists(logs)
                        && DurableFiles.list(DurableFiles.list(logs).get(0)).stream()
                                .flatMap(file ->
                                        ArchiveFile.parse(0, file.getFileName().toString()).stream())
                                .anyMatch(file -> file.revision() >= revision));
        return DurableFiles.list(DurableFiles.list(logs).get(0)).stream()
                .sorted()
                .toList();
    }

    @Test
    void shouldDeleteOnlyTheBackupsThatAScheduleSaved() throws Exception {
        cluster = clusters.of(1, directory).start();
        Path backups = directory.resolve("backups");
        cairn(0, "backup", "save", backups);
        try (CairnClient client = CairnClient.connect(endpoint(1))) {
            client.backups().save(endpoint(1), backups, Await.LONG, (done, all) -> {});
        }
        List<Path> manual = DurableFiles.list(backups);

        for (int i = 0; i < 2; i++) {
            cairn(
                    0,
                    "backup",
                    "schedule",
                    backups,
                    "--once",
                    "--every=1ms",
                    "--keep-hourly=1",
                    "--keep-daily=0",
                    "--keep-weekly=0");
        }

        assertThat(DurableFiles.list(backups)).hasSize(2 + 1).containsAll(manual);
    }

    @Test
    void shouldSaveWithoutAMajorityOnlyOnRequestAndLabelTheBackup() throws Exception {
        cluster = clusters.of(3, directory).start();
        Path backups = directory.resolve("backups");
        cluster.others(cluster.peer(1)).forEach(PeerProcess::kill);

        try (CairnClient client = CairnClient.connect(endpoint(1))) {
            assertThrows(
                    CairnException.class,
                    () -> client.backups().save(endpoint(1), backups, Await.LONG, (done, all) -> {}));
        }
        assertThat(cairn(1, "backup", "save", backups)).contains("add --allow-stale");
        assertThat(cairn(0, "backup", "save", backups, "--allow-stale")).contains("STALE");
        assertThat(cairn(0, "backup", "list", backups)).contains("STALE");
        assertThat(cairn(0, "backup", "verify", backups)).contains("is stale");
        assertThat(cairn(
                        0,
                        "backup",
                        "restore",
                        backups,
                        "--all=" + directory.resolve("new"),
                        "--initial-cluster=n1=http://127.0.0.1:2380"))
                .contains("is stale");
        assertThat(cairn(1, "machine", "keys")).contains("may be stale");
    }

    @Test
    @Tag("root")
    void shouldReportAFullDiskAndLeaveNothingBehind() throws Exception {
        Path backups = directory.resolve("backups");
        try (SmallDisk disk = SmallDisk.mount(backups, "8k")) {
            assumeTrue(disk != null, "cannot mount a file system");
            cluster = clusters.of(1, directory).start();

            assertThat(cairn(1, "backup", "save", backups))
                    .containsPattern("Error: cannot write the backup to .*: No space left on device");
            assertThat(backups).isEmptyDirectory();
        }
    }

    @Test
    void shouldTrackEachScheduleOnEveryPeerAndKeepWhatItHasNotArchived() throws Exception {
        cluster = clusters.of(3, directory).start();
        archive(near, "near", 1);
        archive(far, "far", 2);
        cairn(0, "snapshot", "create", "n3");

        far.kill();
        cluster.peer(1).client().put("not", "archived by far");

        Await.until(
                "every peer reports the dead one",
                () -> cluster.peers().stream().allMatch(peer -> peer.status().getBackupArchiveAgeMs() > 5000));
        assertThat(cairn(1, "snapshot", "create", "n2")).contains("cairn backup unschedule far");
        archive(far, "far", 2);
        assertThat(directory.resolve("far.out")).content().doesNotContain("purged");
        far.kill();
        assertThat(cairn(0, "backup", "schedules")).contains("near", "far");
        assertThat(cairn(1, "backup", "unschedule", "fra")).contains("there is no backup schedule", "far");
        cairn(0, "backup", "unschedule", "far");
        assertThat(cairn(0, "backup", "schedules")).contains("near").doesNotContain("far");
        assertThat(cairn(0, "snapshot", "create", "n2")).contains("freed");
    }

    @Test
    void shouldNameTheChoicesIfALogWasWrittenAgainAndFindAGapInTheArchive() throws Exception {
        cluster = clusters.of(1, directory).start();
        archive(near, "near", 1);
        Path backups = directory.resolve("near");
        try (CairnClient client = CairnClient.connect(endpoint(1))) {
            Log log = client.log("log");
            log.append("old 1");
            log.append("old 2");
            log.delete();
            awaitArchived(client);
            restore(0, backups, "log@2");

            log.append("new 1");
            awaitArchived(client);
            List<Path> files = awaitArchived(client);
            near.kill();

            assertThat(restore(1, backups, "log@2")).contains("a log that was deleted", "has no record 2");
            Matcher choice =
                    Pattern.compile("--at=(\\S+) +the last log of that name").matcher(restore(1, backups, "log@1"));
            assertThat(choice.find()).isTrue();
            restore(0, backups, choice.group(1));

            cairn(0, "backup", "verify", backups);
            Files.delete(files.get(files.size() - 2));
            assertThat(cairn(1, "backup", "verify", backups)).contains("the archive lacks entries");
        }
    }
}

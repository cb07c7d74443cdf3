package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Saves, repairs and restores backups on real S3 servers. {@code BucketBackupsTest} covers each step with a bucket in memory. */
@Tag("slow")
@Tag("recovery")
@EnabledIfSystemProperty(named = S3Server.BIN, matches = ".+", disabledReason = "SKIPPED: needs weed and rclone")
class S3BackupIT {
    private static final String TARGET = "s3://backups/cairn";
    private static final String KEEP = " --once --keep-daily=0 --keep-weekly=0 --keep-hourly=";

    /** Enough data that an upload can be interrupted. */
    private static final int KEYS = 6000;

    private static final int VALUE_BYTES = 4096;
    private static final long UPLOAD_BEGUN_BYTES = 2 << 20;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private PeerProcess peer;
    private S3Server server;
    private OperatorShell cairn;

    @BeforeEach
    void start() {
        peer = clusters.of(1, directory).start().peer(1);
        peer.client().put("first", "value");
        server = new S3Server(directory);
        cairn = new OperatorShell(directory).at(List.of(peer));
    }

    @AfterEach
    void stop() {
        cairn.close();
        server.close();
    }

    private void startSeaweedFs() throws IOException {
        server.startSeaweedFs();
        cairn = server.configure(cairn);
    }

    @Test
    void shouldResumeAnInterruptedUploadAndRestoreTheSameHash() throws Exception {
        startSeaweedFs();
        cairn.ok("bench fill --key-space=" + KEYS + " --val-size=" + VALUE_BYTES);
        killAScheduleWhileTheServerHangs();
        assertThat(backups()).isZero();
        assertThat(peer.page("/metrics")).contains("\ncairn_backup_age_seconds +Inf");

        assertThat(cairn.ok("backup schedule --once " + TARGET)).containsPattern("the next backup is due in [1-6]h");
        assertThat(peer.page("/metrics")).containsPattern("\ncairn_backup_age_seconds [0-9]");
        peer.client().put("after", "yes");
        String saved = cairn.ok("backup save -w json " + TARGET);
        assertThat(Long.parseLong(OperatorShell.find(saved, "\"uploaded_bytes\":\"?([0-9]+)")))
                .isLessThan(KEYS * VALUE_BYTES / 10);
        assertThat(backups()).isEqualTo(2);

        restoreTheNewest();
        deleteTheBackupsOfTheOldCluster();
        long before = peer.client().revision();
        cairn.ok("del after");
        assertThat(cairn.ok("revert --prefix=after --to=" + before + " --from=" + TARGET))
                .contains("1 key restored");
    }

    private void killAScheduleWhileTheServerHangs() throws IOException {
        long before = Directories.bytes(server.data());
        OperatorShell.Job schedule = cairn.start("backup schedule " + TARGET);
        Await.until(schedule::output, Await.LONG, () -> Directories.bytes(server.data()) > before + UPLOAD_BEGUN_BYTES);
        server.process().pause();
        peer.client().put("meanwhile", "yes");
        schedule.process().kill();
        server.process().resume();
    }

    private long backups() {
        return server.list("cairn").stream()
                .filter(key -> key.endsWith("/manifest"))
                .count();
    }

    private void restoreTheNewest() throws IOException {
        long revision = peer.client().revision();
        int hash = peer.client().hash(revision).getHash();
        peer.kill();
        Cluster restored = clusters.of(2, directory.resolve("new"));
        cairn.ok("backup restore " + TARGET + " --all new --bump-revision=0 --no-mark-compacted --initial-cluster="
                + restored.initialCluster());
        peer = restored.start().peer(2);
        cairn = cairn.at(restored.peers());

        restored.peers()
                .forEach(member ->
                        assertThat(member.client().hash(revision).getHash()).isEqualTo(hash));
        assertThat(peer.page("/metrics")).contains("\ncairn_backup_interval_seconds 21600");
    }

    private void deleteTheBackupsOfTheOldCluster() throws IOException {
        String output = cairn.ok("backup schedule " + TARGET + KEEP + 1);
        assertThat(output).contains("saved " + TARGET).doesNotContain("deleted " + TARGET);
        assertThat(cairn.ok("backup delete " + TARGET + " --cluster-id="
                        + OperatorShell.find(output, "also holds backups of cluster (\\w+)")))
                .contains("deleted " + TARGET);
        assertThat(backups()).isEqualTo(1);
        assertThat(cairn.ok("backup verify " + TARGET)).contains(" is intact");
    }

    @Test
    void shouldExplainWrongCredentialsAndRepairCorruptObjectsOnSeaweedFs() throws Exception {
        startSeaweedFs();

        assertThat(cairn.with("AWS_SECRET_ACCESS_KEY", "wrong").fails("backup save " + TARGET))
                .containsPattern("Error: s3://backups/cairn/ rejected the request: HTTP 403 .*check AWS_ACCESS_KEY_ID");
        assertThat(cairn.with("AWS_ACCESS_KEY_ID", "").with("HOME", directory).fails("backup list " + TARGET))
                .contains("Error: no credentials for s3://backups/cairn/: set AWS_ACCESS_KEY_ID");
        repairCorruptObjectsAndKeepForeignOnes();
    }

    @Test
    void shouldExplainCertificateErrorsAndRepairCorruptObjectsOnRclone() throws Exception {
        cairn.ok("cert ca --dir=ca");
        cairn.ok("cert peer s3 --dir=ca --hosts=127.0.0.1");
        Path ca = directory.resolve("ca/ca.pem");
        Path config = Files.writeString(directory.resolve("aws-config"), "[default]\nca_bundle = " + ca + "\n");
        server.startRclone(directory.resolve("ca"));
        cairn = server.configure(cairn);
        String list = "backup list " + TARGET;

        assertThat(cairn.fails(list)).containsPattern("is not trusted: .*set AWS_CA_BUNDLE");
        cairn.with("AWS_CONFIG_FILE", config).ok(list);
        assertThat(cairn.with("AWS_CA_BUNDLE", "none").fails(list))
                .containsPattern("cannot use .*AWS_CA_BUNDLE.*no such file");
        cairn = cairn.with("AWS_CA_BUNDLE", ca);
        assertThat(cairn.with("AWS_ENDPOINT_URL", server.url().replace("127.0.0.1", "localhost"))
                        .fails(list))
                .containsPattern("is not valid: .*localhost");
        repairCorruptObjectsAndKeepForeignOnes();
    }

    private void repairCorruptObjectsAndKeepForeignOnes() throws IOException {
        List<String> foreign = List.of(
                "cairn/backups/postgres/monday.sql", "cairn/files/contract.pdf", "cairn/files/00000000-6-000001.sst");
        for (String key : foreign) {
            server.write(
                    key,
                    "others".getBytes(StandardCharsets.UTF_8),
                    Instant.now().minus(Duration.ofDays(9)));
        }
        cairn.ok("bench fill --key-space=100 --val-size=" + VALUE_BYTES);
        String round = "backup schedule " + TARGET + " --every=1ms" + KEEP + 2;
        assertThat(cairn.ok(round)).contains("read back from the store");
        String old = backdateTheOnlyBackup();
        List<FileSum> files = Manifest.decode(server.read("cairn/backups/" + old + "/manifest"))
                .files();
        String shared =
                key(files.stream().max(Comparator.comparingLong(FileSum::size)).orElseThrow());
        String own = key(files.stream()
                .filter(file -> file.name().startsWith("MANIFEST"))
                .findAny()
                .orElseThrow());

        server.corrupt(shared);
        peer.client().put("changed", "yes");
        assertThat(cairn.ok(round)).contains("repaired s3://backups/" + shared);
        assertThat(cairn.ok("backup verify " + TARGET + "/" + old)).contains(" is intact");

        server.corrupt(own);
        assertThat(cairn.ok(round)).contains(old + " is corrupt");
        assertThat(cairn.fails("backup list " + TARGET)).containsPattern(old + " .* CORRUPT MANIFEST");
        assertThat(cairn.ok("backup delete " + TARGET + " " + old))
                .containsPattern("deleted the remains of .*" + old + ": [1-9]");
        assertThat(cairn.ok("backup verify " + TARGET)).contains(" is intact");

        server.corrupt(shared);
        assertThat(cairn.fails("backup verify " + TARGET)).contains("the backup is corrupt");
        assertThat(cairn.ok("backup schedule --once " + TARGET)).contains("repaired ");
        cairn.ok("backup list " + TARGET);
        for (String key : foreign) {
            assertThat(server.read(key)).asString(StandardCharsets.UTF_8).isEqualTo("others");
        }
    }

    /** The retention rule keeps one backup per hour, so the first one needs an earlier name. Returns that name. */
    private String backdateTheOnlyBackup() {
        String first = OperatorShell.find(String.join("\n", server.list("cairn/backups")), "^([0-9]{19}_[^/]+)");
        String old = first.replaceFirst("_.*", "_20250101T000000.000Z");
        server.move("cairn/backups/" + first, "cairn/backups/" + old);
        return old;
    }

    private static String key(FileSum file) {
        return "cairn/files/%08x-%d-%s".formatted(file.crc32c(), file.size(), file.name());
    }
}

package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Measures how much a continuous backup to a real S3 server loses when the whole cluster is lost under load. */
@Tag("slow")
@Tag("recovery")
@EnabledIfSystemProperty(named = S3Server.BIN, matches = ".+", disabledReason = "SKIPPED: needs weed and rclone")
class ContinuousBackupIT {
    private static final String TARGET = "s3://backups/cairn";
    private static final Duration LOSS_MAX = Duration.ofSeconds(5);
    private static final Duration TICK_TIMEOUT = Duration.ofSeconds(5);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** The newest time that the cluster has acknowledged as the value of the key {@code tick}, in epoch milliseconds. */
    private final AtomicLong acknowledged = new AtomicLong();

    private volatile boolean ticking = true;
    private Cluster cluster;
    private S3Server server;
    private OperatorShell cairn;
    private OperatorShell.Job schedule;

    @BeforeEach
    void create() {
        cluster = clusters.of(3, directory);
        server = new S3Server(directory);
        cairn = new OperatorShell(directory).at(cluster.peers());
    }

    @AfterEach
    void stop() {
        ticking = false;
        cairn.close();
        server.close();
    }

    @Test
    void shouldLoseAtMostFiveSecondsOfWritesAfterHangsRestartsAndAGap() throws Exception {
        server.startSeaweedFs();
        cairn = server.configure(cairn);
        cluster.start();
        startSchedule();
        cairn.start("bench put --clients=16 --key-space=1000 --duration=1h");
        Thread ticker = new Thread(this::tick);
        ticker.start();
        awaitArchiving(cluster.peers());

        failOverFromAPeerThatHangs();
        continueAfterARestartWithoutAGap();
        saveABackupAfterAGap();

        cluster.close();
        cairn.close();
        long killed = System.currentTimeMillis();
        ticking = false;
        Await.termination(ticker);
        assertThat(killed - acknowledged.get()).as("the age of the last write").isLessThan(LOSS_MAX.toMillis());
        assertThat(acknowledged.get() - restoreTick())
                .as("the lost milliseconds")
                .isLessThanOrEqualTo(LOSS_MAX.toMillis());
    }

    private void startSchedule() throws IOException {
        schedule = cairn.start("backup schedule --continuous " + TARGET);
        schedule.awaitOutput("archiving the Raft log");
    }

    private void failOverFromAPeerThatHangs() {
        PeerProcess source = cluster.peers().stream()
                .min(Comparator.comparingLong(ContinuousBackupIT::archiveAgeMillis))
                .orElseThrow();
        source.pause();
        awaitArchiving(cluster.others(source));
        source.resume();
    }

    private void continueAfterARestartWithoutAGap() throws IOException {
        schedule.process().kill();
        startSchedule();
        awaitArchiving(cluster.peers());
        List<String> ranges = cairn.ok("backup list " + TARGET)
                .lines()
                .dropWhile(line -> !line.isEmpty())
                .skip(2)
                .toList();
        assertThat(ranges).hasSize(1);
    }

    private void saveABackupAfterAGap() throws IOException {
        schedule.process().pause();
        // Entries stay readable until their segment is deleted, so the open segment of 8 MiB must fill up.
        for (int i = 0; i < 10; i++) {
            Await.response("a large put", () -> cluster.peer(1).client().put("filler", "x".repeat(1_000_000)));
        }
        assertThat(cairn.fails("snapshot create n1")).contains("cairn backup unschedule");
        cairn.ok("backup unschedule " + TARGET);
        cairn.ok("snapshot create");
        schedule.process().resume();
        schedule.awaitOutput("were purged before they were archived");
        schedule.awaitOutput("\nsaved ");
        // Keep writing, so that the last writes are only in the archive and not in the backup that was just saved.
        long saved = System.currentTimeMillis();
        Await.until("writes continue", () -> acknowledged.get() > saved + 2 * LOSS_MAX.toMillis());
    }

    private long restoreTick() throws IOException {
        Cluster restored = clusters.of(3, directory.resolve("new"));
        cairn.with("XDG_CACHE_HOME", directory.resolve("empty-cache"))
                .ok("backup restore " + TARGET + " --all new --initial-cluster=" + restored.initialCluster());
        return Long.parseLong(
                restored.start().peer(1).client().get("tick").getValue().toStringUtf8());
    }

    /** Waits until one of the peers reports that the archive has all writes that were acknowledged before this call. */
    private static void awaitArchiving(List<PeerProcess> peers) {
        long since = System.currentTimeMillis();
        Await.until("the archive is up to date", () -> {
            long limit = Math.min(System.currentTimeMillis() - since, LOSS_MAX.toMillis());
            return peers.stream().anyMatch(peer -> archiveAgeMillis(peer) < limit);
        });
    }

    private static long archiveAgeMillis(PeerProcess peer) {
        Matcher age =
                Pattern.compile("\ncairn_backup_archive_age_seconds ([0-9].*)").matcher(peer.page("/metrics"));
        return age.find() ? Math.round(Double.parseDouble(age.group(1)) * 1000) : Long.MAX_VALUE;
    }

    private void tick() {
        while (ticking) {
            long now = System.currentTimeMillis();
            try {
                cluster.peer(3).client().kv(TICK_TIMEOUT).put(EtcdClient.request("tick", Long.toString(now)));
                acknowledged.set(now);
            } catch (StatusRuntimeException unavailable) {
                // The peer may hang, or wait for an election.
            }
            Await.pause();
        }
    }
}

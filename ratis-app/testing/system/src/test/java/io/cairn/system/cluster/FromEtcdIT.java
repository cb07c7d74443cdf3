package io.cairn.system.cluster;

import static io.cairn.system.cluster.EtcdSample.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import io.cairn.testkit.ServerAddress;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the procedures of docs/guides/from-etcd.md with each release of etcd. */
@RequiresEtcd
@Tag("migration")
class FromEtcdIT {
    private static final String RELEASES = "io.cairn.testkit.RealEtcd#releases";
    private static final String FAST_LOGIN = "--bcrypt-cost=4";
    private static final String EXACT = " --bump-revision=0 --no-mark-compacted";
    private static final int REFUSED = 2;

    /** Long enough for a client to renew its lease on a busy host. */
    private static final int SHORT_TTL = 6;

    /** Fits the default --max-request-bytes in a put, but not in a transaction with conditions. */
    private static final int LARGEST_VALUE = 1536 * 1024 - 42;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private EtcdSample sample;
    private OperatorShell cairn;
    private Cluster cluster;

    @BeforeEach
    void create() {
        sample = new EtcdSample(directory);
        cairn = new OperatorShell(directory);
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldExpireNoLeaseDuringALateAndInterruptedMigration(Path release) throws Exception {
        try (RealEtcd etcd = new RealEtcd(release, directory, FAST_LOGIN)) {
            ServerAddress old = etcd.address();
            sample.write(old);
            String lease = sample.grant(old, SHORT_TTL);
            try (ChildProcess holder =
                    sample.start(old, ROOT + "lease keep-alive " + lease).process()) {
                sample.ok(old, ROOT + "put short-lived yes --lease=" + lease);
                migrateFromAZippedSnapshot(old);
                Await.until("the lease expires in Cairn", () -> !sample.has(peer(), "short-lived"));
                assertThat(holder.alive()).isTrue();
            }
            Await.until("the lease expires in etcd", () -> !sample.has(old, "short-lived"));
            assertSameKeys(old, peer());
        }
    }

    private void migrateFromAZippedSnapshot(ServerAddress old) throws Exception {
        sample.ok(old, ROOT + "snapshot save etcd.db");
        assertThat(importCluster(1, zip("etcd.db") + EXACT)).contains("no lease expires");
        long imported = sample.revision(old);
        sample.ok(old, ROOT + "put /app/later written-meanwhile");
        assertThat(sample.run(old, ROOT + "put large", "x".repeat(LARGEST_VALUE))
                        .out())
                .contains("OK");
        sample.ok(old, ROOT + "role add later");
        outlastAShortLease(old);

        OperatorShell.Job interrupted = cairn.start(migrate(old) + "--quiet=1h");
        Await.until(interrupted::output, Await.LONG, () -> sample.has(peer(), "large"));
        terminate(interrupted);
        outlastAShortLease(old);
        assertThat(cairn.fails(ROOT + "migrate --from=" + old.clientUrl()))
                .containsPattern("old cluster cannot be read.*--from-user");
        assertThat(cairn.fails(migrate(old) + "--quiet=1s"))
                .contains("do not switch the clients: users")
                .doesNotContain("point its clients");
        OperatorShell.Job migration = cairn.start(migrate(old) + "--quiet=1s --hold-leases=1h --ignore-users");
        migration.awaitOutput("point its clients");
        assertThat(migration.output())
                .containsPattern(
                        "both clusters hold the same keys at revision " + sample.revision(old) + " .* 2 leases")
                .contains("users or roles");

        sample.assertPresent(peer());
        awaitWatchOutput(imported + 1, "written-meanwhile");
        outlastAShortLease(old);
        assertThat(sample.has(peer(), "short-lived"))
                .as("the lease lives until its holder has to move")
                .isTrue();
        terminate(migration);
    }

    @ParameterizedTest
    @MethodSource(RELEASES)
    void shouldImportADataDirectoryAsThePeerAdvisesAndLeaveItUnchanged(Path release) throws Exception {
        String contents;
        long revision;
        try (RealEtcd etcd = new RealEtcd(release, directory, FAST_LOGIN)) {
            sample.write(etcd.address());
            contents = sample.contents(etcd.address());
            revision = sample.revision(etcd.address());
            sample.ok(etcd.address(), ROOT + "del missing");
            etcd.stop();
        }
        String list = "find '" + directory.resolve("etcd") + "' -printf '%p %m %s %C@\\n'";
        String files = Shell.tryRun(list).output();

        cluster = clusters.of(1, directory.resolve("new"), "--initial-cluster-token=our cluster");
        cluster.peer(1).start("--data-dir=" + directory.resolve("etcd"));
        assertThat(cluster.peer(1).exitCode(Await.LONG)).isEqualTo(REFUSED);
        cairn.ok(OperatorShell.advice(cluster.peer(1).errors(), "import etcd").replace("NEW-DIR", "new/n1"));
        cluster.start();

        assertThat(sample.contents(peer())).isEqualTo(contents);
        sample.assertPresent(peer());
        assertThat(sample.revision(peer())).isGreaterThan(revision + 1_000_000);
        awaitWatchOutput(revision, "has been compacted");
        assertThat(Shell.tryRun(list).output()).contains("member/snap/db").isEqualTo(files);
    }

    @Test
    void shouldFollowWritesThroughALeaderFailure() throws Exception {
        try (RealEtcd etcd = new RealEtcd(directory, FAST_LOGIN)) {
            ServerAddress old = etcd.address();
            sample.write(old);
            sample.ok(old, ROOT + "snapshot save etcd.db");
            importCluster(3, "etcd.db" + EXACT);
            OperatorShell.Job migration = cairn.start(migrate(old) + "--quiet=10s --hold-leases=0s");
            Await.until(migration::output, Await.LONG, () -> {
                sample.ok(old, ROOT + "put followed before");
                return sample.has(peer(), "followed");
            });

            cluster.awaitLeader().kill();
            for (int i = 0; i < 50; i++) {
                sample.ok(old, ROOT + "put followed/" + i + " after");
            }

            assertThat(migration.exitCode()).as(migration::output).isZero();
            assertThat(migration.output()).doesNotContain("users or roles");
            cluster.start();
            assertSameKeys(old, peer());
            assertThat(sample.hash(peer())).isEqualTo(sample.hash(old));
            sample.assertPresent(peer());
        }
    }

    @Test
    void shouldMoveTheKeysOfAClusterWithALogBackToEtcd() throws Exception {
        cluster = clusters.of(1, directory.resolve("old"), FAST_LOGIN).start();
        cairn.at(cluster.peers()).ok("log append orders first");
        sample.write(peer());
        sample.ok(peer(), ROOT + "snapshot save cairn.db");
        sample.ok(peer(), ROOT + "put /app/later written-to-cairn");
        sample.etcdutl("snapshot restore cairn.db --data-dir=etcd");

        try (RealEtcd etcd = new RealEtcd(directory, FAST_LOGIN)) {
            OperatorShell atEtcd = cairn.with("CAIRN_ENDPOINTS", etcd.address().clientUrl());
            assertThat(atEtcd.fails(migrate(peer()))).contains("do not switch the clients: the old cluster has logs");
            assertThat(atEtcd.ok(migrate(peer()) + "--quiet=1s --hold-leases=0s --ignore-logs"))
                    .contains("1 revisions copied", "same keys at revision");
            assertSameKeys(peer(), etcd.address());
            sample.assertPresent(etcd.address());
        }
    }

    private ServerAddress peer() {
        return cluster.peer(1).address();
    }

    /** Imports and starts a cluster, and returns the output of the import. */
    private String importCluster(int size, String arguments) throws IOException {
        cluster = clusters.of(size, directory.resolve("new"));
        String output =
                cairn.ok("import etcd " + arguments + " --all new --initial-cluster=" + cluster.initialCluster());
        cairn = cairn.at(cluster.start().peers());
        return output;
    }

    private static String migrate(ServerAddress from) {
        return ROOT + "migrate --from-user=root:secret --from=" + from.clientUrl() + " ";
    }

    private static void terminate(OperatorShell.Job job) {
        job.process().terminate();
        job.exitCode();
    }

    private String zip(String name) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(directory.resolve(name + ".zip")))) {
            zip.putNextEntry(new ZipEntry(name));
            Files.copy(directory.resolve(name), zip);
        }
        return name + ".zip";
    }

    /** Returns once a short lease that nobody renews would have expired in either cluster. */
    private void outlastAShortLease(ServerAddress etcd) throws Exception {
        String lease = sample.grant(etcd, SHORT_TTL + 3);
        Await.until(
                "a lease expires",
                () -> sample.ok(etcd, ROOT + "lease timetolive " + lease).contains("expired"));
    }

    private void awaitWatchOutput(long revision, String text) throws IOException {
        OperatorShell.Job watch = sample.start(peer(), ROOT + "watch /app/ --prefix --rev=" + revision);
        try {
            watch.awaitOutput(text);
        } finally {
            watch.process().close();
        }
    }

    /** Does not print the keys on failure, because one value has more than a megabyte. */
    private void assertSameKeys(ServerAddress one, ServerAddress other) throws Exception {
        assertThat(sample.contents(one).equals(sample.contents(other)))
                .as("the same keys")
                .isTrue();
    }
}

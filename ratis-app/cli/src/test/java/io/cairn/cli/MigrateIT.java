package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.LeaseKeeper;
import io.cairn.client.Leases.Lease;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Migrates between two real etcds. Both start empty, so the target is already a copy of the source.
 * FromEtcdIT and EtcdSnapshotIT cover starting from a snapshot and migrating to Cairn.
 */
@RequiresEtcd
class MigrateIT {
    private static final int ROUNDS = 300;
    private static final int KEYS = 40;

    /** The default of --max-request-bytes. */
    private static final int REQUEST_BYTES = 1536 << 10;

    /** A number of keys that exceeds the operation limit of a transaction. */
    private static final int MANY = 300;

    /** Longer than any delay of a write or a lease renewal on a busy host. */
    private static final long STALL_SECONDS = 6;

    @TempDir
    Path directory;

    private RealEtcd old;
    private RealEtcd young;
    private CairnClient source;
    private CairnClient target;

    @BeforeEach
    void start() throws IOException {
        old = new RealEtcd(Files.createDirectory(directory.resolve("old")));
        young = new RealEtcd(Files.createDirectory(directory.resolve("new")));
        source = CairnClient.connect(endpoint(old));
        target = CairnClient.connect(endpoint(young));
    }

    @AfterEach
    void stop() {
        source.close();
        target.close();
        old.close();
        young.close();
    }

    private static String endpoint(RealEtcd etcd) {
        return etcd.address().host() + ":" + etcd.address().clientPort();
    }

    /** Migrates a source that no longer receives writes. */
    private CommandLineRun migrate() {
        return migrate(1);
    }

    private CommandLineRun migrate(long quietSeconds) {
        return CommandLineRun.of(
                "migrate",
                "--endpoints=" + endpoint(young),
                "--from=" + endpoint(old),
                "--quiet=" + quietSeconds + "s",
                "--hold-leases=0s");
    }

    private void assertSame() {
        assertEquals(
                source.status().hashKv(endpoint(old), 0).hash(),
                target.status().hashKv(endpoint(young), 0).hash());
        assertEquals(
                source.leases().list().ids().stream().sorted().toList(),
                target.leases().list().ids().stream().sorted().toList());
    }

    @Test
    void shouldFollowWhateverIsWritten() throws Exception {
        CompletableFuture<CommandLineRun> run = CompletableFuture.supplyAsync(() -> migrate(STALL_SECONDS));
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        Random random = new Random(seed);
        for (int i = 0; i < ROUNDS; i++) {
            writeAnything(random);
        }
        deleteMany();
        endALeaseOfMany();

        CommandLineRun done = run.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
        assertEquals(ExitCode.OK, done.exitCode(), done.err());
        assertTrue(done.out().contains("both clusters hold the same data at revision"), done.out());
        assertSame();
    }

    private void writeAnything(Random random) {
        String key = "key-" + random.nextInt(KEYS);
        String other = "other-" + random.nextInt(KEYS);
        switch (random.nextInt(6)) {
            case 0, 1 -> source.kv().put(key, "value " + random.nextInt());
            case 2 -> source.kv().delete(key);
            case 3 -> source.kv().delete(KeyRange.between(key, key + "5"), DeleteOptions.DEFAULTS);
            case 4 ->
                source.kv().commit(Txn.when().then(Op.put(key, "in a txn"), Op.delete(other), Op.put("both", key)));
            default -> {
                Lease lease = source.leases().grant(600);
                source.kv().put(Bytes.utf8(other), Bytes.EMPTY, PutOptions.DEFAULTS.lease(lease.id()));
                if (random.nextBoolean()) {
                    source.leases().revoke(lease.id());
                }
            }
        }
    }

    private void deleteMany() {
        for (int i = 0; i < MANY; i++) {
            source.kv().put("many-" + i, "x");
        }
        source.kv().delete(KeyRange.prefix("many-"), DeleteOptions.DEFAULTS);
    }

    /** Revokes a lease whose keys are interleaved with unleased keys. */
    private void endALeaseOfMany() {
        Lease lease = source.leases().grant(600);
        for (int i = 0; i < MANY; i++) {
            Bytes key = Bytes.utf8("leased-" + i);
            source.kv().put(key, key, PutOptions.DEFAULTS.lease(i % 2 == 0 ? lease.id() : 0));
        }
        source.leases().revoke(lease.id());
    }

    @Test
    void shouldKeepLeasesAliveThatTheOldClusterKeeps() throws Exception {
        Lease lease = source.leases().grant(STALL_SECONDS);
        LeaseKeeper keeper = source.leases().keepAlive(lease);
        try {
            source.kv().put(Bytes.utf8("alive"), Bytes.EMPTY, PutOptions.DEFAULTS.lease(lease.id()));
            CommandLineRun done = migrate(STALL_SECONDS + 1);
            assertEquals(ExitCode.OK, done.exitCode(), done.err());
            assertSame();
        } finally {
            keeper.close();
        }
        // The migration has finished and the keeper is closed, so the lease must now expire in both clusters.
        Await.until("the lease ends", () -> source.kv().get("alive").isEmpty());
        Await.until("the copy's ends too", () -> target.kv().get("alive").isEmpty());
    }

    /** Each large write fits the request size limit, but would exceed it with the conditions that migrate adds. */
    @Test
    void shouldCopyRequestsAsLargeAsTheLimit() {
        String longKey = "k".repeat(REQUEST_BYTES / 2);
        source.kv().put("a", "1");
        source.kv().put("c", "1");
        source.kv().put("large", "x".repeat(REQUEST_BYTES - 30));
        source.kv().put("a", "2");
        source.kv()
                .commit(Txn.when().then(Op.delete("a"), Op.delete("c"), Op.put("b", "x".repeat(REQUEST_BYTES - 60))));
        source.kv().put(longKey, "1");
        source.kv().put(longKey, "2");
        source.kv().delete(longKey);
        source.kv().put("a", "3");

        CommandLineRun done = migrate();

        assertEquals(ExitCode.OK, done.exitCode(), done.err());
        assertSame();
    }

    @Test
    void shouldResumeOnceTheNewClusterHasTheLimitsOfTheOldOne() {
        source.kv().put("a", "x".repeat(2000));
        source.kv().commit(Txn.when().then(Op.put("b", "1"), Op.put("c", "1"), Op.put("d", "1")));
        for (String limit : List.of("--max-request-bytes=1024", "--max-txn-ops=2")) {
            restartTarget(limit);
            CommandLineRun refused = migrate();
            assertEquals(ExitCode.ERROR, refused.exitCode());
            assertTrue(refused.err().contains("higher --max-request-bytes or --max-txn-ops"), refused.err());
        }
        restartTarget();
        assertEquals(ExitCode.OK, migrate().exitCode());
        assertSame();
    }

    private void restartTarget(String... flags) {
        target.close();
        young.stop();
        young = new RealEtcd(directory.resolve("new"), flags);
        target = CairnClient.connect(endpoint(young));
    }

    @Test
    void shouldResumeWhereItStopped() {
        source.kv().put("a", "1");
        assertEquals(ExitCode.OK, migrate().exitCode());
        source.kv().put("a", "2");
        source.kv().compact(2);
        CommandLineRun again = migrate();
        assertEquals(ExitCode.OK, again.exitCode(), again.err());
        assertTrue(again.out().contains("(1 revisions copied"), again.out());
        assertSame();
    }

    @Test
    void shouldNotTakeAnotherClusterForACopy() {
        source.kv().put("a", "1");
        target.kv().put("a", "2");
        CommandLineRun refused = migrate();
        assertEquals(ExitCode.ERROR, refused.exitCode());
        assertTrue(refused.err().contains("the clusters differ at revision 2, first in the key a"), refused.err());
        assertTrue(refused.err().contains("another client wrote to the new cluster"), refused.err());

        target.kv().compact(2);
        assertTrue(migrate().err().contains("was imported without the flags"));
    }

    /**
     * A migration from the old cluster to itself must fail. If it reported success, clients would move to a new cluster
     * that is still empty.
     */
    @Test
    void shouldNotTakeTheOldClusterForTheNewOne() {
        CommandLineRun refused =
                CommandLineRun.of("migrate", "--endpoints=" + endpoint(old), "--from=" + endpoint(old), "--quiet=1s");
        assertTrue(refused.err().contains("name the same cluster"), refused.out() + refused.err());
    }

    @Test
    void shouldDetectOtherWritersToTheCopy() throws Exception {
        source.kv().put("a", "1");
        CompletableFuture<CommandLineRun> run = CompletableFuture.supplyAsync(() -> migrate(Await.LONG.toSeconds()));
        Await.until("the copy follows", () -> target.kv().get("a").isPresent());
        target.kv().put("mine", "1");
        source.kv().put("a", "2");
        CommandLineRun refused = run.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
        assertEquals(ExitCode.ERROR, refused.exitCode());
        assertTrue(refused.err().contains("another client wrote to the new cluster"), refused.err());
    }

    @Test
    void shouldFailWhenTheOldClusterHasCompactedTheNextRevision() {
        for (int i = 0; i < 5; i++) {
            source.kv().put("a", "x");
        }
        source.kv().compact(4);
        CommandLineRun refused = migrate();
        assertEquals(ExitCode.ERROR, refused.exitCode());
        assertTrue(refused.err().contains("has compacted the history after revision 1"), refused.err());
    }
}

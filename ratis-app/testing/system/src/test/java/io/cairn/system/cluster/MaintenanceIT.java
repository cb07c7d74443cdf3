package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DefragmentRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.HashRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.server.etcd.snapshotfile.ImportListener;
import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Long-term cluster maintenance, on real peers. */
@Tag("slow")
class MaintenanceIT {
    private static final Duration SPACE_BACK_TIMEOUT = Duration.ofMinutes(5);
    private static final int VALUE_BYTES = 100 << 10;

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Cluster shared;

    @BeforeAll
    static void bootstrap() {
        shared = CLUSTERS.of(3, directory.resolve("usual"));
    }

    private static StatusResponse status(PeerProcess peer) {
        return peer.client().maintenance().status(StatusRequest.getDefaultInstance());
    }

    /** Puts random, incompressible bytes. */
    private static void put(PeerProcess peer, String key, Random random) {
        byte[] value = new byte[VALUE_BYTES];
        random.nextBytes(value);
        peer.client()
                .kv()
                .put(EtcdClient.request(key, "").toBuilder()
                        .setValue(ByteString.copyFrom(value))
                        .build());
    }

    @Test
    void shouldRejectGrowthAtTheQuotaAndAcceptWritesAfterCompaction() {
        Cluster cluster = CLUSTERS.of(3, directory.resolve("small"), "--quota-backend-bytes=24MiB")
                .start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess follower = cluster.others(leader).get(0);
        Random random = new Random(7);
        StatusRuntimeException full = assertThrows(StatusRuntimeException.class, () -> {
            for (int i = 0; i < 1000; i++) {
                put(leader, "k" + i, random);
            }
        });
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, full.getStatus().getCode());
        assertEquals(
                "etcdserver: mvcc: database space exceeded", full.getStatus().getDescription());
        Await.until("the alarm is up", () -> !leader.client().alarms().isEmpty());
        assertEquals(AlarmType.NOSPACE, follower.client().alarms().get(0).getAlarm());
        Await.until(
                "the status reports the alarm",
                () -> status(follower).getErrorsList().toString().contains("alarm:NOSPACE"));
        assertEquals(
                full.getStatus().getDescription(),
                assertThrows(StatusRuntimeException.class, () -> put(follower, "x", random))
                        .getStatus()
                        .getDescription());

        // Reads, deletes and compactions still work; no alarm has to be disarmed.
        assertEquals(
                1, leader.client().kv().range(EtcdClient.range("k0", false)).getCount());
        long revision = leader.client()
                .kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(ByteString.copyFromUtf8("l"))
                        .build())
                .getHeader()
                .getRevision();
        leader.client()
                .kv()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
        Await.until(
                () -> "the alarms are cleared: " + leader.client().alarms(),
                SPACE_BACK_TIMEOUT,
                () -> leader.client().alarms().isEmpty());
        Await.until("writes are accepted again", () -> {
            put(follower, "again", random);
            return true;
        });
        cluster.assertSameState();
    }

    @Test
    void shouldStreamABackupWhileClientsWriteFromAnyPeer() throws Exception {
        Cluster cluster = shared.start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess follower = cluster.others(leader).get(0);
        Random random = new Random(8);
        for (int i = 0; i < 50; i++) {
            put(leader, "k" + i, random);
        }
        long before = leader.client().revision();
        Path file = directory.resolve("snapshot.db");
        Writers writers = Writers.start(2, List.of(leader));
        try (writers) {
            writers.awaitMore(50);
            receive(follower, file);
            writers.awaitMore(50);
        }
        writers.assertNoneFailed();
        SnapshotReader.read(
                file, new SnapshotReader.Options(false, false), directory.resolve("restored"), ImportListener.NONE);
        try (Store store = Store.open(directory.resolve("restored"), StoreOptions.DEFAULTS);
                View view = store.view()) {
            assertTrue(view.revision() > before, "holds what was written before: " + view.revision());
            assertEquals(
                    ((HashResult.Hash) view.hash(view.revision())).hash(),
                    leader.client().hash(view.revision()).getHash());
        }
    }

    /** Like etcdctl, writes all blobs to a file; the last blob is the checksum of the others. */
    private static void receive(PeerProcess peer, Path file) throws Exception {
        Iterator<SnapshotResponse> pieces = peer.client().maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        try (OutputStream out = new DigestOutputStream(Files.newOutputStream(file), sha)) {
            SnapshotResponse piece = pieces.next();
            while (pieces.hasNext()) {
                write(piece, out);
                piece = pieces.next();
            }
            assertEquals(ByteString.copyFrom(sha.digest()), piece.getBlob());
        }
        assertEquals(0, Files.size(file) % 512);
    }

    private static void write(SnapshotResponse piece, OutputStream out) throws IOException {
        piece.getBlob().writeTo(out);
    }

    @Test
    void shouldDefragmentOnlineAndKeepEqualHashes() {
        Cluster cluster = shared.start();
        PeerProcess leader = cluster.awaitLeader();
        Random random = new Random(9);
        for (int i = 0; i < 200; i++) {
            put(leader, "k", random);
        }
        long revision = leader.client().revision();
        // Measured before the compaction, because RocksDB may start rewriting on its own right after it.
        long before = status(leader).getDbSize();
        leader.client()
                .kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
        leader.client().maintenance().defragment(DefragmentRequest.getDefaultInstance());
        StatusResponse after = status(leader);
        assertTrue(after.getDbSize() < before / 2, before + " bytes before, " + after.getDbSize() + " after");
        assertTrue(after.getDbSizeInUse() <= after.getDbSize());
        assertEquals(1, leader.client().kv().range(EtcdClient.range("k", false)).getCount());

        cluster.assertSameState();
        int hash = hash(leader);
        for (PeerProcess other : cluster.others(leader)) {
            Await.until(other.name() + " has the same state", () -> hash(other) == hash);
        }
    }

    private static int hash(PeerProcess peer) {
        return peer.client()
                .maintenance()
                .hash(HashRequest.getDefaultInstance())
                .getHash();
    }

    @Test
    void shouldCompactAutomatically() {
        Cluster cluster = CLUSTERS.of(3, directory.resolve("compacting"), "--auto-compaction-retention=2s")
                .start();
        PeerProcess leader = cluster.awaitLeader();
        long first = leader.client().put("k", "v").getHeader().getRevision();
        RangeRequest old =
                EtcdClient.range("k", true).toBuilder().setRevision(first).build();
        Await.until("the first revision is compacted on each peer", () -> {
            leader.client().put("k", "v");
            return cluster.peers().stream().allMatch(p -> isGone(p, old));
        });
        leader.kill();
        PeerProcess next = cluster.awaitLeader(cluster.others(leader).toArray(PeerProcess[]::new));
        long second = next.client().put("k", "v").getHeader().getRevision();
        RangeRequest newer = old.toBuilder().setRevision(second).build();
        Await.until("the next leader goes on with it", () -> {
            next.client().put("k", "v");
            return isGone(next, newer);
        });
    }

    private static boolean isGone(PeerProcess peer, RangeRequest request) {
        try {
            peer.client().kv().range(request);
            return false;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode() == Status.Code.OUT_OF_RANGE;
        }
    }
}

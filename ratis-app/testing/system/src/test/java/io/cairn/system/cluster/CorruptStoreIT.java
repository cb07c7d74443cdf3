package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.store.Store;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flips bits in the files of a store, or deletes them. */
@Tag("slow")
@Tag("storage")
class CorruptStoreIT {
    /** A record of the MANIFEST begins with a checksum of four bytes and a little-endian length of two. */
    private static final int LENGTH_HIGH_BYTE = 5;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldRepairItselfWhenItReadsACorruptBlock() throws IOException {
        Cluster cluster =
                clusters.of(3, directory, "--snapshot-raft-log-bytes=1MiB").start();
        PeerProcess damaged = cluster.others(cluster.awaitLeader()).get(0);
        List<PeerProcess> others = cluster.others(damaged);
        long id = damaged.status().getId();
        Writers writers = Writers.start(1, "x".repeat(64 << 10), cluster.peers());
        try (writers) {
            Await.until("its log begins later", () -> damaged.status().getRaftLogStartIndex() > 1);
        }
        damaged.terminate();
        assertEquals(0, damaged.exitCode(Await.LONG));
        // Take a snapshot only on the other follower. If the leader purged its Raft log, it would send a snapshot,
        // which would replace the corrupt store before the corruption is read.
        List<PeerProcess> followers = new ArrayList<>(others);
        followers.remove(cluster.awaitLeader());
        followers.forEach(p -> p.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
        damage(damaged.data());

        // Write only a few keys before the repair begins. The leader also sends a snapshot to a peer that has missed
        // many writes, and on a slow machine a peer would miss many while it starts.
        try (Writers few = Writers.start(1, others)) {
            few.awaitMore(5);
        }
        damaged.start();
        readUntilLogged(damaged, "repairing this peer", "the live store is corrupt");

        // The snapshot that the corrupt peer fetches is ahead of the entries that the leader has sent to that peer. The
        // writes keep the leader sending heartbeats.
        try (Writers more = Writers.start(2, others)) {
            more.awaitMore(20);
            readUntilLogged(damaged, "the store was repaired");
            damaged.awaitReady();
        }

        assertTrue(damaged.logged().contains("of another peer"), damaged::tail);
        assertEquals(id, damaged.status().getId(), "it keeps its member id");
        writers.assertKept(damaged.client());
        cluster.assertSameState();
    }

    /** Every snapshot copies the MANIFEST, so two more snapshots would leave no intact copy to recover from. */
    @Test
    void shouldKeepTheDataOfAnOnlyMemberWhoseManifestDecays() throws IOException {
        PeerProcess peer = clusters.of(1, directory).start().awaitLeader();
        putAndSnapshot(peer, "before");
        flip(manifest(peer));

        String logged = assertKeptThroughSnapshotsAndAKill(peer);

        assertTrue(logged.contains("the store was repaired"), logged);
    }

    /** RocksDB treats a record that extends past the end of the file as a torn write, and opens an earlier state. */
    @Test
    void shouldKeepTheDataOfAnOnlyMemberWhoseManifestLooksTorn() throws IOException {
        PeerProcess peer = clusters.of(1, directory).start().awaitLeader();
        putAndSnapshot(peer, "before");
        flip(manifest(peer), firstFlushOffset() + LENGTH_HIGH_BYTE, 0x40);

        String logged = assertKeptThroughSnapshotsAndAKill(peer);

        assertTrue(logged.contains("the store is intact"), logged);
        assertTrue(logged.contains("restoring the snapshot"), logged);
    }

    /** The open store continues to work, but no snapshot would ever succeed again. */
    @ParameterizedTest
    @ValueSource(strings = {"MANIFEST-.*", "OPTIONS-.*", ".*sst", "CURRENT|MANIFEST-.*", ".*"})
    void shouldKeepTheDataOfAnOnlyMemberWhoseFilesAreDeleted(String names) throws IOException {
        PeerProcess peer = clusters.of(1, directory).start().awaitLeader();
        putAndSnapshot(peer, "before");
        deleteStoreFiles(peer, names);

        String logged = assertKeptThroughSnapshotsAndAKill(peer);

        assertTrue(logged.contains("repairing this peer"), logged);
        assertFalse(logged.contains("keeps serving"), logged);
    }

    @Test
    void shouldKeepAcknowledgedWritesWhenTheLeaderLosesItsStoreUnderLoad() throws IOException {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        long id = leader.status().getId();
        Writers writers = Writers.start(2, cluster.peers());
        try (writers) {
            writers.awaitMore(20);
            snapshot(leader);
            writers.awaitMore(20);
            deleteStoreFiles(leader, ".*");
            writers.awaitMore(20);
            snapshot(leader);
            writers.awaitMore(20);
        }

        assertTrue(leader.logged().contains("the store was repaired"), leader::tail);
        assertEquals(id, leader.status().getId(), "it keeps its member id");
        writers.assertKept(leader.client());
        cluster.assertSameState();
    }

    private static void deleteStoreFiles(PeerProcess peer, String names) throws IOException {
        for (Path file : Directories.files(peer.data().resolve("store"))) {
            if (file.getFileName().toString().matches(names)) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Returns what the peer logged before it was killed. */
    private static String assertKeptThroughSnapshotsAndAKill(PeerProcess peer) {
        List<String> later = List.of("first", "second", "third");
        later.forEach(key -> putAndSnapshot(peer, key));
        String logged = peer.logged();
        peer.kill();
        peer.start();

        peer.awaitReady();
        assertEquals(1, peer.client().get("before").getVersion());
        later.forEach(key -> assertEquals(1, peer.client().get(key).getVersion()));
        return logged;
    }

    /**
     * Returns the offset of the first flush in a MANIFEST. The state before that flush has no tables, so no compaction
     * can prevent RocksDB from opening it.
     */
    private long firstFlushOffset() throws IOException {
        Path empty = directory.resolve("empty");
        try (Store store = Store.open(empty, StoreOptions.DEFAULTS)) {
            store.skipLastFlush();
            return Files.size(manifest(empty));
        }
    }

    private static Path manifest(PeerProcess peer) throws IOException {
        return manifest(peer.data().resolve("store"));
    }

    private static Path manifest(Path store) throws IOException {
        Path live = Inspection.live(store);
        return live.resolve(Files.readString(live.resolve("CURRENT")).strip());
    }

    private static void putAndSnapshot(PeerProcess peer, String key) {
        peer.client().put(key, "1");
        snapshot(peer);
    }

    private static void snapshot(PeerProcess peer) {
        Await.response(
                "a snapshot", () -> peer.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
    }

    private static void readUntilLogged(PeerProcess peer, String... anyOf) {
        Await.until(() -> "the peer logs one of " + List.of(anyOf) + "\n" + peer.tail(), Await.LONG, () -> {
            try {
                peer.client().kv().range(everything());
                peer.client().hash(0);
            } catch (StatusRuntimeException notServing) {
                // The peer is starting, has read the corrupt block, or is being repaired.
            }
            return Stream.of(anyOf).anyMatch(peer.logged()::contains);
        });
    }

    /** A local read without values, which would be many megabytes; the disk reads are the same. */
    private static RangeRequest everything() {
        return EtcdClient.range("\0", true).toBuilder()
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .setKeysOnly(true)
                .build();
    }

    private static Path largestTable(Path store) {
        return Directories.files(store).stream()
                .filter(f -> f.toString().endsWith(".sst"))
                .max(Comparator.comparingLong(CorruptStoreIT::size))
                .orElseThrow();
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Corrupts one table of the live store and of each snapshot. Usually these are the same file. */
    private static void damage(Path data) throws IOException {
        Set<Object> damaged = new HashSet<>();
        List<Path> places = new ArrayList<>(List.of(data.resolve("store")));
        try (Stream<Path> snapshots = Files.list(data.resolve("snapshots"))) {
            snapshots.forEach(places::add);
        }
        for (Path place : places) {
            Path table = largestTable(place);
            if (damaged.add(
                    Files.readAttributes(table, BasicFileAttributes.class).fileKey())) {
                flip(table);
            }
        }
    }

    private static void flip(Path path) throws IOException {
        flip(path, Files.size(path) / 3, 1);
    }

    private static void flip(Path path, long position, int bit) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(position);
            int old = file.read();
            file.seek(position);
            file.write(old ^ bit);
        }
    }
}

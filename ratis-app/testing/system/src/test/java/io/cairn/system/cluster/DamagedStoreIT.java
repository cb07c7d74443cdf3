package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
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

/** Flips a byte in one table of the live store and of each snapshot; usually these are the same file. */
@Tag("slow")
@Tag("storage")
class DamagedStoreIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldRepairItselfWhenItReadsADamagedBlock() throws IOException {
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
        // A leader that truncated its Raft log would send a snapshot, which replaces the damaged store unread.
        List<PeerProcess> followers = new ArrayList<>(others);
        followers.remove(cluster.awaitLeader());
        followers.forEach(p -> p.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance()));
        damage(damaged.data());

        // Its new snapshot is ahead of what the leader has sent it, and writes keep the leader sending heartbeats.
        try (Writers more = Writers.start(2, others)) {
            more.awaitMore(20);
            damaged.start();
            Await.until(
                    () -> "it reads the damaged block and is repaired\n" + damaged.tail(),
                    Await.LONG,
                    () -> readsUntilRepaired(damaged));
            damaged.awaitReady();
        }

        assertTrue(damaged.logged().contains("of another peer"), damaged::tail);
        assertEquals(id, damaged.status().getId(), "it keeps its member id");
        writers.assertKept(damaged.client());
        cluster.assertSameState();
    }

    private static boolean readsUntilRepaired(PeerProcess peer) {
        try {
            peer.client().kv().range(everything());
            peer.client().hash(0);
            return peer.logged().contains("the store was repaired");
        } catch (StatusRuntimeException notServing) {
            return false;
        }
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
                .max(Comparator.comparingLong(DamagedStoreIT::size))
                .orElseThrow();
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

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
                byte[] bytes = Files.readAllBytes(table);
                bytes[bytes.length / 3] ^= 1;
                Files.write(table, bytes);
            }
        }
    }
}

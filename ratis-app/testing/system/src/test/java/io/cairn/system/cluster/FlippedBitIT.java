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
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A flipped bit on one of three peers loses no data and is never served or replicated: the peer repairs itself, or
 * exits with one line naming the command that recovers it. Each run picks some kinds of files:
 * {@code -Dcairn.flip.seed=} repeats a run; {@code -Dcairn.flip.kinds=} selects kinds by name, or {@code all}.
 */
@Tag("slow")
@Tag("storage")
class FlippedBitIT {
    private static final int SAMPLE = 4;
    private static final int REFUSED = 2;
    private static final int FAULT = 3;

    /** The first startup detects the corruption, and the second repairs it. */
    private static final int STARTS_MAX = 2;

    /** The number of large writes, which fill the first Raft log segment and part of the second. */
    private static final int LARGE = 150;

    private static final String BALLAST = "x".repeat(64 << 10);

    /** The number of writes through the other peers to wait for after the victim has restarted. */
    private static final int WRITES = 20;

    private static final RangeRequest EVERYTHING = RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(new byte[1]))
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = Long.getLong("cairn.flip.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final List<Writers> allWriters = new ArrayList<>();
    private Cluster cluster;
    private PeerProcess victim;

    private List<DataFileKind> kinds() {
        List<DataFileKind> all = new ArrayList<>(Arrays.asList(DataFileKind.values()));
        String named = System.getProperty("cairn.flip.kinds", "");
        if (named.isEmpty()) {
            Collections.shuffle(all, random);
            all = all.subList(0, SAMPLE);
        } else if (!named.equals("all")) {
            List<String> names = Arrays.asList(named.split(","));
            all.removeIf(k -> !names.contains(k.name()));
        }
        System.out.println("flipped bits of seed " + seed + ": " + all);
        return all;
    }

    @Test
    void shouldNeitherServeNorReplicateCorruptDataAndLoseNoWrite() throws IOException {
        cluster = clusters.of(3, directory).start();
        victim = cluster.others(cluster.awaitLeader()).get(0);
        fill();
        snapshot(victim);
        fill();
        DataFileKind.assertAllClassified(victim.data());
        for (DataFileKind kind : kinds()) {
            createFile(kind);
            corrupt(kind);
        }
        for (PeerProcess peer : cluster.peers()) {
            Await.passes(() -> allWriters.forEach(writers -> writers.assertKept(peer.client())));
        }
    }

    private void createFile(DataFileKind kind) {
        if (kind == DataFileKind.PROVENANCE) {
            // This file exists only for about a minute after the peer has installed the snapshot of another peer.
            victim.kill();
            cluster.others(victim).forEach(FlippedBitIT::snapshot);
            startWiped();
        }
        Await.until("a file of the kind " + kind, () -> {
            if (!kind.exists(victim.data())) {
                fill();
                snapshot(victim);
                fill();
            }
            return kind.exists(victim.data());
        });
    }

    private void corrupt(DataFileKind kind) throws IOException {
        Writers writers = Writers.start(1, cluster.others(victim));
        allWriters.add(writers);
        try (writers) {
            victim.kill();
            // Otherwise the peer would reject a second repair within one day.
            Directories.delete(victim.data().resolve("evidence"));
            List<Path> files = kind.flip(victim.data(), random);
            System.out.println(kind + ": " + files);
            restart(files);
            writers.awaitMore(WRITES);
            if (!victim.alive()) {
                // Corruption in rarely read data is detected late.
                restart(files);
            }
        }
        Await.passes(() -> {
            cluster.assertSameState();
            writers.assertKept(victim.client());
        });
    }

    private void fill() {
        PeerProcess other = cluster.others(victim).get(0);
        Await.until("writes through " + other.name(), () -> {
            for (int i = 0; i < LARGE; i++) {
                other.client().put("large" + i % 5, BALLAST);
            }
            return true;
        });
    }

    private static void snapshot(PeerProcess peer) {
        Await.until("a snapshot on " + peer.name(), () -> {
            peer.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance());
            return true;
        });
    }

    /** Restarts the peer as a supervisor would, then follows the error message as an operator would. */
    private void restart(List<Path> files) {
        for (int start = 1; start <= STARTS_MAX; start++) {
            String before = victim.errors();
            victim.start();
            if (runs()) {
                return;
            }
            int exit = victim.exitCode(Await.LONG);
            List<String> lines =
                    victim.errors().substring(before.length()).lines().toList();
            System.out.println("  ended with " + exit + ": " + lines);
            assertTrue(exit == REFUSED || exit == FAULT, victim::tail);
            assertEquals(1, lines.size(), () -> "one line with the reason: " + victim.tail());
            String line = lines.get(0);
            assertTrue(line.startsWith("cairn: "), line);
            if (exit == REFUSED) {
                assertTrue(files.stream().anyMatch(f -> line.contains(f.toString())), () -> "names the file: " + line);
                assertTrue(
                        line.contains("`cairn member reset " + victim.data() + "`"),
                        () -> "names the command: " + line);
                break;
            }
        }
        startWiped();
    }

    private void startWiped() {
        victim.wipe();
        victim.start();
        victim.awaitReady();
    }

    /**
     * Waits until the peer either is ready with all its data readable, or has exited. Returns false if it has exited.
     */
    private boolean runs() {
        Await.until(
                () -> victim.name() + " runs or ends\n" + victim.tail(),
                Await.LONG,
                () -> !victim.alive() || victim.status().getReady() && readsAll());
        return victim.alive();
    }

    /** Reads the history and the current state; the peer must catch up before it serves the latter. */
    private boolean readsAll() {
        try {
            victim.client().hash(0);
            victim.client().kv().range(EVERYTHING);
            return true;
        } catch (StatusRuntimeException notYetOrNoLonger) {
            return false;
        }
    }
}

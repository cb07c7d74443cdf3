package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.AlarmMember;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Another process fills the peers' disks. The remaining peers continue. When too few remain, the cluster rejects writes
 * until space is freed.
 */
@Tag("root")
@Tag("slow")
@Tag("storage")
class DiskFullIT {
    private static final long RESERVE = 16L << 20;
    /**
     * An amount of free space that is below the threshold for rejecting writes, but enough for a snapshot. A snapshot
     * that does not fit would stop the peer.
     */
    private static final long ALMOST = 24L << 20;
    /** Below the threshold at which a peer stops accepting entries. */
    private static final long TOO_LITTLE = 8L << 20;
    /** Likewise, but with space for one more log segment. */
    private static final long ONE_FILE_MORE = 14L << 20;

    private static final String SIZE = "128m";
    private static final int EXIT_FAULT = 3;
    private static final int EXIT_NO_SPACE = 5;
    private static final String NEARLY_FULL = "the disk is nearly full";

    /**
     * The size of the nonexistent keys that the tests delete. Such deletes quickly fill a Raft log segment, but do not
     * grow the store.
     */
    private static final int LARGE_KEY = 1 << 20;

    private static final int LARGE_KEYS_MAX = 200;

    /** Below the peer's 7 s timeout, but much longer than a rejection takes. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    private final List<SmallDisk> disks = new ArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = clusters.of(
                3,
                directory,
                "--raft-log-max-bytes=64MiB",
                "--disk-warn-bytes=48MiB",
                "--disk-purge-bytes=40MiB",
                "--disk-refuse-bytes=32MiB",
                "--disk-reserve-bytes=16MiB");
        for (PeerProcess peer : cluster.peers()) {
            SmallDisk disk = SmallDisk.mount(peer.data(), SIZE);
            assumeTrue(disk != null, "NOT RUN: a small disk of its own needs root");
            disks.add(disk);
        }
        cluster.start();
        cluster.peers().forEach(p -> awaitReserve(p, RESERVE));
    }

    /** Stops the processes before removing their disks. */
    @AfterEach
    void stop() {
        cluster.close();
        disks.forEach(SmallDisk::close);
    }

    private SmallDisk disk(PeerProcess peer) {
        return disks.get(cluster.peers().indexOf(peer));
    }

    private static void awaitReserve(PeerProcess peer, long bytes) {
        Await.until(
                peer.name() + " holds a reserve of " + bytes + " bytes",
                () -> peer.status().getDisk().getReserveBytes() == bytes);
    }

    @Test
    void shouldKeepServingWhileOneDiskIsFullAndCatchUpWhenSpaceIsFreed() {
        PeerProcess full = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(full);
        PeerProcess other = others.get(0);
        other.client().put("before", "v");
        Writers writers = Writers.start(1, "x".repeat(500), cluster.peers());
        try (writers) {
            writers.awaitMore(20);
            disk(full).fill(ALMOST);
            awaitLevel(full, "refusing");
            PeerProcess next = cluster.awaitLeader(others.toArray(PeerProcess[]::new));
            assertTrue(next.status().getTerm() > 0);
            writers.awaitMore(50);
        }
        writers.assertNoneFailed();
        assertEquals(List.of(), other.client().alarms());
        assertTrue(full.status().getReady(), "it serves its clients as before");

        Writers further = Writers.start(1, "x".repeat(500), others);
        try (further) {
            disk(full).fill(TOO_LITTLE);
            awaitLevel(full, "full");
            Await.until(
                    "it reports that it does not accept entries",
                    () -> full.status().getReason().contains("full disk"));
            assertUnavailable(() -> full.client().get("before"));
            assertUnavailable(() -> full.client().put("before", "w"));
            // More than the log of the full peer could hold.
            for (int i = 0; i < 40; i++) {
                delete(other, i + "x".repeat(LARGE_KEY));
            }
            further.awaitMore(50);
        }
        further.assertNoneFailed();
        assertEquals(List.of(), other.client().alarms());
        assertTrue(full.alive(), "it keeps what it has");
        assertEquals(1, times(full, NEARLY_FULL), "logged once");

        disk(full).free();
        Await.until("it is ready again", () -> full.status().getReady());
        Await.until("it accepts writes", () -> acceptsWrite(full, "after"));
        awaitReserve(full, RESERVE);
        writers.assertKept(full.client());
        further.assertKept(full.client());
        cluster.assertSameState();
    }

    /** The request must fail fast so that clients fail over. */
    private static void assertUnavailable(Executable request) {
        long requested = System.nanoTime();
        Status.Code code =
                assertThrows(StatusRuntimeException.class, request).getStatus().getCode();
        assertEquals(Status.Code.UNAVAILABLE, code);
        assertTrue(
                System.nanoTime() - requested < REQUEST_TIMEOUT.toNanos(), "it waited for an entry that does not come");
    }

    private static void awaitLevel(PeerProcess peer, String level) {
        Await.until(
                peer.name() + " says " + level,
                () -> peer.status().getDisk().getLevel().equals(level));
    }

    @Test
    void shouldRejectGrowthUntilAMajorityHasFreeSpace() {
        PeerProcess other = cluster.awaitLeader();
        List<PeerProcess> full = cluster.others(other);
        other.client().put("before", "v");
        other.client().put("gone", "v");
        LeaseStubs leases = new LeaseStubs(other.client());
        long lease = leases.grant(3600);
        leases.put("leased", lease);

        full.forEach(p -> disk(p).fill(ALMOST));
        Await.until("both alarms are up", () -> {
            List<Long> members = other.client().alarms().stream()
                    .filter(a -> a.getAlarm() == AlarmType.NOSPACE)
                    .map(AlarmMember::getMemberID)
                    .toList();
            return members.size() == 2
                    && full.stream().allMatch(p -> members.contains(p.status().getId()));
        });
        cluster.peers().forEach(DiskFullIT::awaitRejection);
        assertServesReadsAndDeletes(full.get(0), other);
        leases.revoke(lease);
        assertNull(other.client().get("leased"));

        disk(full.get(0)).free();
        Await.until("the alarms are gone", () -> other.client().alarms().isEmpty());
        for (PeerProcess peer : cluster.peers()) {
            Await.until(
                    peer.name() + " accepts writes again", () -> acceptsWrite(peer, "after through " + peer.name()));
        }
        disk(full.get(1)).free();
        full.forEach(p -> awaitReserve(p, RESERVE));
        cluster.assertSameState();
    }

    private static boolean acceptsWrite(PeerProcess peer, String key) {
        return peer.client().put(key, "v").hasHeader();
    }

    private static void awaitRejection(PeerProcess peer) {
        Await.until(peer.name() + " refuses", () -> {
            try {
                acceptsWrite(peer, "too much");
                return false;
            } catch (StatusRuntimeException e) {
                return e.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED;
            }
        });
        StatusRuntimeException refused =
                assertThrows(StatusRuntimeException.class, () -> acceptsWrite(peer, "too much"));
        assertEquals(
                "etcdserver: mvcc: database space exceeded", refused.getStatus().getDescription());
    }

    private void assertServesReadsAndDeletes(PeerProcess full, PeerProcess other) {
        for (PeerProcess peer : cluster.peers()) {
            assertNotNull(peer.client().get("before"), "reads through " + peer.name());
        }
        delete(full, "gone");
        assertNull(other.client().get("gone"));
        long revision = other.client().revision();
        other.client()
                .kv()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private static void delete(PeerProcess through, String key) {
        through.client()
                .kv()
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build());
    }

    private static int times(PeerProcess peer, String words) {
        return (int) peer.logged().lines().filter(l -> l.contains(words)).count();
    }

    @Test
    void shouldExitWhenTheReserveIsUsedUpAndStartWhenSpaceIsFreed() {
        // The leader must keep its space. After an election, a peer that cannot write the new term accepts no entries,
        // so it waits for space instead of exiting.
        PeerProcess other = cluster.awaitLeader();
        List<PeerProcess> followers = cluster.others(other);
        PeerProcess full = followers.get(0);
        other.client().put("before", "v");
        exhaustSpace(full, other, followers.get(1));
        assertEquals(EXIT_FAULT, full.exitCode(Await.LONG));
        assertOneLine(full.errors(), "cairn: stopped: ");
        assertNotNull(other.client().get("before"), "the others go on");

        disk(full).fill(0);
        String before = full.errors();
        full.start();
        assertEquals(EXIT_NO_SPACE, full.exitCode(Await.LONG));
        assertOneLine(full.errors().substring(before.length()), "cairn: not enough free space on the disk of ");

        cluster.peers().forEach(p -> disk(p).free());
        full.start();
        full.awaitReady();
        Await.until("writes are accepted", () -> acceptsWrite(other, "after"));
        awaitReserve(full, RESERVE);
        assertEquals(List.of(), other.client().alarms());
        cluster.assertSameState();
    }

    /**
     * Keeps filling the full peer's disk, including its reserve, until its Raft log has no space for the next segment.
     * The third peer's disk is kept almost full too. Otherwise the other two peers could commit on their own, and the
     * full peer would stop accepting entries instead of running out of space.
     */
    private void exhaustSpace(PeerProcess full, PeerProcess other, PeerProcess third) {
        for (int i = 0; i < LARGE_KEYS_MAX && !hasStopped(full); i++) {
            disk(full).fill(0);
            disk(third).fill(ONE_FILE_MORE);
            try {
                delete(other, i + "x".repeat(LARGE_KEY));
            } catch (StatusRuntimeException noMajority) {
                // The third peer ran out of space too.
                freeSpace(third);
            }
        }
        assertTrue(hasStopped(full), "the peer kept running without free space");
    }

    private void freeSpace(PeerProcess peer) {
        disk(peer).free();
        Await.until(peer.name() + " goes on", () -> restartsAndIsReady(peer));
    }

    private static boolean restartsAndIsReady(PeerProcess peer) {
        if (!peer.alive()) {
            peer.start();
        }
        try {
            return peer.status().getReady();
        } catch (StatusRuntimeException ending) {
            return false;
        }
    }

    /** The peer reports the stop before it exits. Writes in between would use up the third peer's remaining space. */
    private static boolean hasStopped(PeerProcess peer) {
        return peer.errors().contains("cairn: stopped: ");
    }

    private static void assertOneLine(String errors, String start) {
        List<String> lines =
                errors.lines().filter(l -> !l.startsWith("WARNING: ")).toList();
        assertEquals(1, lines.size(), () -> "one line with the reason: " + errors);
        assertTrue(lines.get(0).startsWith(start), lines.get(0));
    }
}

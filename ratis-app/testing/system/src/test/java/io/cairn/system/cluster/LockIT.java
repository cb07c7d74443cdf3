package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.election.CampaignRequest;
import io.cairn.api.etcd.election.CampaignResponse;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.LockRequest;
import io.cairn.api.etcd.lock.LockResponse;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Locks and elections across peers: a holder that dies loses them when its lease expires, not before. */
@Tag("slow")
class LockIT {
    /** The TTL of a holder that dies. It is long enough to acquire a lock, even if a loaded host stalls. */
    private static final Duration DYING = Duration.ofSeconds(5);

    /** Outlasts the test. */
    private static final long LIVING_SECONDS = 3600;

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Cluster cluster;
    private PeerProcess leader;
    private List<PeerProcess> followers;

    @BeforeAll
    static void bootstrap() {
        cluster = CLUSTERS.of(3, directory);
    }

    @BeforeEach
    void start() {
        leader = cluster.start().awaitLeader();
        followers = cluster.others(leader);
    }

    private static Future<LockResponse> lock(PeerProcess peer, String name, long lease) {
        return LockGrpc.newFutureStub(peer.client().channel())
                .lock(LockRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8(name))
                        .setLease(lease)
                        .build());
    }

    private static Future<CampaignResponse> campaign(PeerProcess peer, long lease, String value) {
        return ElectionGrpc.newFutureStub(peer.client().channel())
                .campaign(CampaignRequest.newBuilder()
                        .setName(ByteString.copyFromUtf8("e"))
                        .setLease(lease)
                        .setValue(ByteString.copyFromUtf8(value))
                        .build());
    }

    private static String key(LockResponse response) {
        return response.getKey().toStringUtf8();
    }

    private static String key(CampaignResponse response) {
        return response.getLeader().getKey().toStringUtf8();
    }

    @Test
    void shouldPassALockAndLeadershipToTheNextWaiterWhenTheHolderDies() throws Exception {
        long requested = System.nanoTime();
        long dying = new LeaseStubs(leader.client()).grant(DYING.toSeconds());
        String holds = "/" + Long.toHexString(dying);
        try {
            assertEquals("m" + holds, key(Await.result(lock(followers.get(0), "m", dying))));
            assertEquals("e" + holds, key(Await.result(campaign(followers.get(0), dying, "one"))));
        } catch (ExecutionException e) {
            assumeTrue(since(requested).compareTo(DYING) < 0, "NOT RUN: the machine stalled until the lease was over");
            throw e;
        }
        long living = new LeaseStubs(followers.get(1).client()).grant(LIVING_SECONDS);
        String waits = "/" + Long.toHexString(living);
        Future<LockResponse> waiting = lock(followers.get(1), "m", living);
        Future<CampaignResponse> next = campaign(followers.get(1), living, "two");
        assertEquals("m" + waits, key(Await.result(waiting)));
        Duration held = since(requested);
        System.out.println("LockIT: handed on " + held.minus(DYING).toMillis() + " ms after the time of the lease");
        assertTrue(held.compareTo(DYING) >= 0, "taken away early, after " + held);
        assertEquals("e" + waits, key(Await.result(next)));
        assertEquals("two", leader.client().get("e" + waits).getValue().toStringUtf8());
        cluster.assertSameState();
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    @Test
    void shouldKeepALocksQueueAcrossALeaderChange() throws Exception {
        PeerProcess survivor = followers.get(0);
        LeaseStubs leases = new LeaseStubs(survivor.client());
        long first = leases.grant(LIVING_SECONDS);
        long second = leases.grant(LIVING_SECONDS);
        Await.result(lock(survivor, "q", first));
        Future<LockResponse> waiting = lock(survivor, "q", second);
        Await.until("it waits", () -> survivor.client().get("q/" + Long.toHexString(second)) != null);
        leader.kill();
        cluster.awaitLeader(followers.toArray(PeerProcess[]::new));
        assertFalse(waiting.isDone());
        leases.revoke(first);
        assertEquals("q/" + Long.toHexString(second), key(Await.result(waiting)));
    }
}

package io.cairn.chaos.load;

import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Grants leases for other clients to attach keys to. It renews some, revokes some, and abandons the rest. */
final class LeaseClient implements Actor {
    private static final Duration PACE = Duration.ofMillis(100);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int HELD_MAX = 8;
    private static final int TTL_MIN_SECONDS = 2;
    private static final int TTL_SPREAD_SECONDS = 4;

    /** The longest TTL that this client requests for a lease. */
    static final Duration TTL_MAX = Duration.ofSeconds(TTL_MIN_SECONDS + TTL_SPREAD_SECONDS - 1);

    private final Supplier<List<PeerUnderTest>> peers;
    private final Random random;
    private final GrantedLeases granted;
    private final RecordingClient caller;
    private final List<Long> held = new ArrayList<>();

    LeaseClient(
            int client, Supplier<List<PeerUnderTest>> peers, Random random, GrantedLeases granted, Recorder recorder) {
        this.peers = peers;
        this.random = random;
        this.granted = granted;
        this.caller = new RecordingClient(client, recorder, TIMEOUT);
    }

    @Override
    public Duration act() {
        List<PeerUnderTest> now = peers.get();
        caller.connectTo(now.get(random.nextInt(now.size())));
        int roll = random.nextInt(10);
        if (held.isEmpty() || held.size() < HELD_MAX && roll < 3) {
            grant();
        } else if (roll < 8) {
            keepAlive(held.get(random.nextInt(held.size())));
        } else {
            release(held.remove(random.nextInt(held.size())), roll == 9);
        }
        return PACE;
    }

    private void grant() {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(TTL_MIN_SECONDS + random.nextInt(TTL_SPREAD_SECONDS))
                .build();
        if (caller.call(request) instanceof Completion.Acknowledged acknowledged
                && acknowledged.response() instanceof LeaseGrantResponse grant) {
            held.add(grant.getID());
            granted.add(grant.getID());
        }
    }

    private void keepAlive(long id) {
        LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(id).build();
        if (caller.call(request) instanceof Completion.Acknowledged acknowledged
                && acknowledged.response() instanceof LeaseKeepAliveResponse kept
                && kept.getTTL() == 0) {
            held.remove(id);
            granted.remove(id);
        }
    }

    /** Revokes or abandons a lease. An abandoned lease expires, after which puts that use it are rejected. */
    private void release(long id, boolean revoke) {
        granted.remove(id);
        if (revoke) {
            caller.call(LeaseRevokeRequest.newBuilder().setID(id).build());
        }
    }

    @Override
    public void close() {
        caller.close();
    }
}

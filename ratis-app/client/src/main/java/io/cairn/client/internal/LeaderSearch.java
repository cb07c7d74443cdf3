package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Switches a client to the leader's endpoint if the client keeps appending records or submitting commands. This saves
 * each write two network hops and one copy of its data. The search runs in parallel with the writes, so an endpoint
 * that hangs does not delay them. Thread-safe.
 */
public final class LeaderSearch {
    /** The number of writes before a search. With fewer, connecting to the other peers is not worth the cost. */
    private static final int WRITES_MIN = 32;

    /**
     * The minimum time between searches. The client finds a new leader within this time, at the cost of one small call.
     */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Calls calls;
    private int writes;
    private Deadline next = Deadline.after(Duration.ZERO);

    public LeaderSearch(Calls calls) {
        this.calls = calls;
    }

    /** Counts a write, and starts a search if one is due. Does not block. A single endpoint may be a proxy, so it is kept. */
    public void written() {
        if (calls.connections().given().size() > 1 && isDue()) {
            Endpoint current = calls.connections().current();
            status(current).thenAccept(status -> search(current, status));
        }
    }

    private synchronized boolean isDue() {
        writes = Math.min(writes + 1, WRITES_MIN);
        if (writes < WRITES_MIN || !next.left().isZero()) {
            return false;
        }
        writes = 0;
        next = Deadline.after(INTERVAL);
        return true;
    }

    /**
     * Switches to the endpoint of the leader that the current peer reports. Another peer's claim alone is not enough,
     * because a partitioned peer may still consider itself the leader.
     */
    private void search(Endpoint current, StatusResponse ours) {
        long leader = ours.getLeader();
        if (leader == 0 || leader == ours.getHeader().getMemberId()) {
            return;
        }
        calls.connections().endpoints().stream()
                .filter(other -> !other.equals(current))
                .forEach(other -> status(other).thenAccept(theirs -> {
                    if (theirs.getHeader().getMemberId() == leader && theirs.getLeader() == leader) {
                        calls.connections().rotation().move(current, other);
                    }
                }));
    }

    /** Requests the status of an endpoint. If the request fails, the client keeps its current endpoint. */
    private CompletableFuture<StatusResponse> status(Endpoint endpoint) {
        try {
            return calls.only(
                    endpoint.text(),
                    MaintenanceGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    false,
                    calls.requestTimeout());
        } catch (IllegalStateException closed) {
            return CompletableFuture.failedFuture(closed);
        }
    }
}

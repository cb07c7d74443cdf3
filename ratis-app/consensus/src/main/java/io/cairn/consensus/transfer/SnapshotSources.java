package io.cairn.consensus.transfer;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Chooses snapshot sources, preferring this peer's zone, and then followers to keep load off the leader. Not thread-safe. */
final class SnapshotSources {
    private final long ownId;
    private final String ownZone;

    /** The sender of the partial or not yet installed snapshot, or null. */
    private @Nullable Long partialFrom;

    SnapshotSources(long ownId, String ownZone) {
        this.ownZone = ownZone;
        this.ownId = ownId;
    }

    /** Records the peer as the current sender. */
    void begun(long peer) {
        partialFrom = peer;
    }

    /** Called once the received snapshot is installed. */
    void complete() {
        partialFrom = null;
    }

    /**
     * Returns the sources in the order in which to try them. The sender of a partial transfer comes first, since other
     * peers' files rarely match. Followers that do not respond to a ping come last, since each would cost the timeout
     * of an offer. Blocks for the pings.
     */
    List<Long> inOrder(long leader, Configuration members, PeerCalls calls) {
        List<Long> order = new ArrayList<>();
        for (Participant p : members.current()) {
            if (p.voter() && p.id() != ownId && p.id() != leader) {
                order.add(p.id());
            }
        }
        if (!order.isEmpty()) {
            // Spread concurrent receivers across sources.
            Collections.rotate(order, (int) Long.remainderUnsigned(ownId, order.size()));
        }
        order.add(leader);
        PeerCalls among = calls.among(members);
        Map<Long, CompletableFuture<Reach>> reach = new HashMap<>();
        order.forEach(peer -> reach.put(peer, reach(peer, peer == leader, among)));
        order.sort(Comparator.comparing(
                peer -> Objects.requireNonNull(reach.get(peer)).join()));
        Long first = partialFrom;
        if (first != null && order.remove(first)) {
            order.add(0, first);
        }
        return order;
    }

    /** In the order of preference. */
    private enum Reach {
        SAME_ZONE,
        ELSEWHERE,
        SILENT
    }

    /** The leader has just called, so it is pinged only for its zone. */
    private CompletableFuture<Reach> reach(long peer, boolean isLeader, PeerCalls calls) {
        if (isLeader && ownZone.isEmpty()) {
            return CompletableFuture.completedFuture(Reach.ELSEWHERE);
        }
        return calls.ping(peer, TransferLimits.PING_BYTES, TransferLimits.PING_TIMEOUT)
                .handle((response, failure) -> {
                    if (failure != null) {
                        return isTimeout(failure) && !isLeader ? Reach.SILENT : Reach.ELSEWHERE;
                    }
                    return !ownZone.isEmpty()
                                    && ownZone.equals(response.getPing().getZone())
                            ? Reach.SAME_ZONE
                            : Reach.ELSEWHERE;
                });
    }

    /** Returns whether a ping timed out. Other failures do not count, because they are quick. */
    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null && (failure instanceof SocketTimeoutException || isTimeout(failure.getCause()));
    }
}

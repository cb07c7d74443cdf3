package io.cairn.consensus.transfer;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Chooses snapshot sources, preferring followers to keep load off the leader. Not thread-safe. */
final class SnapshotSources {
    private final long ownId;

    /** The sender of the partial or not yet installed snapshot, or null. */
    private @Nullable Long partialFrom;

    SnapshotSources(long ownId) {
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
        List<Long> silent = silent(order, calls.among(members));
        order.removeAll(silent);
        order.add(leader);
        order.addAll(silent);
        Long first = partialFrom;
        if (first != null && order.remove(first)) {
            order.add(0, first);
        }
        return order;
    }

    private static List<Long> silent(List<Long> followers, PeerCalls calls) {
        Map<Long, CompletableFuture<Boolean>> timedOut = new HashMap<>();
        for (long follower : followers) {
            timedOut.put(
                    follower,
                    calls.ping(follower, TransferLimits.PING_BYTES, TransferLimits.PING_TIMEOUT)
                            .handle((response, failure) -> isTimeout(failure)));
        }
        return followers.stream()
                .filter(follower ->
                        Objects.requireNonNull(timedOut.get(follower)).join())
                .toList();
    }

    /** Returns whether a ping timed out. Other failures do not count, because they are quick. */
    private static boolean isTimeout(@Nullable Throwable failure) {
        return failure != null && (failure instanceof SocketTimeoutException || isTimeout(failure.getCause()));
    }
}

package io.cairn.consensus.snapshot;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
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

    /** The sources in order. The sender of a partial transfer comes first, since other peers' files rarely match. */
    List<Long> inOrder(long leader, Configuration members) {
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
        Long first = partialFrom;
        if (first != null && order.remove(first)) {
            order.add(0, first);
        }
        return order;
    }
}

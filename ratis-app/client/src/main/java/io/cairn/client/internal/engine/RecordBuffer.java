package io.cairn.client.internal.engine;

import io.cairn.api.log.StoredRecord;
import io.cairn.client.CairnException;
import java.util.ArrayList;
import java.util.List;

/** The records of a shard that have arrived and were not handled yet. */
final class RecordBuffer {
    private final Cluster.Subscription subscription;
    private final EventLoop loop;
    private List<StoredRecord> page = List.of();
    private int next;

    /** Whether the last poll found no page, so that the next page has only just arrived. */
    private boolean wasDrained;

    private long readAt;

    RecordBuffer(Cluster.Subscription subscription, EventLoop loop) {
        this.subscription = subscription;
        this.loop = loop;
        this.readAt = loop.now();
    }

    /** @throws CairnException if the subscription has failed */
    boolean hasNext() {
        if (isEmpty()) {
            page = subscription.poll();
            next = 0;
            readAt = wasDrained ? loop.now() : readAt;
            wasDrained = page.isEmpty();
        }
        return !isEmpty();
    }

    boolean isEmpty() {
        return next == page.size();
    }

    boolean isCaughtUp() {
        return subscription.isCaughtUp();
    }

    /** Returns a time after which the remaining records have arrived. */
    long readAt() {
        return readAt;
    }

    long nextSequence() {
        return page.get(next).getSequence();
    }

    /** Returns up to this many records. A failure of the subscription ends the batch, and the next poll reports it. */
    List<StoredRecord> take(int countMax) {
        if (countMax == 1) {
            return List.of(page.get(next++));
        }
        List<StoredRecord> batch = new ArrayList<>();
        while (batch.size() < countMax && (!isEmpty() || hasMore())) {
            batch.add(page.get(next++));
        }
        return batch;
    }

    private boolean hasMore() {
        try {
            return hasNext();
        } catch (CairnException reportedLater) {
            return false;
        }
    }

    void close() {
        subscription.close();
    }
}

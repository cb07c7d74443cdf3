package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.LogRecord;
import io.cairn.client.internal.PageRecords;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The records of a shard that have arrived and were not handled yet. */
final class RecordBuffer {
    private final Cluster.Subscription subscription;
    private final EventLoop loop;
    private final String log;
    private PageRecords page = PageRecords.NONE;

    /** Whether the last poll found no page, so that the next page has only just arrived. */
    private boolean wasDrained;

    private long readAt;

    RecordBuffer(Cluster.Subscription subscription, String log, EventLoop loop) {
        this.log = log;
        this.subscription = subscription;
        this.loop = loop;
        this.readAt = loop.now();
    }

    /** @throws CairnException if the subscription has failed */
    boolean hasNext() {
        if (isEmpty()) {
            page = new PageRecords(subscription.poll(), log);
            readAt = wasDrained ? loop.now() : readAt;
            wasDrained = isEmpty();
        }
        return !isEmpty();
    }

    boolean isEmpty() {
        return !page.hasNext();
    }

    boolean isCaughtUp() {
        return subscription.isCaughtUp();
    }

    /** Returns a time after which the remaining records have arrived. */
    long readAt() {
        return readAt;
    }

    long nextSequence() {
        return page.nextSequence();
    }

    /** Returns up to this many records. A failure of the subscription ends the batch, and the next poll reports it. */
    List<LogRecord> take(int countMax) {
        if (countMax == 1) {
            return List.of(page.next());
        }
        List<LogRecord> batch = new ArrayList<>();
        while (batch.size() < countMax && (!isEmpty() || hasMore())) {
            batch.add(page.next());
        }
        return Collections.unmodifiableList(batch);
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

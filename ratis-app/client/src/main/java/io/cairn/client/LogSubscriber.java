package io.cairn.client;

import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.FollowStream;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;

/**
 * A subscriber on its client's {@link FollowStream}. It prefetches the next page while the caller consumes the current
 * page.
 */
final class LogSubscriber implements Follower {
    private final FollowStream.Subscription subscription;
    private final String log;
    private Iterator<StoredRecord> page = Collections.emptyIterator();
    private volatile boolean closed;

    LogSubscriber(FollowStream.Subscription subscription, String log) {
        this.subscription = subscription;
        this.log = log;
    }

    @Override
    public LogRecord next() throws InterruptedException {
        return poll(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    @Override
    public Optional<LogRecord> poll(Duration timeout) throws InterruptedException {
        if (closed || !page.hasNext()) {
            page = subscription.take(timeout).iterator();
        }
        return page.hasNext() ? Optional.of(LogRecord.of(page.next(), log)) : Optional.empty();
    }

    @Override
    public boolean isConnected() {
        return subscription.isConnected();
    }

    @Override
    public void close() {
        subscription.close();
        closed = true;
    }
}

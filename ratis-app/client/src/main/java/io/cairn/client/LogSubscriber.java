package io.cairn.client;

import io.cairn.client.internal.FollowStream;
import io.cairn.client.internal.PageRecords;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * A subscriber on its client's {@link FollowStream}. It prefetches the next pages while the caller consumes the
 * current page.
 */
final class LogSubscriber implements Follower {
    private final FollowStream.Subscription subscription;
    private final String log;
    private PageRecords page = PageRecords.NONE;
    private long checked;

    /** The sequence number of the last record that was returned, or 0. */
    private long last;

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
            FollowStream.Page taken = subscription.take(timeout);
            if (taken.records().isEmpty()) {
                return Optional.empty();
            }
            page = new PageRecords(taken.records(), log);
            checked = taken.checked();
        }
        LogRecord record = page.next();
        last = record.sequence();
        return Optional.of(record);
    }

    @Override
    public Checkpoint checkpoint() {
        if (last == 0) {
            throw new IllegalStateException("a subscriber has a checkpoint only after it has returned a record");
        }
        return subscription
                .resumption()
                .filter(request -> !page.hasNext())
                .map(request -> new Checkpoint(request.getAfter(), request.getChecked()))
                .orElse(new Checkpoint(last, checked));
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

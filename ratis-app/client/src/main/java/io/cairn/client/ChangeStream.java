package io.cairn.client;

import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.cairn.client.internal.Errors;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pull-based stream of committed changes to keys, in revision order. {@link Watches#tail} creates a stream. If the
 * connection breaks, the stream resumes on another endpoint without gaps or duplicates.
 *
 * <pre>{@code
 * try (ChangeStream changes = client.watches().tail(KeyRange.prefix("config/"), WatchOptions.DEFAULTS)) {
 *     while (true) {
 *         changes.next().events().forEach(event -> System.out.println(event.kv().key()));
 *     }
 * }
 * }</pre>
 *
 * <p>The stream buffers one {@link WatchEvents} at a time. Later changes stay in the cluster until the application has
 * consumed the buffered events. The stream is thread-safe, but intended for a single reader.
 */
public final class ChangeStream implements AutoCloseable {
    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private final Watch watch;
    private @Nullable WatchEvents buffered;
    private @Nullable CairnException end;
    private boolean closed;

    ChangeStream(Watches watches, KeyRange range, WatchOptions options) {
        this.watch = watches.pulled(range, options, new Buffering());
    }

    ChangeStream open() {
        watch.open();
        return this;
    }

    /**
     * Blocks until the next changes arrive, and returns them.
     *
     * @throws CairnException if the cluster terminated the stream. All later calls throw the exception too. The kind
     *     COMPACTED means that undelivered changes were compacted. To recover, read all keys, and then open a new
     *     stream at the revision of that read plus 1.
     * @throws IllegalStateException if the stream is closed
     */
    public WatchEvents next() throws InterruptedException {
        return poll(FOREVER).orElseThrow();
    }

    /** Like {@link #next}, but returns empty if no change arrives within the timeout. */
    public synchronized Optional<WatchEvents> poll(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
        while (buffered == null) {
            if (closed) {
                throw new IllegalStateException("the stream is closed");
            }
            if (end != null) {
                throw Errors.rethrown(end);
            }
            long left = timeoutNanos - (System.nanoTime() - began);
            if (left <= 0) {
                return Optional.empty();
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        WatchEvents taken = buffered;
        buffered = null;
        watch.requestNext();
        return Optional.of(taken);
    }

    /** Closes the stream and wakes up any blocked reader. */
    @Override
    public synchronized void close() {
        closed = true;
        buffered = null;
        watch.close();
        notifyAll();
    }

    private synchronized void buffer(@Nullable WatchEvents events, @Nullable CairnException why) {
        buffered = events == null ? buffered : events;
        end = why;
        notifyAll();
    }

    private final class Buffering implements WatchListener {
        @Override
        public void events(WatchEvents events) {
            buffer(events, null);
        }

        @Override
        public void ended(CairnException why) {
            buffer(null, why);
        }
    }
}

package io.cairn.client;

import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Errors;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Follows a log by long polls. The next poll is under way while the caller consumes a page. */
final class LogFollower implements Log.Follower {
    /** Keeps a client with very short timeouts from spinning during an outage. */
    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, Runnable::run);

    private final LogCalls calls;
    private final String log;
    private Iterator<StoredRecord> page = Collections.emptyIterator();
    private volatile CompletableFuture<List<StoredRecord>> nextPage;
    private volatile boolean closed;

    /** The cluster ID from the first response; 0 until that response arrives. */
    private final AtomicLong clusterId = new AtomicLong();

    LogFollower(LogCalls calls, String log, long from) {
        this.calls = calls;
        this.log = log;
        this.nextPage = fetch(from);
    }

    @Override
    public LogRecord next() throws InterruptedException {
        return poll(ChronoUnit.FOREVER.getDuration()).orElseThrow();
    }

    @Override
    public Optional<LogRecord> poll(Duration timeout) throws InterruptedException {
        if (closed) {
            throw closed();
        }
        if (!page.hasNext()) {
            try {
                turnTo(nextPage.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS));
            } catch (TimeoutException e) {
                return Optional.empty();
            } catch (CancellationException e) {
                throw closed();
            } catch (ExecutionException e) {
                throw Errors.rethrown(
                        e.getCause() instanceof CairnException failure ? failure : Errors.closed(e.getCause()));
            }
        }
        return Optional.of(LogRecord.of(page.next()));
    }

    private void turnTo(List<StoredRecord> records) {
        page = records.iterator();
        nextPage = fetch(records.get(records.size() - 1).getPosition() + 1);
        if (closed) {
            nextPage.cancel(true);
        }
    }

    /** Completes with at least one record, however long that takes. */
    private CompletableFuture<List<StoredRecord>> fetch(long from) {
        CompletableFuture<List<StoredRecord>> records = new CompletableFuture<>();
        AtomicReference<@Nullable CompletableFuture<?>> running = new AtomicReference<>();
        records.whenComplete((done, failure) -> cancel(running.get()));
        fetch(from, records, running);
        return records;
    }

    private void fetch(
            long from,
            CompletableFuture<List<StoredRecord>> records,
            AtomicReference<@Nullable CompletableFuture<?>> running) {
        CompletableFuture<ReadResponse> poll = calls.poll(log, from);
        running.set(poll);
        if (records.isDone()) {
            cancel(poll);
        }
        poll.whenComplete((response, failure) -> {
            if (failure instanceof CairnException known && known.isTransient()) {
                AFTER_PAUSE.execute(() -> fetch(from, records, running));
            } else if (failure != null) {
                records.completeExceptionally(failure);
            } else if (isFromAnotherCluster(response)) {
                records.completeExceptionally(restored(response.getLog().getNext()));
            } else if (response.getRecordsCount() == 0) {
                fetch(response.getLog().getNext(), records, running);
            } else {
                records.complete(response.getRecordsList());
            }
        });
    }

    private boolean isFromAnotherCluster(ReadResponse response) {
        clusterId.compareAndSet(0, response.getClusterId());
        return clusterId.get() != response.getClusterId();
    }

    /** The failure after a restore of the cluster. Continuing would mix the records of two different histories. */
    private CairnException restored(long next) {
        String message = "the cluster was restored or replaced; the next position of the log " + log + " is " + next;
        return new CairnException(Kind.WRONG_POSITION, Applied.NO, message, null);
    }

    private static void cancel(@Nullable CompletableFuture<?> poll) {
        if (poll != null) {
            poll.cancel(true);
        }
    }

    private static CairnException closed() {
        return new CairnException(Kind.CANCELLED, Applied.NO, "the follower is closed", null);
    }

    @Override
    public void close() {
        closed = true;
        nextPage.cancel(true);
    }
}

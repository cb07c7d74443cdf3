package io.cairn.client;

import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.Deadline;
import io.cairn.common.Preview;
import io.cairn.common.concurrent.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The records of one {@link Log}, or of all {@link Logs} with a prefix, in the order of their commits. Thread-safe;
 * blocks and fails like {@link Kv}.
 */
public abstract sealed class LogSource permits Log, Logs {
    /** Most waits are for one commit, and end before the interval has grown this long. */
    private static final Duration CURSOR_POLL_INTERVAL_MAX = Duration.ofMillis(200);

    final LogCalls calls;
    private final String text;
    private final boolean isPrefix;

    LogSource(LogCalls calls, String text, boolean isPrefix) {
        this.calls = calls;
        this.text = Objects.requireNonNull(text, "name");
        this.isPrefix = isPrefix;
    }

    /**
     * Reads up to the end as of this call, which includes every append acknowledged before it. Further pages are fetched
     * as the stream is consumed, and it fails as a {@link Follower} does if records are removed meanwhile. The stream is
     * not thread-safe.
     */
    public final Stream<LogRecord> read(Start start) {
        return read(start, Long.MAX_VALUE);
    }

    /** Like {@link #read(Start)}, but fetches at most this many records. */
    public final Stream<LogRecord> read(Start start, long limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative: " + limit);
        }
        return LogPages.of(this, start, limit);
    }

    /**
     * Returns a follower that gets the existing records and then each new one, which the cluster pushes. This blocks only
     * for {@link Start#last}, so that no later append is missed.
     */
    public final Follower follow(Start start) {
        return calls.follow(this, start.isRelativeToEnd() ? resolve(start) : start);
    }

    /**
     * Becomes the only consumer of a named cursor, and follows from where it is. A new cursor is before the oldest
     * record. A previous consumer is fenced: none of its commits succeeds from now on.
     *
     * @param name follows the rules for the name of a log; the user must be allowed to write the key with this name
     * @throws CairnException TRIMMED or DELETED if records that the cursor has not passed were removed; see
     *     {@link #resetCursor}
     */
    public final Cursor cursor(String name) {
        CursorResponse acquired =
                calls.acquire(AcquireCursorRequest.newBuilder().setCursor(cursorName(name)));
        return new Cursor(calls, cursorName(name), acquired, calls.follow(this, name, acquired));
    }

    /**
     * Starts a thread that passes each record to the handler, and commits the operations that it returns together with the named cursor.
     * See {@link CursorConsumer} for retries, dead letters and takeover.
     *
     * <pre>{@code
     * client.logs("order/").consume("billing", order -> List.of(Op.append("invoices", invoiceFor(order))));
     * }</pre>
     */
    @Preview
    public final CursorConsumer consume(String cursor, CursorConsumer.RecordHandler handler) {
        return consume(cursor, ConsumerOptions.DEFAULTS, handler);
    }

    /**
     * Like {@link #consume(String, CursorConsumer.RecordHandler)}, with options.
     *
     * @throws IllegalArgumentException if the dead-letter log is one of the logs that are consumed
     */
    @Preview
    public final CursorConsumer consume(String cursor, ConsumerOptions options, CursorConsumer.RecordHandler handler) {
        return calls.start(new CursorConsumer(
                this,
                cursor,
                options,
                false,
                records -> Objects.requireNonNull(
                        handler.handle(records.get(0)), "the handler returned null instead of List.of()")));
    }

    /** Like {@link #consume(String, ConsumerOptions, CursorConsumer.RecordHandler)}, but with one commit for many records, which is much faster. */
    @Preview
    public final CursorConsumer consumeBatches(
            String cursor, ConsumerOptions options, CursorConsumer.BatchHandler handler) {
        return calls.start(new CursorConsumer(this, cursor, options, true, handler));
    }

    /**
     * Waits until the named cursor has committed all of its records up to a sequence number, so that what its consumer wrote for them can
     * be read. The write that has this number may have appended to other logs, too.
     *
     * @param sequence a {@link Sequenced#sequence} or a {@link LogRecord#sequence}
     * @return false if that has not happened within the timeout
     * @throws IllegalArgumentException if the sequence number is {@link Sequenced#UNKNOWN}
     */
    @Preview
    public final boolean awaitCursor(String cursor, long sequence, Duration timeout) throws InterruptedException {
        if (sequence < 0) {
            throw new IllegalArgumentException(
                    "the write has no sequence number; upgrade all members, then run `cairn upgrade finalize`");
        }
        Deadline deadline = Deadline.after(timeout);
        Backoff backoff = new Backoff(CURSOR_POLL_INTERVAL_MAX);
        while (!hasPassed(cursor, sequence)) {
            if (deadline.left().isZero()) {
                return false;
            }
            TimeUnit.NANOSECONDS.sleep(
                    Math.min(backoff.next().toNanos(), deadline.left().toNanos()));
        }
        return true;
    }

    private boolean hasPassed(String cursor, long sequence) {
        Optional<Cursor.Info> info = cursorInfo(cursor);
        if (info.isEmpty()
                || info.get().after() >= sequence
                || info.get().error().isPresent()) {
            return sequence == 0 || info.isPresent() && info.get().after() >= sequence;
        }
        try {
            return read(Start.after(info.get().after()), 1).noneMatch(record -> record.sequence() <= sequence);
        } catch (CairnException e) {
            if (e.kind() != CairnException.Kind.TRIMMED && e.kind() != CairnException.Kind.DELETED) {
                throw e;
            }
            // The cursor has moved on since it was listed, and the records behind it are gone.
            return false;
        }
    }

    final Optional<Cursor.Info> cursorInfo(String name) {
        return cursors().stream()
                .filter(cursor ->
                        cursor.name().equals(name) && cursor.logs().equals(text) && cursor.isPrefix() == isPrefix)
                .findFirst();
    }

    final boolean includes(String log) {
        return isPrefix ? log.startsWith(text) : log.equals(text);
    }

    /**
     * Creates a cursor or puts it elsewhere, and fences its consumer. Records that are gone by now are passed over.
     *
     * @throws IllegalArgumentException if the start is a time in the future, since a cursor is always between two records
     */
    public final void resetCursor(String name, Start start) {
        if (start.isAfter(Instant.now())) {
            throw new IllegalArgumentException("a cursor cannot be put at a time in the future");
        }
        long after = resolve(start.skippingRemoved()).request().getAfter();
        calls.acquire(
                AcquireCursorRequest.newBuilder().setCursor(cursorName(name)).setResetAfter(after));
    }

    /** Deletes a cursor, and fences its consumer. Returns whether it existed. */
    public final boolean deleteCursor(String name) {
        return calls.deleteCursor(cursorName(name));
    }

    /** The cursors that may get some of these records, and all of whose logs this user may read. */
    public final List<Cursor.Info> cursors() {
        ListCursorsRequest.Builder request = ListCursorsRequest.newBuilder();
        return calls.cursors(isPrefix ? request.setPrefix(text) : request.setLog(text));
    }

    /** Returns the same place in a form that does not depend on when it is used. */
    private Start resolve(Start start) {
        ReadResponse page = calls.read(request(start).setLimit(1));
        return Start.resume(
                page.getRecordsCount() == 0
                        ? page.getAfter()
                        : page.getRecords(0).getSequence() - 1,
                page.getChecked());
    }

    final ReadRequest.Builder request(Start start) {
        return isPrefix ? start.request().setPrefix(text) : start.request().setLog(text);
    }

    /** The name of the log, or the prefix. */
    final String text() {
        return text;
    }

    private CursorName cursorName(String name) {
        CursorName.Builder cursor = CursorName.newBuilder().setName(name);
        return (isPrefix ? cursor.setPrefix(text) : cursor.setLog(text)).build();
    }
}

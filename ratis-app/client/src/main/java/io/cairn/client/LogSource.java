package io.cairn.client;

import io.cairn.api.channel.StalenessHeader;
import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import io.cairn.client.internal.engine.Engine;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import io.cairn.common.concurrent.BeforeCalls;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A source of records in commit order, which is one {@link Log}, all {@link Logs} with a prefix, or the {@link TaggedLogs} of either. Methods block
 * and report failures as described in {@link Kv}. Thread-safe.
 *
 * <p>Use {@link #read(Start)} for the existing records, {@link #follow} to receive new records as well, and
 * {@link #cursor} or {@link #consume(String, CursorConsumer.RecordHandler)} to store the reader's position in the
 * cluster.
 */
public abstract sealed class LogSource permits Log, Logs, TaggedLogs {

    final LogCalls calls;
    final PageCalls pages;
    private final String text;
    private final boolean isPrefix;
    private final String tag;

    LogSource(LogCalls calls, String text, boolean isPrefix, String tag) {
        this(calls, calls.linearizable(), text, isPrefix, tag);
    }

    LogSource(LogCalls calls, PageCalls pages, String text, boolean isPrefix, String tag) {
        this.pages = pages;
        this.tag = tag;
        this.calls = calls;
        this.text = Objects.requireNonNull(text, "name");
        this.isPrefix = isPrefix;
    }

    /**
     * Reads the records from {@code start} to the current end, which includes every append that was acknowledged before
     * this call. After its first page, the stream reads ahead as a {@link Follower} does, and counts as a subscriber until it ends, is closed, or is no longer reachable. It fails like one if records are removed in the meantime, and also if no peer serves it for the request timeout. The stream is not thread-safe.
     */
    public final Stream<LogRecord> read(Start start) {
        return read(start, Long.MAX_VALUE);
    }

    /**
     * Like {@link #read(Start)}, but fetches at most {@code limit} records.
     *
     * @throws IllegalArgumentException if the limit is negative
     */
    public final Stream<LogRecord> read(Start start, long limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative: " + limit);
        }
        calls.consumers().beforeRead(this::includes);
        return LogPages.of(this, start, limit);
    }

    /**
     * Returns the records of this source that have a tag. Reading them costs time in proportion to their number.
     *
     * @throws IllegalArgumentException if the tag is invalid; see {@link io.cairn.common.NewRecord#tags}
     * @throws IllegalStateException if this source already has a tag
     */
    public final TaggedLogs tagged(String selected) {
        if (!tag.isEmpty()) {
            throw new IllegalStateException("a source can have only one tag; filter its records for a second");
        }
        return new TaggedLogs(this, selected);
    }

    /**
     * Reads the records from the newest to the oldest that remains. The stream fetches further pages as it is consumed, and is
     * not thread-safe.
     */
    @Preview
    public final Stream<LogRecord> readBackwards() {
        calls.consumers().beforeRead(this::includes);
        return BackwardPages.of(this, 0);
    }

    /** Like {@link #readBackwards()}, but begins with the last record whose {@link LogRecord#sequence} is at most the given one. */
    @Preview
    public final Stream<LogRecord> readBackwards(long sequence) {
        calls.consumers().beforeRead(this::includes);
        return sequence <= 0 ? Stream.empty() : BackwardPages.of(this, sequence);
    }

    /** Returns the newest record, or empty if there is none. It takes one call. */
    @Preview
    public final Optional<LogRecord> last() {
        return Calls.await(lastAsync());
    }

    /** Like {@link #last}, but returns a future as described in {@link Kv.Async}. */
    @Preview
    public final CompletableFuture<Optional<LogRecord>> lastAsync() {
        calls.consumers().beforeRead(this::includes);
        return BackwardPages.last(this);
    }

    /**
     * Returns a subscriber that receives the existing records from {@code start} on, and then each new record as the
     * cluster pushes it. This method blocks only for {@link Start#last} and {@link Start#END}, where it looks up the
     * current end so that no later append is missed.
     */
    public final Follower follow(Start start) {
        calls.consumers().beforeRead(this::includes);
        return calls.follow(this, start.isRelativeToEnd() ? resolve(start) : start);
    }

    /**
     * Acquires a named cursor exclusively, and subscribes from its stored position. If the cursor does not exist, it is
     * created before the oldest record. Whoever acquired it with this method before is fenced, which means that all of
     * their later commits fail.
     *
     * @param name the cursor's name, which follows the rules for log names. The user needs write permission on the key
     *     with this name.
     * @throws CairnException with TRIMMED or DELETED if records were removed before the cursor's consumer committed
     *     them. Use {@link #skipRemoved} to recover. The kind is REJECTED while a {@link CursorConsumer} holds the cursor.
     */
    public final Cursor cursor(String name) {
        CursorResponse acquired =
                calls.acquire(AcquireCursorRequest.newBuilder().setCursor(cursorName(name)));
        return new Cursor(calls, cursorName(name), acquired, calls.follow(this, cursorName(name), acquired));
    }

    /**
     * Starts a consumer that passes each record to the handler, and commits the operations that the handler
     * returns together with the named cursor. See {@link CursorConsumer} for retries, dead letters and scaling out.
     *
     * <pre>{@code
     * client.logs("order/").consume("billing", order -> List.of(Op.append("invoices", invoiceFor(order))));
     * }</pre>
     */
    public final CursorConsumer consume(String cursor, CursorConsumer.RecordHandler handler) {
        return consume(cursor, ConsumerOptions.DEFAULTS, handler);
    }

    /**
     * Like {@link #consume(String, CursorConsumer.RecordHandler)}, with options.
     *
     * @throws IllegalArgumentException if the dead-letter log is one of the logs that are consumed, unless the number
     *     of attempts was set to {@link Integer#MAX_VALUE}, or if a single log is given several shards or a concurrency above 1
     */
    public final CursorConsumer consume(String cursor, ConsumerOptions options, CursorConsumer.RecordHandler handler) {
        return start(cursor, options, false, (records, _) -> handler.handle(records.getFirst()));
    }

    /**
     * Like {@link #consume(String, ConsumerOptions, CursorConsumer.RecordHandler)}, but passes the decoded value and its {@link Delivery} to the handler. A malformed value becomes a {@link DeadLetter}; see {@link NonRetryableException#decode}.
     *
     * <pre>{@code
     * client.logs("order/").consume("billing", options, RecordCodec.of(Order.class), (order, delivery) -> bill(order));
     * }</pre>
     */
    public final <V> CursorConsumer consume(
            String cursor, ConsumerOptions options, Codec<V> codec, CursorConsumer.ValueHandler<? super V> handler) {
        return start(
                cursor,
                options,
                false,
                (records, call) -> handler.handle(
                        NonRetryableException.decode(records.getFirst(), codec),
                        new Delivery(records.getFirst(), call.attempt(), call.rejection())));
    }

    private CursorConsumer start(String cursor, ConsumerOptions options, boolean batches, Consumers.Handler handler) {
        requireOtherDeadLetterLog(cursor, options);
        if (!isPrefix && (options.shards() > 1 || options.concurrency() > 1)) {
            throw new IllegalArgumentException(
                    "the consumer " + cursor
                            + " cannot have shards or concurrent calls, because the records of one log stay in order; consume a prefix");
        }
        return calls.consumers().start(Engine::consume, options.settings(this, cursor, batches), handler);
    }

    private void requireOtherDeadLetterLog(String cursor, ConsumerOptions options) {
        if (includes(options.deadLetterLogOf(cursor)) && !options.hasExplicitlyUnlimitedAttempts()) {
            throw new IllegalArgumentException("the consumer " + cursor + " would consume its own dead-letter log "
                    + options.deadLetterLogOf(cursor));
        }
    }

    /**
     * Starts a worker of a work queue, in which each record is a {@link Job} for one of any number of workers. Jobs begin in
     * commit order, but none waits for a slow or failing job while a worker is free. The operations that the handler returns
     * commit exactly once, together with the completion of the job. Needs cluster version 9.
     *
     * <pre>{@code
     * client.log("mails").work("senders", ConsumerOptions.DEFAULTS.concurrency(8), job -> List.of(Op.append("sent", send(job))));
     * }</pre>
     *
     * <p>Retries, dead letters and closing follow the rules of a {@link CursorConsumer}. Among the options, the concurrency
     * is the number of jobs that run at a time, each on a thread. A job is interrupted at the handler timeout, and returns
     * after the takeover timeout if its worker has died. Both count as failed attempts. A job that was lost runs alone from
     * its third attempt on, so that only the one that kills its worker becomes a dead letter. Shards and the batch size do not apply.
     *
     * @param queue the name of the queue's cursor, which is created if it does not exist
     * @throws IllegalArgumentException if the dead-letter log is one of these logs, as for a consumer
     */
    public final CursorConsumer work(String queue, ConsumerOptions options, Job.Handler handler) {
        requireOtherDeadLetterLog(queue, options);
        return calls.consumers()
                .start(
                        Engine::work,
                        options.settings(this, queue, false),
                        (records, call) -> handler.handle(new Job(records.getFirst(), call)));
    }

    /**
     * Lists the appends to these logs that wait for their time, by log and then by ID. The stream fetches pages as it is
     * consumed, and is not thread-safe. See {@link Append#delay}.
     */
    public final Stream<DelayedAppend> delayed() {
        return DelayedAppend.of(this);
    }

    /**
     * Like {@link #consume(String, ConsumerOptions, CursorConsumer.RecordHandler)}, but passes records to the handler
     * in batches. Operations other than appends then need one commit per batch instead of one per record.
     */
    public final CursorConsumer consumeBatches(
            String cursor, ConsumerOptions options, CursorConsumer.BatchHandler handler) {
        return start(cursor, options, true, (records, _) -> handler.handle(records));
    }

    /**
     * Waits until the named cursor has committed all of its records up to a sequence number. Afterwards, the caller can
     * read what the cursor's consumer wrote for those records. The sequence number may come from a write that also
     * appended to other logs. On a {@link Log}, the cursor may also be one on a prefix of the log's name.
     *
     * @param sequence a {@link Sequenced#sequence} or a {@link LogRecord#sequence}
     * @return true if the cursor has committed the records, or false if the timeout expired first
     * @throws CairnException with FAILED_PRECONDITION if a record of that write became a {@link DeadLetter}. If
     *     {@link CairnException#applied} is UNKNOWN, the cluster cannot tell whether the dead letter is from this write. That happens
     *     after 16 later writes in the shard have had dead letters too, if the client has combined appends of several
     *     records, and for writes from before cluster version 10.
     * @throws IllegalArgumentException if the sequence number is {@link Sequenced#UNKNOWN}
     */
    public final boolean awaitCursor(String cursor, long sequence, Duration timeout) throws InterruptedException {
        if (sequence < 0) {
            throw new IllegalArgumentException(
                    "the write has no sequence number; upgrade all members, then run `cairn upgrade finalize`");
        }
        return new CursorWait(this, cursor, sequence).await(timeout);
    }

    /**
     * Returns a view whose reads and subscribers get the data of the peer that they reach, which may be a learner. They see
     * every record that was acknowledged more than {@code maxStaleness} earlier.
     *
     * @param maxStaleness the bound, which is rounded down to milliseconds and to two significant digits
     * @throws IllegalArgumentException if the bound is negative
     */
    @Preview
    public final SerializableLogs serializable(Duration maxStaleness) {
        return new SerializableLogs(this, maxStaleness);
    }

    /** Like {@link #serializable(Duration)} without a bound, so it also works while the peer has no leader. */
    @Preview
    public final SerializableLogs serializable() {
        return serializable(StalenessHeader.ANY);
    }

    final ReadResponse page(ReadRequest.Builder request) {
        return Calls.await(pages.pages().apply(request.build()));
    }

    final boolean isPrefix() {
        return isPrefix;
    }

    private boolean includes(String log) {
        return isPrefix ? log.startsWith(text) : log.equals(text);
    }

    /**
     * Creates a cursor at the given start, or moves an existing cursor with all its shards there, and fences the
     * cursor's consumer. With
     * {@link Start#time}, {@link Start#position} or
     * {@link Start#after}, the call fails in the same cases as a read. To continue in place after records were
     * removed, use {@link #skipRemoved}.
     *
     * <p>The shards of a cursor have different positions, so {@link Start#skippingRemovedAfter} never moves a shard
     * back. To process records again, use any other start.
     *
     * @throws CairnException with REJECTED for {@link Start#skippingRemovedAfter} if a shard is ahead of that start, and
     *     no shard has missed records
     * @throws IllegalArgumentException if the start is a time in the future, because a cursor always points between two
     *     records
     */
    public final void resetCursor(String name, Start start) {
        if (start.isAfter(Instant.now())) {
            throw new IllegalArgumentException("a cursor cannot be reset to a time in the future");
        }
        new StoredCursor(this, name).reset(start);
    }

    /**
     * Lets a cursor continue after records were trimmed or deleted before it had passed them. Each shard keeps its
     * position, so no other record is repeated or skipped. Needs cluster version 9.
     *
     * @throws CairnException with NOT_FOUND if the cursor does not exist
     */
    @Preview
    public final void skipRemoved(String cursor) {
        new StoredCursor(this, cursor).skipRemoved(0);
    }

    /**
     * Makes {@link Log.Retention#waitingForCursors()} and {@link Log#delete()} take a cursor into account, although its
     * consumer may only read the logs. The cursor keeps its position and its consumer. Needs cluster version 9.
     *
     * @throws CairnException with NOT_FOUND if the cursor does not exist, or with REJECTED unless the user may write all
     *     logs of this source
     */
    @Preview
    public final void protectCursor(String cursor) {
        new StoredCursor(this, cursor).protect();
    }

    /**
     * Prepares a new cursor or queue for a user who may only read these logs. Without that, creating it fails with REJECTED if their
     * retention {@linkplain Log.Retention#waitingForCursors() waits for cursors}. If the caller may write the logs, retention waits for
     * the cursor from now on. Otherwise the caller accepts that it does not. Does nothing if the cursor exists. Needs cluster version 10.
     */
    @Preview
    public final void reserveCursor(String cursor) {
        new StoredCursor(this, cursor).reserve();
    }

    /**
     * Reads the records that a cursor has not passed, like {@link #read(Start)}. The cursor and its consumer are not
     * affected.
     *
     * @throws CairnException with NOT_FOUND if the cursor does not exist, or with TRIMMED if it has missed records
     */
    @Preview
    public final Stream<LogRecord> peek(String cursor) {
        return new StoredCursor(this, cursor).pending();
    }

    final long sequenceBefore(Start start) {
        return resolve(start).request().getAfter();
    }

    /** Deletes a cursor, and fences its consumer. Returns whether the cursor existed. */
    public final boolean deleteCursor(String name) {
        return calls.deleteCursor(cursorName(name));
    }

    /**
     * Lists the cursors that may receive records from this source. The list includes a cursor only if the user may read
     * all of that cursor's logs.
     */
    public final List<Cursor.Info> cursors() {
        return Calls.await(cursorsAsync());
    }

    final CompletableFuture<List<Cursor.Info>> cursorsAsync() {
        ListCursorsRequest.Builder request = ListCursorsRequest.newBuilder();
        return calls.cursors(isPrefix ? request.setPrefix(text) : request.setLog(text));
    }

    /** Converts a start to an absolute form, which does not depend on when it is used. */
    private Start resolve(Start start) {
        BeforeCalls.run();
        ReadResponse page = page(request(start).setLimit(1));
        return Start.resume(Wire.beforeFirst(page), page.getChecked());
    }

    final ReadRequest.Builder request(Start start) {
        ReadRequest.Builder request = start.request().setTag(tag);
        return isPrefix ? request.setPrefix(text) : request.setLog(text);
    }

    /** Returns the tag, or an empty string for all records. */
    final String tag() {
        return tag;
    }

    /** Returns this source with the tag of a stored cursor. */
    final LogSource withTagOf(DescribeCursorResponse cursor) {
        return cursor.getTag().isEmpty() ? this : new TaggedLogs(this, cursor.getTag());
    }

    /** Returns the name of the log, or the prefix. */
    final String text() {
        return text;
    }

    final CursorName cursorName(String name) {
        CursorName.Builder cursor = CursorName.newBuilder().setName(name).setTag(tag);
        return (isPrefix ? cursor.setPrefix(text) : cursor.setLog(text)).build();
    }
}

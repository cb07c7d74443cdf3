package io.cairn.client;

import io.cairn.client.internal.engine.RetryPolicy;
import io.cairn.client.internal.engine.Settings;
import io.cairn.common.Preview;
import io.cairn.common.Shard;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The options of a {@link CursorConsumer}. Instances are immutable. Start with {@link #DEFAULTS}, and call the methods
 * to get modified copies. The methods throw {@link IllegalArgumentException} for a count below 1 or a duration below 1
 * millisecond.
 *
 * <pre>{@code
 * ConsumerOptions options = ConsumerOptions.DEFAULTS.shards(8).maxAttempts(3);
 * }</pre>
 */
public final class ConsumerOptions {
    /**
     * The default options. A new cursor has one shard, and starts at the oldest record. A batch has up to 50 records. A
     * failing record is retried indefinitely, with a backoff of up to 5 seconds. The dead-letter log is
     * {@code dead-letter/CURSOR}, where CURSOR is the cursor's name. The takeover timeout is 10 seconds, and the handler
     * timeout is 5 minutes. Removed records are not skipped.
     */
    public static final ConsumerOptions DEFAULTS = new ConsumerOptions(new Values());

    /** The values, which are modified only before they are passed to the constructor. */
    private static final class Values {
        private int shards = 1;
        private int concurrency = 1;
        private int batchSize = 50;
        private OptionalInt maxAttempts = OptionalInt.empty();
        private boolean skipsRemoved;
        private Duration handlerTimeout = Duration.ofMinutes(5);
        private Duration maxBackoff = Duration.ofSeconds(5);
        private Duration takeoverTimeout = Duration.ofSeconds(10);
        private String deadLetterLog = "";
        private Start start = Start.OLDEST;
    }

    private final Values values;

    private ConsumerOptions(Values values) {
        if (IntStream.of(values.shards, values.concurrency, values.batchSize, values.maxAttempts.orElse(1))
                        .anyMatch(count -> count < 1)
                || values.maxBackoff.toMillis() < 1
                || values.handlerTimeout.toMillis() < 1
                || values.takeoverTimeout.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "a consumer's counts must be at least 1, and its durations at least 1 ms");
        }
        if (values.shards > Shard.COUNT_MAX) {
            throw new IllegalArgumentException("a consumer can have at most " + Shard.COUNT_MAX + " shards");
        }
        this.values = values;
    }

    private ConsumerOptions with(Consumer<Values> change) {
        Values copy = new Values();
        copy.shards = values.shards;
        copy.concurrency = values.concurrency;
        copy.batchSize = values.batchSize;
        copy.maxAttempts = values.maxAttempts;
        copy.maxBackoff = values.maxBackoff;
        copy.takeoverTimeout = values.takeoverTimeout;
        copy.deadLetterLog = values.deadLetterLog;
        copy.start = values.start;
        copy.skipsRemoved = values.skipsRemoved;
        copy.handlerTimeout = values.handlerTimeout;
        change.accept(copy);
        return new ConsumerOptions(copy);
    }

    /**
     * Returns a copy that divides the logs of a prefix into this many shards, at most 64, by the hash of their names.
     * That many instances can then share the work. The shards of an existing cursor are split if the new count is a
     * multiple of theirs. Otherwise the cursor keeps its count.
     */
    public ConsumerOptions shards(int count) {
        return with(copy -> copy.shards = count);
    }

    /**
     * Returns a copy with which an instance calls the handler for up to this many of its shards, or jobs of a queue, at the same time. With
     * the default of 1, the handler need not be thread-safe.
     */
    @Preview
    public ConsumerOptions concurrency(int calls) {
        return with(copy -> copy.concurrency = calls);
    }

    /**
     * Returns a copy with which a new cursor begins at the given start. An existing cursor keeps its position. If records
     * after the start were removed, the consumer stops with INVALID_REQUEST, unless it {@linkplain #skipRemoved skips} them.
     */
    public ConsumerOptions startNewCursorAt(Start start) {
        return with(copy -> copy.start = Objects.requireNonNull(start, "start"));
    }

    /**
     * Returns a copy with the given maximum number of records per batch. The operations for a batch must fit into one
     * transaction. The peers' {@code --max-txn-ops} limits a transaction to 128 operations by default, one of which
     * moves the cursor.
     */
    public ConsumerOptions batchSize(int records) {
        return with(copy -> copy.batchSize = records);
    }

    /**
     * Returns a copy with the given number of attempts before a record becomes a {@link DeadLetter}. By default, and
     * with {@link Integer#MAX_VALUE}, there is no limit. Set one only if later records may be processed without an
     * earlier one, because an outage of a system that the handler calls also uses up attempts.
     */
    public ConsumerOptions maxAttempts(int attempts) {
        return with(copy -> copy.maxAttempts = OptionalInt.of(attempts));
    }

    /**
     * Returns a copy with the given maximum delay between two attempts. The first delay is 1/50 of the maximum, and the
     * delay doubles after each attempt. For example, a maximum of 5 seconds gives 100 ms, 200 ms, 400 ms and so on.
     */
    public ConsumerOptions maxBackoff(Duration pause) {
        return with(copy -> copy.maxBackoff = pause);
    }

    /**
     * Returns a copy with the given dead-letter log, which receives the records that the consumer gives up on. The user
     * needs permission to append to this log. While the log rejects a dead letter, the shard stays before that record.
     */
    public ConsumerOptions deadLetterLog(String log) {
        return with(copy -> copy.deadLetterLog = log);
    }

    /**
     * Returns a copy with the given takeover timeout, which is the TTL of an instance's lease, rounded up to seconds.
     * The shards of an instance that has crashed wait this long for another instance. The lease is renewed in the
     * background, so the handler may take longer.
     */
    public ConsumerOptions takeoverTimeout(Duration timeout) {
        return with(copy -> copy.takeoverTimeout = timeout);
    }

    /**
     * Returns a copy with the given handler timeout. A call of the handler that takes longer is interrupted and reported. If it
     * then throws, the attempt has failed, and this instance doubles the timeout for that record, up to three times. If it
     * still runs three seconds later, the instance offers the shard or job to the others, and its operations are committed only
     * if none has taken it. An interrupt does not end a blocking read from a socket, so give such calls a timeout.
     */
    public ConsumerOptions handlerTimeout(Duration timeout) {
        return with(copy -> copy.handlerTimeout = timeout);
    }

    /**
     * Returns a copy with which the consumer continues after records were trimmed or deleted before it had processed
     * them, as if {@link LogSource#skipRemoved} were called. It logs a warning each time. Needs cluster version 9.
     */
    public ConsumerOptions skipRemoved(boolean skips) {
        return with(copy -> copy.skipsRemoved = skips);
    }

    int shards() {
        return values.shards;
    }

    int concurrency() {
        return values.concurrency;
    }

    boolean hasExplicitlyUnlimitedAttempts() {
        return values.maxAttempts.equals(OptionalInt.of(Integer.MAX_VALUE));
    }

    String deadLetterLogOf(String cursor) {
        return values.deadLetterLog.isEmpty() ? "dead-letter/" + cursor : values.deadLetterLog;
    }

    Settings settings(LogSource source, String cursor, boolean batches) {
        return new Settings(
                source.cursorName(cursor),
                source.request(values.start.skippingRemoved()).build(),
                values.shards,
                values.concurrency,
                batches ? values.batchSize : 1,
                new RetryPolicy(values.maxAttempts.orElse(Integer.MAX_VALUE), values.maxBackoff),
                values.handlerTimeout,
                values.takeoverTimeout.minusNanos(1).toSeconds() + 1,
                deadLetterLogOf(cursor),
                values.skipsRemoved);
    }
}

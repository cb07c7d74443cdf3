package io.cairn.client;

import io.cairn.common.Preview;
import java.time.Duration;

/**
 * The options of a {@link CursorConsumer}. Instances are immutable. Start with {@link #DEFAULTS}, and call the methods
 * to get modified copies. The methods throw {@link IllegalArgumentException} for a count below 1 or a duration below 1
 * millisecond.
 *
 * <pre>{@code
 * ConsumerOptions options = ConsumerOptions.DEFAULTS.maxAttempts(3).deadLetterLog("billing-failures");
 * }</pre>
 */
@Preview
public final class ConsumerOptions {
    /**
     * The default options. A batch has up to 50 records. A record gets ten attempts with a backoff of up to 5 seconds,
     * which takes about 20 seconds in total. The dead-letter log is {@code dead-letter/CURSOR}, where CURSOR is the
     * cursor's name. The takeover timeout is 10 seconds.
     */
    public static final ConsumerOptions DEFAULTS =
            new ConsumerOptions(50, 10, Duration.ofSeconds(5), "", Duration.ofSeconds(10));

    final int batchSize;
    final int maxAttempts;
    final Duration maxBackoff;
    final Duration takeoverTimeout;
    private final String deadLetterLog;

    private ConsumerOptions(
            int batchSize, int maxAttempts, Duration maxBackoff, String deadLetterLog, Duration takeoverTimeout) {
        if (batchSize < 1 || maxAttempts < 1 || maxBackoff.toMillis() < 1 || takeoverTimeout.toMillis() < 1) {
            throw new IllegalArgumentException(
                    "a consumer's batch size and attempts must be at least 1, and its durations at least 1 ms");
        }
        this.batchSize = batchSize;
        this.maxAttempts = maxAttempts;
        this.maxBackoff = maxBackoff;
        this.deadLetterLog = deadLetterLog;
        this.takeoverTimeout = takeoverTimeout;
    }

    /**
     * Returns a copy with the given maximum number of records per batch. The operations for a batch must fit into one
     * transaction. The peers' {@code --max-txn-ops} limits a transaction to 128 operations by default, one of which
     * moves the cursor.
     */
    public ConsumerOptions batchSize(int records) {
        return new ConsumerOptions(records, maxAttempts, maxBackoff, deadLetterLog, takeoverTimeout);
    }

    /**
     * Returns a copy with the given number of attempts before a record becomes a {@link DeadLetter}. With
     * {@link Integer#MAX_VALUE}, the consumer retries a failing record forever and never skips it.
     */
    public ConsumerOptions maxAttempts(int attempts) {
        return new ConsumerOptions(batchSize, attempts, maxBackoff, deadLetterLog, takeoverTimeout);
    }

    /**
     * Returns a copy with the given maximum delay between two attempts. The first delay is 1/50 of the maximum, and the
     * delay doubles after each attempt. For example, a maximum of 5 seconds gives 100 ms, 200 ms, 400 ms and so on.
     */
    public ConsumerOptions maxBackoff(Duration pause) {
        return new ConsumerOptions(batchSize, maxAttempts, pause, deadLetterLog, takeoverTimeout);
    }

    /**
     * Returns a copy with the given dead-letter log, which receives the records that fail in every attempt. The user
     * needs permission to append to this log.
     */
    public ConsumerOptions deadLetterLog(String log) {
        return new ConsumerOptions(batchSize, maxAttempts, maxBackoff, log, takeoverTimeout);
    }

    /**
     * Returns a copy with the given takeover timeout. A standby is a consumer of the same cursor that does not
     * currently own the cursor. It takes over the cursor if records are pending and nothing is committed for this long.
     * The timeout should exceed the time that the handler takes.
     */
    public ConsumerOptions takeoverTimeout(Duration timeout) {
        return new ConsumerOptions(batchSize, maxAttempts, maxBackoff, deadLetterLog, timeout);
    }

    String deadLetterLogOf(String cursor) {
        return deadLetterLog.isEmpty() ? "dead-letter/" + cursor : deadLetterLog;
    }

    /**
     * Returns the delay before the next attempt.
     *
     * @param failures the number of consecutive failed attempts, at least 1
     */
    Duration backoff(int failures) {
        return Duration.ofNanos((long) (maxBackoff.toNanos() * Math.min(1, Math.pow(2, failures - 1) / 50)));
    }
}

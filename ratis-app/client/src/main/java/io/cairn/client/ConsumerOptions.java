package io.cairn.client;

import io.cairn.common.Preview;
import java.time.Duration;

/** How a {@link CursorConsumer} works. Immutable: start with {@link #DEFAULTS}, of which every method returns a changed copy. */
@Preview
public final class ConsumerOptions {
    /**
     * Batches of 50 records, ten attempts with a backoff of up to 5 seconds (about 20 seconds in all), the dead-letter log
     * {@code dead-letter/CURSOR}, and a takeover after 10 seconds.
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
            throw new IllegalArgumentException("the sizes and times of a consumer must be positive");
        }
        this.batchSize = batchSize;
        this.maxAttempts = maxAttempts;
        this.maxBackoff = maxBackoff;
        this.deadLetterLog = deadLetterLog;
        this.takeoverTimeout = takeoverTimeout;
    }

    /** The most records in one batch. The operations for a batch must fit into one transaction, which has at most 128 including the cursor's move. */
    public ConsumerOptions batchSize(int records) {
        return new ConsumerOptions(records, maxAttempts, maxBackoff, deadLetterLog, takeoverTimeout);
    }

    /** How often a record is tried before it becomes a {@link DeadLetter}. With {@link Integer#MAX_VALUE}, the consumer never passes a record that fails. */
    public ConsumerOptions maxAttempts(int attempts) {
        return new ConsumerOptions(batchSize, attempts, maxBackoff, deadLetterLog, takeoverTimeout);
    }

    /** The longest pause between two attempts. The first pause is a fiftieth of it, and each further one is twice as long. */
    public ConsumerOptions maxBackoff(Duration pause) {
        return new ConsumerOptions(batchSize, maxAttempts, pause, deadLetterLog, takeoverTimeout);
    }

    /** The log that receives the records that keep failing. The user needs the permission to append to it. */
    public ConsumerOptions deadLetterLog(String log) {
        return new ConsumerOptions(batchSize, maxAttempts, maxBackoff, log, takeoverTimeout);
    }

    /** How long a standby lets records wait without a commit before it takes the cursor. It should exceed the time that the handler takes. */
    public ConsumerOptions takeoverTimeout(Duration timeout) {
        return new ConsumerOptions(batchSize, maxAttempts, maxBackoff, deadLetterLog, timeout);
    }

    String deadLetterLogOf(String cursor) {
        return deadLetterLog.isEmpty() ? "dead-letter/" + cursor : deadLetterLog;
    }

    /** @param failures how many attempts in a row have failed; at least 1 */
    Duration backoff(int failures) {
        return Duration.ofNanos((long) (maxBackoff.toNanos() * Math.min(1, Math.pow(2, failures - 1) / 50)));
    }
}

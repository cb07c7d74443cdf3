package io.cairn.client;

import io.cairn.api.channel.StalenessHeader;
import io.cairn.common.Preview;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.stream.Stream;

/**
 * Reads records from the data of one peer, without waiting for the leader; see {@link LogSource#serializable(Duration)}. A peer
 * that cannot prove that it is within the bound is treated as unavailable. A subscriber learns of that within three seconds,
 * and then tries the next endpoint. Thread-safe.
 */
@Preview
public final class SerializableLogs {
    private static final MathContext PRECISION = new MathContext(2, RoundingMode.DOWN);

    /** Stays hidden, because the cursors and consumers of a source must not rely on stale reads. */
    private final LogSource source;

    SerializableLogs(LogSource logs, Duration maxStaleness) {
        source = new TaggedLogs(logs, logs.calls.bounded(rounded(maxStaleness)));
    }

    /** The client keeps a stream for each distinct bound. Rounding limits them to a thousand, even if a caller computes its bounds. */
    static Duration rounded(Duration bound) {
        if (bound.isNegative()) {
            throw new IllegalArgumentException("the staleness bound is negative: " + bound);
        }
        return bound.compareTo(StalenessHeader.ANY) >= 0
                ? StalenessHeader.ANY
                : Duration.ofMillis(
                        BigDecimal.valueOf(bound.toMillis()).round(PRECISION).longValue());
    }

    /** See {@link LogSource#read(Start)}. */
    public Stream<LogRecord> read(Start start) {
        return source.read(start);
    }

    /** See {@link LogSource#read(Start, long)}. */
    public Stream<LogRecord> read(Start start, long limit) {
        return source.read(start, limit);
    }

    /** See {@link LogSource#readBackwards()}. */
    public Stream<LogRecord> readBackwards() {
        return source.readBackwards();
    }

    /** See {@link LogSource#follow}. */
    public Follower follow(Start start) {
        return source.follow(start);
    }
}

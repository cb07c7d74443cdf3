package io.cairn.client;

import io.cairn.common.Preview;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads records from the data of one peer, without waiting for the leader; see {@link LogSource#serializable(Duration)}. A peer
 * that cannot prove that it is within the bound is treated as unavailable. A subscriber learns of that within three seconds,
 * and then tries the next endpoint. Thread-safe.
 */
@Preview
public final class SerializableLogs {
    /** The longest bound that a peer accepts, which it takes as no bound. */
    static final Duration ANY_STALENESS = Duration.ofMillis(999_999_999_999L);

    /** Stays hidden, because the cursors and consumers of a source must not rely on stale reads. */
    private final LogSource source;

    SerializableLogs(LogSource logs, Duration maxStaleness) {
        source = new TaggedLogs(logs, logs.calls.bounded(Collections.min(List.of(maxStaleness, ANY_STALENESS))));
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

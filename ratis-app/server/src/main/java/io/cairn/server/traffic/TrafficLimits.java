package io.cairn.server.traffic;

import com.google.protobuf.ByteString;
import java.time.Duration;

/** Limits on the cost of traffic monitoring. */
public final class TrafficLimits {
    /**
     * The maximum number of a key's changes in one response. Each change requires a read of its value from the store.
     */
    public static final int HISTORY_MAX = 1000;

    /** Revisions whose authors are remembered; 24 bytes each. */
    static final int AUTHORS = 100_000;

    /** The maximum number of concurrent recordings of one kind. Each recording adds work to every request. */
    static final int RECORDINGS_MAX = 8;

    /**
     * The time without a poll after which a recording is dropped. This is long enough for a reader that waits for
     * another peer between polls.
     */
    static final Duration ABANDONED_AFTER = Duration.ofSeconds(30);

    /** Maximum table rows or logged requests per poll, which keeps a response below gRPC's default 4 MiB. */
    static final int ROWS_MAX = 4096;

    /**
     * The length at which a recorded name is truncated. Keys can be megabytes long, and a prefix of this length is
     * enough to tell them apart.
     */
    static final int NAME_BYTES_MAX = 256;

    private TrafficLimits() {}

    /** Returns a truncated copy of the name. A substring would keep all of a long name in memory. */
    static ByteString shortened(ByteString name) {
        return ByteString.copyFrom(name.asReadOnlyByteBuffer(), Math.min(name.size(), NAME_BYTES_MAX));
    }

    static String shortened(String name) {
        return name.substring(0, Math.min(name.length(), NAME_BYTES_MAX));
    }
}

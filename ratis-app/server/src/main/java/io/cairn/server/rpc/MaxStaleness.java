package io.cairn.server.rpc;

import io.grpc.Context;
import io.grpc.Metadata;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The staleness bound of a serializable read. etcd's requests have no field for it, so clients send it as call
 * metadata.
 */
public final class MaxStaleness {
    public static final String NAME = "cairn-max-staleness-ms";

    private static final Metadata.Key<String> HEADER = Metadata.Key.of(NAME, Metadata.ASCII_STRING_MARSHALLER);

    private static final Context.Key<Duration> OF_CALL = Context.key(NAME);

    private static final int DIGITS_MAX = 12;

    /** A bound of this length, which is 31 years, admits even a peer that has never heard from a leader. */
    public static final Duration ANY = Duration.ofMillis(999_999_999_999L);

    private MaxStaleness() {}

    public static boolean isPresent(Metadata headers) {
        return headers.containsKey(HEADER);
    }

    /** Returns the requested bound, or null if it is not a number of milliseconds. */
    public static @Nullable Duration read(Metadata headers) {
        String text = headers.get(HEADER);
        boolean number = text != null
                && !text.isEmpty()
                && text.length() <= DIGITS_MAX
                && text.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Duration.ofMillis(Long.parseLong(text)) : null;
    }

    /** Returns a context that exposes the bound to the service. */
    public static Context context(Duration atMost) {
        return Context.current().withValue(OF_CALL, atMost);
    }

    /** Returns the bound of the current call, or null if unbounded. */
    public static @Nullable Duration ofCall() {
        return OF_CALL.get();
    }
}

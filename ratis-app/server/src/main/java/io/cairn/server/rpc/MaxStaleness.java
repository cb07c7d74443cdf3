package io.cairn.server.rpc;

import io.cairn.api.channel.StalenessHeader;
import io.grpc.Context;
import io.grpc.Metadata;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reads the {@link StalenessHeader} of a call, and passes its bound to the service. */
public final class MaxStaleness {
    private static final Context.Key<Duration> OF_CALL = Context.key("max-staleness");

    private static final int DIGITS_MAX = 12;

    private MaxStaleness() {}

    public static boolean isPresent(Metadata headers) {
        return headers.containsKey(StalenessHeader.KEY);
    }

    /** Returns the requested bound, or null if it is not a number of milliseconds. */
    public static @Nullable Duration read(Metadata headers) {
        String text = headers.get(StalenessHeader.KEY);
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

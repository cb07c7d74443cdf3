package io.cairn.client;

import io.cairn.api.log.ListResponse;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All logs whose names begin with a prefix, including those that do not exist yet. Reading their records requires
 * permission to read the whole prefix.
 *
 * <pre>{@code
 * try (Follower orders = client.logs("order/").follow(Start.OLDEST)) {
 *     LogRecord event = orders.next();
 * }
 * }</pre>
 */
public final class Logs extends LogSource {
    Logs(String prefix, LogCalls calls) {
        super(calls, prefix, true);
    }

    /**
     * The logs that this user may read, by name. Pages of 1,000 are fetched as the stream is consumed, and each is
     * linearizable by itself. The stream is not thread-safe.
     */
    public Stream<Log.Info> list() {
        return listAfter("");
    }

    /** Like {@link #list}, for the logs whose names come after this one. */
    public Stream<Log.Info> listAfter(String name) {
        return Stream.iterate(calls.list(text(), name), Objects::nonNull, this::next)
                .flatMap(page -> page.getLogsList().stream())
                .map(Log.Info::of);
    }

    private @Nullable ListResponse next(ListResponse page) {
        return page.getMore()
                ? calls.list(text(), page.getLogs(page.getLogsCount() - 1).getName())
                : null;
    }
}

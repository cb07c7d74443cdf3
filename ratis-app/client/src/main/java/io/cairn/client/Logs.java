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
     * Lists the logs with this prefix that the user may read, ordered by name. The stream fetches pages of 1,000 logs
     * as it is consumed. Each page is a separate linearizable read. The stream is not thread-safe.
     */
    public Stream<Log.Info> list() {
        return listAfter("");
    }

    /** Like {@link #list}, but lists only the logs whose names sort after {@code name}. */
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

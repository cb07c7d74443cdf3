package io.cairn.server.logs;

import io.cairn.api.channel.StalenessHeader;
import io.cairn.api.log.ReadRequest;
import io.cairn.server.rpc.MaxStaleness;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Provides the views for one call's reads of records.
 *
 * @param staleness the call's bound; null if its reads are linearizable
 */
record LogViews(ServiceContext context, @Nullable Duration staleness) {
    static LogViews ofCall(ServiceContext context) {
        return new LogViews(context, MaxStaleness.ofCall());
    }

    /**
     * The reader may come from a peer that is ahead of this one. A stale view would tell it that its records do not exist,
     * so a start beyond the end needs a view that is up to date.
     */
    CompletableFuture<View> forRead(ReadRequest request) {
        Reads reads = context.reads();
        if (staleness == null) {
            return reads.linearizable();
        }
        return context.replies()
                .query(within(staleness), view -> isBeyondEnd(request, view))
                .thenCompose(beyond -> within(beyond ? Duration.ZERO : StalenessHeader.ANY));
    }

    /** Also tells the leader which appends this peer wants to learn of at once. */
    CompletableFuture<View> forHeartbeat(List<String> prefixes) {
        CompletableFuture<View> current = context.reads().heartbeat(prefixes);
        if (staleness == null) {
            return current;
        }
        current.thenAccept(View::close);
        return within(staleness);
    }

    private CompletableFuture<View> within(Duration bound) {
        return bound.equals(StalenessHeader.ANY)
                ? CompletableFuture.completedFuture(context.reads().local())
                : context.reads().fresh(bound);
    }

    private static boolean isBeyondEnd(ReadRequest request, View view) {
        long end = view.logs().reader(LogRequests.selector(request), "").end();
        return Math.max(request.getAfter(), request.getBackwardsFrom()) > end
                || (request.hasLog()
                        && request.getFrom()
                                > view.logs().info(request.getLog()).next());
    }
}

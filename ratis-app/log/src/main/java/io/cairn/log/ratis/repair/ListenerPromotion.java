package io.cairn.log.ratis.repair;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftServer.Division;
import org.jspecify.annotations.Nullable;

/**
 * Avoids a deadlock when a listener is promoted to voter. Ratis 3.3.0 waits for the listener's election thread while
 * holding a lock that the thread may need, so a new member occasionally stops responding. Listeners never campaign, so
 * the thread is stopped before Ratis sees the new configuration. Thread-safe.
 */
public final class ListenerPromotion {
    /** The thread may be waiting for an append to finish; the leader retries rejected requests. */
    private static final long ENDS_TIMEOUT_SECONDS = 2;

    private final Supplier<@Nullable Division> division;

    public ListenerPromotion(Supplier<@Nullable Division> division) {
        this.division = division;
    }

    /** Whether Ratis may handle the request now. Blocks while the election thread stops. */
    boolean isReadyFor(AppendEntriesRequestProto request) {
        Division current = division.get();
        if (current == null
                || current.getInfo().getCurrentRole() != RaftPeerRole.LISTENER
                || request.getEntriesList().stream().noneMatch(LogEntryProto::hasConfigurationEntry)) {
            return true;
        }
        try {
            Object role = RatisInternals.call(current, "getRole");
            Optional<?> thread = (Optional<?>) RatisInternals.call(role, "getFollowerState");
            // Recheck the role: if this peer has become a voter meanwhile, it needs its new thread.
            if (thread.isPresent() && current.getInfo().getCurrentRole() == RaftPeerRole.LISTENER) {
                ((CompletableFuture<?>) RatisInternals.call(thread.get(), "stopRunning"))
                        .get(ENDS_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            }
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("the election thread of a listener failed", e.getCause());
        }
    }
}

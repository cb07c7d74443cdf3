package io.cairn.log.ratis.repair;

import java.time.Duration;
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
record ListenerPromotion(Supplier<@Nullable Division> division) {
    /** The thread may be waiting for an append to finish; the leader retries rejected requests. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);

    /** Whether Ratis may handle the request now. Blocks while the election thread stops. */
    boolean isReadyFor(AppendEntriesRequestProto request) {
        Division current = division.get();
        if (current == null
                || current.getInfo().getCurrentRole() != RaftPeerRole.LISTENER
                || request.getEntriesList().stream().noneMatch(LogEntryProto::hasConfigurationEntry)) {
            return true;
        }
        Thread thread = RatisInternals.get().followerThread(current).orElse(null);
        // Recheck the role: if this peer has become a voter meanwhile, it needs its new thread.
        if (thread == null || current.getInfo().getCurrentRole() != RaftPeerRole.LISTENER) {
            return true;
        }
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return !thread.isAlive();
    }
}

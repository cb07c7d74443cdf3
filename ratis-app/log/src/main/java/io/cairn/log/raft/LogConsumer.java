package io.cairn.log.raft;

import io.cairn.statemachine.Position;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives committed entries. Unless noted otherwise, methods are called on the apply thread in log order. An exception
 * from an apply method stops the process.
 */
public interface LogConsumer extends EntryConsumer {
    /** The last entry received, {@link Position#START} before the first. Any thread; lock-free. */
    Position delivered();

    /** The purge limit last reported to the log; never decreases. Thread-safe and lock-free. */
    Position reported();

    /** Reports the new purge limit to the log: the last entry of a finished snapshot. */
    Position report();

    /** The log is about to skip entries; drop any delivered before {@link #reinitialize}. Must not block. */
    void pause();

    /** Resumes from the snapshot fetched by {@link #install}. */
    void reinitialize() throws IOException;

    /**
     * Fetches a snapshot because the leader has purged entries that this peer needs. Called under Ratis' locks.
     *
     * @param first the oldest entry that the leader still has
     * @return the position of the verified snapshot, or null if the leader has none. The log fails this future if it
     *     no longer needs a snapshot. The result is used only if and when {@link #pause} is called.
     */
    CompletableFuture<@Nullable Position> install(long leader, Position first);

    /** The leader or term changed, or the leader became ready. Called under Ratis' locks, so hand off any work. */
    void leadershipChanged();

    /** The leader reported that this peer was removed from the configuration: the process must stop. Any thread. */
    void removed();

    /** The division is gone, or its log failed: the process must stop. Any thread. */
    void failed(String what, Throwable cause);
}

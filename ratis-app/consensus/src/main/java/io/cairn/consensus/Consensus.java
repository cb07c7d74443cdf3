package io.cairn.consensus;

import io.cairn.store.ReplicatedState;
import io.cairn.store.command.BatchResult;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A command log that a quorum of peers replicates with Raft. Every peer applies the same commands to its {@link ReplicatedState},
 * exactly once and in the same order. Snapshots of the store keep the log bounded and bring lagging peers up to date.
 *
 * <p>Any peer takes any request: {@link #propose} to write, {@link #linearizable} to read. Thread-safe; never blocks.
 */
public interface Consensus extends Proposals, ReadBarrier {
    /** Snapshots are taken automatically. This takes one on demand, and explains what the log still holds. */
    SnapshotControl snapshots();

    /** Adds, promotes and removes members. */
    MemberControl members();

    LeaderTransfer leadership();

    UpgradeControl upgrades();

    /** This peer's role and progress, and its connections to the others. */
    Replica replica();

    /** Call before the log starts, or the listener misses entries. */
    void register(Listener listener);

    /** Follows the log. All methods must be quick. */
    interface Listener {
        /**
         * Called on the apply thread for each entry with commands, before reads that wait for it go on.
         *
         * @param batches the results of the entry's batches, whichever peer proposed them
         */
        void applied(long index, List<BatchResult> batches);

        /** Called on the apply thread when a snapshot has replaced the store, before the entries that follow it. */
        default void installed() {}

        /** The leader, the term or the membership changed. Any thread. */
        default void leadershipChanged() {}

        /**
         * Called by the thread that proposes a command. Returns null if the command is not traced.
         *
         * @param applyBegan when the apply of the current entry began, in nanoseconds; valid on the apply thread
         */
        default @Nullable WriteTrace trace(LongSupplier applyBegan) {
            return null;
        }
    }
}

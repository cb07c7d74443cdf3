package io.cairn.consensus;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.store.ReplicatedState;
import io.cairn.store.command.BatchResult;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replicates commands to a quorum of peers through a Raft log. Every peer applies the same commands to its
 * {@link ReplicatedState}, exactly once and in the same order. Snapshots of the store keep the Raft log bounded and
 * bring lagging peers up to date.
 *
 * <p>Any peer accepts any request: {@link #propose} to write, {@link #linearizable} to read. Thread-safe; never blocks.
 */
public interface Consensus extends Proposals, ReadBarrier {
    /** The factor by which the periods of background tasks are at most extended while a peer is idle. */
    int IDLE_FACTOR = 10;

    /** Returns the control that takes snapshots on demand and explains why the Raft log still holds its entries. */
    SnapshotControl snapshots();

    /** Returns the control that adds, promotes and removes members. */
    MemberControl members();

    LeaderTransfer leadership();

    UpgradeControl upgrades();

    /** Returns the view of this peer's role, its replication progress and its local resources. */
    Replica replica();

    /**
     * Creates a scheduler for background work, whose tasks may block. Its periodic tasks run up to
     * {@value #IDLE_FACTOR} times less often while this peer is idle, that is, while it is healthy and its Raft
     * log has not changed for some seconds. The caller closes the scheduler.
     *
     * @param name the name of the thread that runs a task
     */
    Scheduler backgroundScheduler(String name);

    /** Registers a listener. Call before the Raft log starts, or the listener misses entries. */
    void register(Listener listener);

    /** Observes applied entries and leadership changes. All methods must be quick. */
    interface Listener {
        /**
         * Called on the apply thread for each entry with commands, before reads that wait for the entry proceed.
         *
         * @param batches the results of the entry's batches, whichever peer proposed them
         */
        void applied(long index, List<BatchResult> batches);

        /** Called on the apply thread when a snapshot has replaced the store, before the entries that follow it. */
        default void installed() {}

        /** Called on any thread when the leader, the term or the membership has changed. */
        default void leadershipChanged() {}

        /**
         * Called by the thread that proposes a command. Returns null if the command is not traced.
         *
         * @param applyBegan the time at which the apply of the current entry began, in nanoseconds; valid on the apply
         *     thread
         */
        default @Nullable WriteTrace trace(LongSupplier applyBegan) {
            return null;
        }
    }
}

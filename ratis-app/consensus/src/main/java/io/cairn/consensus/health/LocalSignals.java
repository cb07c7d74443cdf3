package io.cairn.consensus.health;

import io.cairn.consensus.Placement;
import io.cairn.consensus.Stalls;
import io.cairn.store.cluster.ClusterState;
import java.time.Duration;

/** What this peer's components know of its health. Thread-safe. No method blocks, logs or accesses the disk. */
public interface LocalSignals {
    Placement placement();

    /** Returns the index of the last entry that is applied. */
    long appliedIndex();

    /** Returns the members and the spares, as of the last entry that is applied. */
    ClusterState cluster();

    /** Returns the size of the entries that this leader has appended but not yet applied. */
    long entryBytes();

    /** Returns the size of the commands that this follower has sent to the leader and that have no response yet. */
    long proposalBytes();

    /** Returns whether this peer currently accepts no entries, because it is fetching a snapshot or its disk is full. */
    boolean isCutOff();

    /** Returns whether this peer has begun to shut down. */
    boolean isStopping();

    /** Returns whether this peer's store exceeds its quota. */
    boolean exceedsQuota();

    /** Returns whether the disk of a member, which may be this peer, is not known to be nearly full. */
    boolean hasSpace(long member);

    /** Returns whether this leader's disk is nearly full, and the other voters could do without it. */
    boolean shouldYield();

    /** Returns how long the test write to the disk that is in progress has taken so far; zero if there is none. */
    Duration testWritePending();

    /** Returns how long a test write takes, as in {@link Stalls#sync}. */
    Duration testWriteLatency();

    /** Runs a task on the event loop that carries this peer's writes, which a client's read can block. */
    void runOnEventLoop(Runnable task);
}

package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The progress of the members, and the operations on them that the leader performs. Thread-safe; never blocks. */
public interface MemberChanges extends RaftState {
    /**
     * Changes the configuration if it still equals {@code from}. The result completes when the change is committed.
     * Fails with {@link RefusedException} if nothing changed. After any other failure, the change may still take
     * effect.
     *
     * @throws IllegalArgumentException if more than one voter is added or removed
     */
    CompletableFuture<?> reconfigure(Configuration from, List<Participant> to);

    /** Transfers leadership to a voter. The result completes when that voter is the leader. */
    CompletableFuture<?> transfer(@Nullable Long target, Duration timeout);

    /**
     * Returns whether a voter or learner accepts entries, as far as its acknowledgements show, and if not, why.
     */
    ReplicationState replication(long member);

    /** Returns the index of the last entry in the Raft log, on disk or not. It may trail an append that is in progress. */
    long appendedIndex();

    /** Returns the index of the last entry that is on this peer's disk. */
    long flushIndex();

    /** Returns the last index that a member is known to have on disk, or 0 if this peer does not replicate to it. */
    long matchIndex(long member);

    /** Returns whether this peer follows a leader that it has heard from within the election timeout. */
    boolean hearsLeader();

    /** Replaces this peer's permit. Before the first call, heartbeats are not restricted. */
    void permitHeartbeats(HeartbeatPermit permit);

    /** Returns the commit index that a peer has reported to this leader, or 0 if it has reported none. */
    long commitOf(long peer);

    /**
     * Returns the milliseconds since a peer last responded to this leader. For a peer that has never responded, the
     * result is the time since replication to it began, plus two election timeouts. It is {@link Long#MAX_VALUE} if
     * this peer does not replicate to it.
     */
    long silentMillis(long peer);
}

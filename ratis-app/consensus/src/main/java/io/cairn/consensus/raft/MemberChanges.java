package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Membership operations on the leader. Thread-safe; never blocks. */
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
     * Returns whether a voter or learner can accept the next entry, and if not, why. This is the single definition that
     * membership changes, leadership transfers, failure tolerance and diagnostics share.
     */
    ReplicationState replication(long member);

    /** Returns the commit index that a peer has reported to this leader, or 0 if it has reported none. */
    long commitOf(long peer);

    /**
     * Returns the milliseconds since a peer last responded to this leader. For a peer that has never responded, the
     * result is the time since replication to it began, plus two election timeouts. It is {@link Long#MAX_VALUE} if
     * this peer does not replicate to it.
     */
    long silentMillis(long peer);
}

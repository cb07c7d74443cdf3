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
     * Changes the configuration if it still equals {@code from}; completes when the change is committed. Fails with
     * {@link RefusedException} if nothing changed. After any other failure, the change may still take effect.
     *
     * @throws IllegalArgumentException if more than one voter is added or removed
     */
    CompletableFuture<?> reconfigure(Configuration from, List<Participant> to);

    /** Transfers leadership to a voter; completes when that voter is the leader. */
    CompletableFuture<?> transfer(@Nullable Long target, Duration timeout);

    /**
     * Whether a member, voter or learner, can take the next entry. This is the one definition that membership changes,
     * leadership transfers, failure tolerance and diagnostics share.
     */
    ReplicationState replication(long member);

    /** Commit index that a peer has reported to this leader; 0 when it never did. */
    long commitOf(long peer);

    /** Milliseconds since a peer last responded to this leader. If it never did, two election timeouts more than this
     * leader has been trying; {@link Long#MAX_VALUE} if this peer does not replicate to it. */
    long silentMillis(long peer);
}

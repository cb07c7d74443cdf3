package io.cairn.consensus.membership;

import io.cairn.consensus.raft.MemberChanges;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to the best successor, so that the cluster need not wait for an election timeout.
 *
 * @param hasSpace whether a peer has enough disk space. Voters are ranked first by whether they are in sync, and then
 *     by this test.
 * @param electionTimeout the timeout of each attempt. A follower that has been silent for this long is skipped.
 */
public record LeaderHandover(long ownId, MemberChanges raft, LongPredicate hasSpace, Duration electionTimeout) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHandover.class);

    /** Blocks until another peer is the leader or no successor is left. Writes wait during a transfer. */
    public void run() {
        try {
            for (long successor : successors()) {
                if (raft.leader() != ownId || transfer(successor)) {
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns the responsive voters, best successor first. Voters that are in sync and most up to date are preferred. A
     * peer that has just crashed may still count as responsive, but it lags behind and so ranks lower.
     */
    private List<Long> successors() {
        return raft.configuration().current().stream()
                .filter(p -> p.voter() && p.id() != ownId)
                .map(Participant::id)
                .filter(id -> raft.silentMillis(id) < electionTimeout.toMillis())
                .sorted(Comparator.comparing((Long id) -> raft.replication(id).isInSync())
                        .thenComparing(hasSpace::test)
                        .thenComparing(raft::commitOf)
                        .reversed())
                .toList();
    }

    private boolean transfer(long successor) throws InterruptedException {
        try {
            raft.transfer(successor, electionTimeout).get(electionTimeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("could not transfer leadership to {}: {}", Long.toHexString(successor), e.toString());
            return false;
        }
    }
}

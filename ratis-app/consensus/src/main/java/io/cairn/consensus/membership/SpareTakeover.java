package io.cairn.consensus.membership;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChange.Promote;
import io.cairn.consensus.MemberControl.MemberChange.Remove;
import io.cairn.consensus.MemberControl.MemberChange.Replace;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.ClusterCommand.SetVacancy;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.SpareTable.Spare;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a voter that is down with a spare. Runs on the leader, on the thread of all other membership changes, and makes the same
 * checks as an operator's {@code member replace}. It keeps no state of its own: each {@link #poll} continues from the replicated {@link
 * SpareTable}, so a new leader finishes or abandons what its predecessor began.
 */
record SpareTakeover(LeaderMembers members) {
    private static final Logger LOG = LoggerFactory.getLogger(SpareTakeover.class);

    /** {@link MemberChanges#silentMillis} adds this many election timeouts for a member that never responded to this leader. */
    private static final int UNOBSERVED_ELECTION_TIMEOUTS = 2;

    /** Whether a {@link #poll} can have anything to do. Thread-safe; never blocks. */
    boolean isEnabled() {
        return table().vacancy() != 0 || !table().spares().isEmpty();
    }

    /**
     * Takes as many steps of a takeover as are safe now. Blocks, with timeouts.
     *
     * @throws RuntimeException like {@link LeaderMembers#execute}; the next poll continues
     */
    void poll() {
        if (!raft().leadsReady()) {
            return;
        }
        long vacancy = table().vacancy();
        if (vacancy != 0 && !raft().configuration().includes(vacancy)) {
            fillVacancy();
            return;
        }
        Optional<Replace> replacement = choose(vacancy);
        if (replacement.isPresent()) {
            takeOver(replacement.get());
        } else if (vacancy != 0) {
            members.propose(new SetVacancy(0));
        }
    }

    private void takeOver(Replace replacement) {
        MemberTable names = members.table();
        members.propose(new SetVacancy(replacement.id()));
        LOG.warn(
                "{} has been down for {} s; the spare {} takes over",
                names.label(replacement.id()),
                downMillis(replacement.id()) / 1000,
                names.label(replacement.by()));
        members.execute(new Remove(replacement.id()));
        members.execute(new Promote(replacement.by()));
    }

    /** Any spare will do, because the one that was chosen may have failed or lost its disk since. */
    private void fillVacancy() {
        ClusterState applied = members.store().cluster();
        // The table may not show yet that a promotion has filled the vacancy.
        if (applied.configuration().equals(raft().configuration())
                && applied.spareTable().vacancy() != 0) {
            readySpares()
                    .map(spare -> new Promote(spare.id()))
                    .filter(this::isAllowed)
                    .findFirst()
                    .ifPresent(members::execute);
        }
    }

    /** @param vacancy the only voter to consider, or 0 */
    private Optional<Replace> choose(long vacancy) {
        return readySpares()
                .flatMap(spare -> downFor(spare).map(voter -> new Replace(voter, spare.id())))
                .filter(replace -> vacancy == 0 || replace.id() == vacancy)
                .filter(this::isAllowed)
                .findFirst();
    }

    private boolean isAllowed(MemberChange change) {
        return members.dryRun(change).refusal() == null;
    }

    private Stream<Spare> readySpares() {
        return table().spares().stream()
                .filter(spare -> raft().configuration().includes(spare.id())
                        && raft().replication(spare.id()).isInSync())
                .filter(spare -> !table().maintenance().contains(spare.id()));
    }

    /** The voters that this spare may replace. */
    private Stream<Long> downFor(Spare spare) {
        return VoterSet.idsOf(raft().configuration()).stream()
                .filter(voter -> raft().replication(voter) == ReplicationState.UNREACHABLE)
                .filter(voter -> downMillis(voter) >= spare.afterMillis())
                .filter(voter -> !table().maintenance().contains(voter) && !isRejoining(voter));
    }

    /** A lower bound. It starts again with each leader, so an outage of the majority never counts. */
    private long downMillis(long voter) {
        return raft().silentMillis(voter)
                - UNOBSERVED_ELECTION_TIMEOUTS * members.electionTimeout().toMillis();
    }

    /** Whether the voter has lost its disk, and its peer is catching up under a new id at the same address. */
    private boolean isRejoining(long voter) {
        Configuration now = raft().configuration();
        return now.current().stream()
                .filter(other -> other.id() != voter && now.address(voter).equals(Optional.of(other.address())))
                .anyMatch(joiner -> raft().replication(joiner.id()) != ReplicationState.UNREACHABLE);
    }

    private SpareTable table() {
        return members.store().cluster().spareTable();
    }

    private MemberChanges raft() {
        return members.raft();
    }
}

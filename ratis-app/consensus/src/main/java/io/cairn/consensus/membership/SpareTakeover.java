package io.cairn.consensus.membership;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChange.Promote;
import io.cairn.consensus.MemberControl.MemberChange.Remove;
import io.cairn.consensus.MemberControl.MemberChange.Replace;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.ClusterCommand.SetVacancy;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.SpareTable.Spare;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a voter that is down with a spare. Runs on the leader, on the thread of all other membership changes, and makes the same
 * checks as an operator's {@code member replace}. It keeps no state of its own: each {@link #poll} continues from the replicated {@link
 * SpareTable}, so a new leader finishes or abandons what its predecessor began.
 */
record SpareTakeover(MemberChangeExecutor members) {
    private static final Logger LOG = LoggerFactory.getLogger(SpareTakeover.class);

    /** {@link MemberChanges#silentMillis} adds this many election timeouts for a member that never responded to this leader. */
    private static final int UNOBSERVED_ELECTION_TIMEOUTS = 2;

    /** Returns whether a {@link #poll} can have anything to do. Thread-safe; never blocks. */
    boolean isEnabled() {
        return table().vacancy() != 0 || !table().spares().isEmpty();
    }

    /**
     * Takes as many steps of a takeover as are safe now. Blocks, with timeouts.
     *
     * @throws RuntimeException like {@link MemberChangeExecutor#execute}; the next poll continues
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
        if (vacancy == 0) {
            choose(0).ifPresent(found -> begin(found.id()));
        } else {
            resume(vacancy);
        }
    }

    /**
     * Commits the vacancy, which records that a spare is to replace this voter, and continues the takeover. Spare and
     * maintenance marks can change until the vacancy is committed, so the spare is chosen again afterwards.
     */
    private void begin(long voter) {
        members.propose(new SetVacancy(voter));
        resume(voter);
    }

    private void resume(long voter) {
        choose(voter).ifPresentOrElse(this::takeOver, () -> members.propose(new SetVacancy(0)));
    }

    private void takeOver(Replace replacement) {
        MemberTable names = members.table();

        LOG.warn(
                "{} has been down for {} s; the spare {} takes over",
                names.label(replacement.id()),
                downMillis(replacement.id()) / 1000,
                names.label(replacement.by()));
        // Any peers that had begun to rejoin in place of this voter are down too. Remove them, because such a peer
        // would become an extra voter if it restarted later.
        rejoining(replacement.id()).forEach(joiner -> members.execute(new Remove(joiner)));
        members.execute(new Remove(replacement.id()));
        members.execute(new Promote(replacement.by()));
    }

    /**
     * Promotes a spare to fill the vacancy. Any ready spare qualifies, because the spare that was chosen may have
     * failed or lost its disk since.
     */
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

    /**
     * Returns a replacement of a voter by a spare that is allowed now, if there is one.
     *
     * @param vacancy the only voter to consider, or 0 to consider all voters
     */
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

    /** Returns the voters that this spare may replace. */
    private Stream<Long> downFor(Spare spare) {
        return VoterSet.idsOf(raft().configuration()).stream()
                .filter(voter -> isDown(voter, spare) && !table().maintenance().contains(voter))
                .filter(voter -> rejoining(voter).stream().allMatch(joiner -> isDown(joiner, spare)));
    }

    private boolean isDown(long member, Spare spare) {
        return raft().replication(member) == ReplicationState.UNREACHABLE && downMillis(member) >= spare.afterMillis();
    }

    /**
     * Returns a lower bound for how long a voter has been down. Each new leader starts counting from zero, so an outage
     * of the majority never counts.
     */
    private long downMillis(long voter) {
        return raft().silentMillis(voter)
                - UNOBSERVED_ELECTION_TIMEOUTS * members.electionTimeout().toMillis();
    }

    /**
     * Returns the peers that have lost their disks and may be catching up to replace this voter, either at its address
     * or at a new address.
     */
    private List<Long> rejoining(long voter) {
        MemberTable known = members.table();
        List<Participant> all = raft().configuration().current();
        return all.stream()
                .filter(joiner -> Predecessor.isUnfinishedReplacement(joiner, known))
                .filter(joiner -> all.stream()
                        .noneMatch(other -> other.id() != joiner.id()
                                && other.id() != voter
                                && other.address().equals(joiner.address())))
                .map(Participant::id)
                .toList();
    }

    private SpareTable table() {
        return members.store().cluster().spareTable();
    }

    private MemberChanges raft() {
        return members.raft();
    }
}

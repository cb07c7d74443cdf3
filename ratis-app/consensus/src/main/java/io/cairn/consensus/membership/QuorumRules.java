package io.cairn.consensus.membership;

import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.util.List;
import java.util.Set;

/**
 * etcd's strict reconfiguration checks, which keep an operator from halting the cluster: enough voters must have
 * started, and enough must be responsive. An invited member counts as an unstarted voter, although it is not yet part
 * of any quorum.
 *
 * @param members the member table, including invited members
 * @param alive the members that have just responded to a {@link MemberProbe}
 */
record QuorumRules(MemberChanges raft, List<Member> members, Set<Long> alive) {
    void checkAdd() {
        checkStarted(started(0), voters(0) + 1);
        int voters = participants().size();
        if (voters > 1 && aliveVoters(0) < majority(voters + 1)) {
            throw new MemberChangeException(Reason.UNHEALTHY);
        }
    }

    void checkPromote() {
        checkStarted(started(0), voters(0) + 1);
    }

    void checkRemove(long id) {
        if (started(id) < majority(voters(id))) {
            throw new MemberChangeException(Reason.NOT_ENOUGH_STARTED);
        }
        checkQuorumWithout(id);
    }

    /** The voters that remain after this one has left must have a quorum. */
    void checkQuorumWithout(long id) {
        if (aliveVoters(id) < majority(participants().size() - 1)) {
            throw new MemberChangeException(Reason.UNHEALTHY);
        }
    }

    /** The others must have a quorum without the peer until it runs at its new address. */
    void checkMove(long id) {
        int voters = participants().size();
        if (voters > 1 && aliveVoters(id) < majority(voters)) {
            throw new MemberChangeException(Reason.UNHEALTHY);
        }
    }

    /** A single started member may always add a second. */
    private static void checkStarted(int started, int voters) {
        boolean second = started == 1 && voters == 2;
        if (!second && started < majority(voters)) {
            throw new MemberChangeException(Reason.NOT_ENOUGH_STARTED);
        }
    }

    private static int majority(int voters) {
        return voters / 2 + 1;
    }

    private int voters(long without) {
        return (int)
                members.stream().filter(m -> m.voter() && m.id() != without).count();
    }

    private int started(long without) {
        return (int) members.stream()
                .filter(m -> m.voter() && m.id() != without && !m.name().isEmpty())
                .count();
    }

    private List<Participant> participants() {
        return raft.configuration().current().stream()
                .filter(Participant::voter)
                .toList();
    }

    private int aliveVoters(long without) {
        return (int) participants().stream()
                .filter(p -> p.id() != without && alive.contains(p.id()))
                .count();
    }
}

package io.cairn.client.admin;

import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.common.Majority;
import java.util.List;

/**
 * What a membership change would do, according to the leader.
 *
 * @param steps what happens, in order and in words for an operator
 * @param quorums the current quorum, followed by each quorum that the change leads through; never empty
 * @param error the message with which the change would fail, which is etcd's; empty if it would be made
 * @param detail which members are in the way, and why; empty if there is no error or nothing to add to it
 */
public record MemberPlan(List<String> steps, List<Quorum> quorums, String error, String detail) {
    public MemberPlan {
        steps = List.copyOf(steps);
        quorums = List.copyOf(quorums);
    }

    /**
     * The voters of one configuration.
     *
     * @param inSync how many of the voters can take the next entry
     */
    public record Quorum(int voters, int inSync) {
        /** How many more voters may fail before writes stop; 0 if none may, or writes would have stopped already. */
        public int toleratedFailures() {
            return Majority.toleratedFailures(inSync, voters);
        }
    }

    /** Whether the leader would have made the change when it was asked. */
    public boolean isAllowed() {
        return error.isEmpty();
    }

    static MemberPlan of(PlanMemberChangeResponse wire) {
        List<Quorum> quorums = wire.getQuorumsList().stream()
                .map(quorum -> new Quorum(quorum.getVoters(), quorum.getInSync()))
                .toList();
        return new MemberPlan(wire.getStepsList(), quorums, wire.getError(), wire.getDetail());
    }
}

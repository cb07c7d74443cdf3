package io.cairn.client.admin;

import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.common.Majority;
import java.util.List;

/**
 * The result of a dry run of a membership change on the leader. See {@link Members#plan}.
 *
 * @param steps human-readable descriptions of the steps of the change, in order
 * @param quorums the current quorum, followed by the quorum after each configuration change. The list is never empty.
 * @param error the etcd error message with which the change would fail, or empty if the change would succeed
 * @param detail which members block the change, and why. It is empty if there is no error or no further information.
 */
public record MemberPlan(List<String> steps, List<Quorum> quorums, String error, String detail) {
    public MemberPlan {
        steps = List.copyOf(steps);
        quorums = List.copyOf(quorums);
    }

    /**
     * The voters of one cluster configuration.
     *
     * @param voters the number of voters
     * @param inSync the number of voters that are in sync, which means that they can accept the next entry
     */
    public record Quorum(int voters, int inSync) {
        /**
         * Returns how many more voters may fail before writes stop. For example, the result is 1 for three voters that
         * are all in sync. It is 0 if no voter may fail, or if writes would already have stopped.
         */
        public int toleratedFailures() {
            return Majority.toleratedFailures(inSync, voters);
        }
    }

    /** Returns whether the leader would have made the change at the time of the dry run. */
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

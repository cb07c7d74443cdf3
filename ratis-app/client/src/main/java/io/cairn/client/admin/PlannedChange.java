package io.cairn.client.admin;

import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.ReplaceMemberRequest;
import java.util.List;

/**
 * A membership change for a dry run with {@link Members#plan}. Immutable.
 *
 * <pre>{@code
 * MemberPlan plan = client.members().plan(PlannedChange.remove(id));
 * if (plan.isAllowed()) {
 *     client.members().remove(id);
 * }
 * }</pre>
 */
public final class PlannedChange {
    private final PlanMemberChangeRequest request;

    private PlannedChange(PlanMemberChangeRequest.Builder request) {
        this.request = request.build();
    }

    /** Returns the change that {@link Members#add} would make. */
    public static PlannedChange add(String name, List<String> peerUrls, boolean learner) {
        return add(addition(name, peerUrls).setLearner(learner));
    }

    /**
     * Returns the change that {@link Members#addReplacement} would make. The plan includes the subsequent replacement.
     */
    public static PlannedChange addReplacement(String name, List<String> peerUrls, long replacedId) {
        return add(addition(name, peerUrls).setLearner(true).setReplaces(replacedId));
    }

    private static PlanMemberChangeRequest.Add.Builder addition(String name, List<String> peerUrls) {
        return PlanMemberChangeRequest.Add.newBuilder().setName(name).addAllPeerUrls(peerUrls);
    }

    private static PlannedChange add(PlanMemberChangeRequest.Add.Builder addition) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setAdd(addition));
    }

    /** Returns the change that {@link Members#remove} would make. */
    public static PlannedChange remove(long id) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setRemove(id));
    }

    /** Returns the change that {@link Members#promote} would make. */
    public static PlannedChange promote(long id) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setPromote(id));
    }

    /** Returns the change that {@link Members#update} would make. */
    public static PlannedChange update(long id, List<String> peerUrls) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder()
                .setUpdate(PlanMemberChangeRequest.Update.newBuilder().setId(id).addAllPeerUrls(peerUrls)));
    }

    /** Returns the change that {@link Members#replace} would make. */
    public static PlannedChange replace(long id, long learnerId) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder()
                .setReplace(ReplaceMemberRequest.newBuilder().setId(id).setBy(learnerId)));
    }

    PlanMemberChangeRequest request() {
        return request;
    }
}

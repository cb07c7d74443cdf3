package io.cairn.client.admin;

import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.ReplaceMemberRequest;
import java.util.List;

/** A membership change to check with {@link Members#plan}. Immutable. */
public final class PlannedChange {
    private final PlanMemberChangeRequest request;

    private PlannedChange(PlanMemberChangeRequest.Builder request) {
        this.request = request.build();
    }

    /** See {@link Members#add}. */
    public static PlannedChange add(String name, List<String> peerUrls, boolean learner) {
        return add(addition(name, peerUrls).setLearner(learner));
    }

    /** See {@link Members#addReplacement}. The plan includes the replacement that follows. */
    public static PlannedChange addReplacement(String name, List<String> peerUrls, long replacedId) {
        return add(addition(name, peerUrls).setLearner(true).setReplaces(replacedId));
    }

    private static PlanMemberChangeRequest.Add.Builder addition(String name, List<String> peerUrls) {
        return PlanMemberChangeRequest.Add.newBuilder().setName(name).addAllPeerUrls(peerUrls);
    }

    private static PlannedChange add(PlanMemberChangeRequest.Add.Builder addition) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setAdd(addition));
    }

    /** See {@link Members#remove}. */
    public static PlannedChange remove(long id) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setRemove(id));
    }

    /** See {@link Members#promote}. */
    public static PlannedChange promote(long id) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder().setPromote(id));
    }

    /** See {@link Members#update}. */
    public static PlannedChange update(long id, List<String> peerUrls) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder()
                .setUpdate(PlanMemberChangeRequest.Update.newBuilder().setId(id).addAllPeerUrls(peerUrls)));
    }

    /** See {@link Members#replace}. */
    public static PlannedChange replace(long id, long learnerId) {
        return new PlannedChange(PlanMemberChangeRequest.newBuilder()
                .setReplace(ReplaceMemberRequest.newBuilder().setId(id).setBy(learnerId)));
    }

    PlanMemberChangeRequest request() {
        return request;
    }
}

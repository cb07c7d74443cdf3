package io.cairn.server.admin;

import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.api.error.ApiError;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.Plan;
import io.cairn.consensus.MemberControl.Quorum;
import io.cairn.server.etcd.maintenance.MemberArguments;
import io.cairn.server.rpc.ApiErrors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;

/** Converts the messages of a dry run of a membership change. */
final class MemberPlans {
    private MemberPlans() {}

    /**
     * Converts a request to the membership change that it describes.
     *
     * @throws StatusRuntimeException if the real call would be rejected as invalid
     */
    static MemberChange change(PlanMemberChangeRequest request) {
        return switch (request.getChangeCase()) {
            case ADD -> add(request.getAdd());
            case REMOVE -> new MemberChange.Remove(request.getRemove());
            case PROMOTE -> new MemberChange.Promote(request.getPromote());
            case UPDATE -> update(request.getUpdate());
            case REPLACE ->
                new MemberChange.Replace(
                        request.getReplace().getId(), request.getReplace().getBy());
            case CHANGE_NOT_SET ->
                throw Status.INVALID_ARGUMENT
                        .withDescription("cairn: the request does not specify a membership change")
                        .asRuntimeException();
        };
    }

    private static MemberChange add(PlanMemberChangeRequest.Add add) {
        if (!MemberArguments.areValidUrls(add.getPeerUrlsList())) {
            throw ApiError.MEMBER_URLS_INVALID.exception();
        }
        return MemberArguments.add(add.getName(), add.getPeerUrlsList(), add.getLearner(), add.getReplaces());
    }

    private static MemberChange update(PlanMemberChangeRequest.Update update) {
        if (!MemberArguments.areValidUrls(update.getPeerUrlsList())) {
            throw ApiError.MEMBER_URLS_INVALID.exception();
        }
        return new MemberChange.Update(update.getId(), update.getPeerUrlsList());
    }

    static PlanMemberChangeResponse response(Plan plan) {
        PlanMemberChangeResponse.Builder response =
                PlanMemberChangeResponse.newBuilder().addAllSteps(plan.steps());
        for (Quorum quorum : plan.quorums()) {
            response.addQuorumsBuilder().setVoters(quorum.voters()).setInSync(quorum.inSync());
        }
        MemberChangeException refusal = plan.refusal();
        if (refusal != null) {
            response.setError(ApiErrors.of(refusal.reason()).text()).setDetail(refusal.detail());
        }
        return response.build();
    }
}

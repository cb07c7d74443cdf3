package io.cairn.server.etcd.maintenance;

import com.google.protobuf.MessageLite;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberAddResponse;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberListResponse;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberPromoteResponse;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MemberRemoveResponse;
import io.cairn.api.etcd.MemberUpdateRequest;
import io.cairn.api.etcd.MemberUpdateResponse;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.View;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.SpareTable;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.stream.Stream;

/** etcd's Cluster service. Its response headers have revision 0. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final ServiceContext context;
    private final MemberControl members;
    private final Replies replies;

    public ClusterService(ServiceContext context, MemberControl members) {
        this.context = context;
        this.members = members;
        this.replies = context.replies();
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> call) {
        if (request.getLinearizable()) {
            context.linearizable(call, this::list);
        } else {
            context.local(call, this::list);
        }
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> call) {
        if (rejectIfInvalid(request, request.getPeerURLsList(), call)) {
            return;
        }
        MemberChange.Add add = MemberArguments.add(
                request.getName(), request.getPeerURLsList(), request.getIsLearner(), request.getReplaces());
        replies.later(
                members.change(add),
                call,
                cluster -> MemberAddResponse.newBuilder()
                        .setHeader(context.header(0))
                        .setMember(Member.newBuilder()
                                .setID(add.id())
                                .setAddedName(add.name())
                                .addAllPeerURLs(add.peerUrls())
                                .setIsLearner(add.learner()))
                        .addAllMembers(all(cluster).toList())
                        .build());
    }

    private boolean rejectIfInvalid(MessageLite request, List<String> urls, StreamObserver<?> call) {
        return context.rejectIfInvalid(
                call, MemberArguments.areValidUrls(urls) ? null : ApiError.MEMBER_URLS_INVALID, request);
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> call) {
        long id = request.getID();
        // If this peer is the one being removed, it will not see its own removal.
        replies.later(
                members.change(new MemberChange.Remove(id)),
                call,
                cluster -> MemberRemoveResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(all(cluster).filter(m -> m.getID() != id).toList())
                        .build());
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> call) {
        if (rejectIfInvalid(request, request.getPeerURLsList(), call)) {
            return;
        }
        MemberChange update = new MemberChange.Update(request.getID(), request.getPeerURLsList());
        replies.later(
                members.change(update),
                call,
                cluster -> MemberUpdateResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(all(cluster).toList())
                        .build());
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> call) {
        MemberChange promote = new MemberChange.Promote(request.getID());
        replies.later(
                members.change(promote),
                call,
                cluster -> MemberPromoteResponse.newBuilder()
                        .setHeader(context.header(0))
                        .addAllMembers(all(cluster).toList())
                        .build());
    }

    private MemberListResponse list(View view) {
        return MemberListResponse.newBuilder()
                .setHeader(context.header(0))
                .addAllMembers(all(view.members(), view.invitations(), view.spareTable())
                        .toList())
                .build();
    }

    private static Stream<Member> all(ClusterState cluster) {
        return all(cluster.members(), cluster.invitations(), cluster.spareTable());
    }

    private static Stream<Member> all(
            List<io.cairn.store.model.Member> members, List<Invitation> invitations, SpareTable spares) {
        return members.stream().map(member -> member(member, invitations, spares));
    }

    /**
     * Converts a member to its wire form. The name given when the member was added goes into a separate field, because
     * etcd's clients take an empty name to mean that the peer has never started.
     */
    private static Member member(io.cairn.store.model.Member member, List<Invitation> invitations, SpareTable spares) {
        String addedName = invitations.stream()
                .filter(invitation ->
                        invitation.id() == member.id() && member.name().isEmpty())
                .map(Invitation::name)
                .findFirst()
                .orElse("");
        return Member.newBuilder()
                .setAddedName(addedName)
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(!member.voter())
                .setSpareAfterMs(spares.spare(member.id())
                        .map(SpareTable.Spare::afterMillis)
                        .orElse(0L))
                .setMaintenance(spares.maintenance().contains(member.id()))
                .build();
    }
}

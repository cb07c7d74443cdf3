package io.cairn.client.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.ListStandingsRequest;
import io.cairn.api.admin.ListStandingsResponse;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.admin.SetMaintenanceRequest;
import io.cairn.api.admin.SetSpareRequest;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MemberUpdateRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.Header;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Manages the cluster's membership and leadership. Member IDs are unsigned. Methods block and report failures as
 * described in {@link io.cairn.client.Kv}. Thread-safe.
 *
 * <pre>{@code
 * Members.MemberAdded added = client.members().add("n4", List.of("http://10.0.0.4:2380"), true);
 * // Start the peer n4, and wait until it has caught up.
 * client.members().promote(added.member().id());
 * }</pre>
 */
public final class Members {
    private final Async async;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#members()}. */
    public Members(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * A member of the cluster.
     *
     * @param name the member's name, which is empty until its peer has started once
     * @param peerUrls the URLs at which other members reach this member
     * @param clientUrls the URLs at which clients reach this member. The list is empty until its peer has started once.
     * @param learner whether the member is a learner, which has no vote
     * @param label the member's name or, until it has one, the name with which it was added. The label may be empty.
     * @param spareAfter for a spare, how long a voter must be down before this member replaces it. The value is zero
     *     for other members.
     * @param maintenance whether the member is under maintenance, so that no spare replaces it
     */
    public record Member(
            long id,
            String name,
            List<String> peerUrls,
            List<String> clientUrls,
            boolean learner,
            String label,
            Duration spareAfter,
            boolean maintenance) {
        public Member {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }

        static Member of(io.cairn.api.etcd.Member wire) {
            return new Member(
                    wire.getID(),
                    wire.getName(),
                    wire.getPeerURLsList(),
                    wire.getClientURLsList(),
                    wire.getIsLearner(),
                    wire.getName().isEmpty() ? wire.getAddedName() : wire.getName(),
                    Duration.ofMillis(wire.getSpareAfterMs()),
                    wire.getMaintenance());
        }
    }

    /**
     * All members of the cluster.
     *
     * @param header the response header, whose revision is 0
     * @param members the members, in ascending order of unsigned ID
     */
    public record MemberList(Header header, List<Member> members) {
        public MemberList {
            members = List.copyOf(members);
        }

        static MemberList of(ResponseHeader header, List<io.cairn.api.etcd.Member> wire) {
            return new MemberList(
                    Wire.header(header), wire.stream().map(Member::of).toList());
        }
    }

    /**
     * The result of adding a member.
     *
     * @param member the new member, whose name is empty until its peer starts
     * @param list all members, including the new one
     */
    public record MemberAdded(Member member, MemberList list) {}

    /**
     * The members' progress in replicating the leader's Raft log.
     *
     * @param commit the index of the last entry that the leader has committed
     * @param members the progress of each member, or an empty list if the peer that was queried is not the leader
     */
    public record Replication(long commit, List<MemberProgress> members) {
        public Replication {
            members = List.copyOf(members);
        }

        static Replication of(ListStandingsResponse wire) {
            return new Replication(
                    wire.getCommit(),
                    wire.getStandingsList().stream()
                            .map(s -> new MemberProgress(s.getId(), s.getVoter(), s.getAnswers(), s.getCommit()))
                            .toList());
        }
    }

    /**
     * One member's replication progress, as the leader sees it.
     *
     * @param voter whether the member currently counts toward a majority
     * @param responsive whether the member responds. The value is false once the member has been silent for two
     *     election timeouts.
     * @param commit the index of the last entry that the member reported as committed, or 0 before its first report
     */
    public record MemberProgress(long id, boolean voter, boolean responsive, long commit) {}

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /** Lists the members with a linearizable read, which requires a majority. */
    public MemberList list() {
        return Calls.await(async.list());
    }

    /**
     * Lists the members that the peer at {@code endpoint} knows. This method works without a majority, but its result
     * may be stale.
     */
    public MemberList listAt(String endpoint) {
        return Calls.await(async.listAt(endpoint));
    }

    /**
     * Adds a member. Start its peer afterwards. The member does not count toward a majority until that peer has caught
     * up.
     *
     * @param name a label for the member until its peer has started, or an empty string
     * @param peerUrls the URLs at which other members will reach the new member
     * @param learner whether the member stays without a vote until {@link #promote} is called
     */
    public MemberAdded add(String name, List<String> peerUrls, boolean learner) {
        return Calls.await(async.add(name, peerUrls, learner));
    }

    /**
     * Adds a learner that will replace another member. Start its peer afterwards, and then call {@link #replace}. This
     * call may exceed {@code --max-learners} by one. For example, with a limit of 1, it can add a second learner. The
     * cluster rejects the call if the later call of {@link #replace} would not be allowed.
     *
     * @param name a label for the member until its peer has started, or an empty string
     * @param replacedId the ID of the member to replace
     */
    public MemberAdded addReplacement(String name, List<String> peerUrls, long replacedId) {
        return Calls.await(async.addReplacement(name, peerUrls, replacedId));
    }

    /**
     * Performs a dry run of a membership change. The leader checks the change exactly as it would check a real one, but
     * changes nothing. If the leader would reject the change, the returned plan contains the error. An unknown member
     * or an invalid URL fails the call instead. The call fails with UNIMPLEMENTED against etcd.
     */
    public MemberPlan plan(PlannedChange change) {
        return Calls.await(async.plan(change));
    }

    /** Removes a member. Its peer stops automatically. */
    public MemberList remove(long id) {
        return Calls.await(async.remove(id));
    }

    /** Promotes a learner to a voter. The learner must have caught up. */
    public MemberList promote(long id) {
        return Calls.await(async.promote(id));
    }

    /** Changes a member's peer URLs. Other members connect to the first URL, so restart the peer on that address. */
    public MemberList update(long id, List<String> peerUrls) {
        return Calls.await(async.update(id, peerUrls));
    }

    /**
     * Replaces a member with a learner that has caught up. If the member is a voter that is in sync, it is removed
     * after the learner is promoted. Otherwise it is removed first. This order ensures that the cluster never tolerates
     * fewer failures than before.
     *
     * <p>The call is safe to repeat. However, if the leader fails between the promotion and the removal, the cluster
     * rejects a repeated call. In that case, complete the replacement with {@link #promote} or {@link #remove}. The
     * call fails with UNIMPLEMENTED against etcd.
     *
     * @param id the ID of the member to remove. Its peer stops automatically.
     * @param learnerId the ID of the learner that replaces the member
     */
    public MemberList replace(long id, long learnerId) {
        return Calls.await(async.replace(id, learnerId));
    }

    /**
     * Makes a learner a spare. Once a voter has been down for the given time, the leader removes that voter and
     * promotes the spare, provided that the spare and a majority of the voters are in sync. Fails with
     * FAILED_PRECONDITION for a voter, and until an upgrade from 1.0 has been finalized. Fails with UNIMPLEMENTED
     * against etcd.
     *
     * @param after how long a voter must be down, which is at least a millisecond. Pass zero to make the member an
     *     ordinary learner again.
     */
    public MemberList setSpare(long id, Duration after) {
        return Calls.await(async.setSpare(id, after));
    }

    /**
     * Marks a member as under maintenance, or removes the mark. No spare replaces a marked voter, and a marked spare
     * replaces no voter.
     *
     * <p>While a spare is replacing a voter, marking that voter or any unmarked spare fails with FAILED_PRECONDITION.
     * The call also fails with FAILED_PRECONDITION until an upgrade from 1.0 has been finalized, and with UNIMPLEMENTED
     * against etcd.
     */
    public MemberList setMaintenance(long id, boolean active) {
        return Calls.await(async.setMaintenance(id, active));
    }

    /**
     * Returns each member's replication progress. Fails with UNIMPLEMENTED against etcd.
     *
     * @param endpoint the leader's endpoint, because only the leader tracks progress
     */
    public Replication replication(String endpoint) {
        return Calls.await(async.replication(endpoint));
    }

    /**
     * Transfers leadership and waits until the new leader has taken over. Fails with FAILED_PRECONDITION if the target
     * member is not in sync with the leader, or has a much slower disk than the leader.
     *
     * @param endpoint the endpoint of the leader. On any other peer, the call fails with FAILED_PRECONDITION.
     * @param id the ID of the voter that becomes leader
     */
    public Header moveLeader(String endpoint, long id) {
        return Calls.await(async.moveLeader(endpoint, id));
    }

    /**
     * The asynchronous variant of {@link Members}. Its futures follow the contract of {@link io.cairn.client.Kv.Async}.
     */
    public static final class Async {
        private static final MemberListRequest LINEARIZABLE =
                MemberListRequest.newBuilder().setLinearizable(true).build();

        private final Calls calls;

        private Async(Calls calls) {
            this.calls = calls;
        }

        /** See {@link Members#list()}. */
        public CompletableFuture<MemberList> list() {
            return calls.read(
                    ClusterGrpc.getMemberListMethod(),
                    LINEARIZABLE,
                    r -> MemberList.of(r.getHeader(), r.getMembersList()));
        }

        /** See {@link Members#listAt(String)}. */
        public CompletableFuture<MemberList> listAt(String endpoint) {
            return calls.at(
                    endpoint,
                    ClusterGrpc.getMemberListMethod(),
                    MemberListRequest.getDefaultInstance(),
                    r -> MemberList.of(r.getHeader(), r.getMembersList()));
        }

        /** See {@link Members#add(String, List, boolean)}. */
        public CompletableFuture<MemberAdded> add(String name, List<String> peerUrls, boolean learner) {
            return add(MemberAddRequest.newBuilder()
                    .setName(name)
                    .addAllPeerURLs(peerUrls)
                    .setIsLearner(learner)
                    .build());
        }

        /** See {@link Members#addReplacement(String, List, long)}. */
        public CompletableFuture<MemberAdded> addReplacement(String name, List<String> peerUrls, long replacedId) {
            return add(MemberAddRequest.newBuilder()
                    .setName(name)
                    .addAllPeerURLs(peerUrls)
                    .setIsLearner(true)
                    .setReplaces(replacedId)
                    .build());
        }

        private CompletableFuture<MemberAdded> add(MemberAddRequest request) {
            return calls.write(
                    ClusterGrpc.getMemberAddMethod(),
                    request,
                    r -> new MemberAdded(Member.of(r.getMember()), MemberList.of(r.getHeader(), r.getMembersList())));
        }

        /** See {@link Members#plan(PlannedChange)}. */
        public CompletableFuture<MemberPlan> plan(PlannedChange change) {
            return calls.read(AdminGrpc.getPlanMemberChangeMethod(), change.request(), MemberPlan::of);
        }

        /** See {@link Members#remove(long)}. */
        public CompletableFuture<MemberList> remove(long id) {
            MemberRemoveRequest request =
                    MemberRemoveRequest.newBuilder().setID(id).build();
            return calls.write(
                    ClusterGrpc.getMemberRemoveMethod(),
                    request,
                    r -> MemberList.of(r.getHeader(), r.getMembersList()));
        }

        /** See {@link Members#promote(long)}. */
        public CompletableFuture<MemberList> promote(long id) {
            MemberPromoteRequest request =
                    MemberPromoteRequest.newBuilder().setID(id).build();
            return calls.write(
                    ClusterGrpc.getMemberPromoteMethod(),
                    request,
                    r -> MemberList.of(r.getHeader(), r.getMembersList()));
        }

        /** See {@link Members#update(long, List)}. */
        public CompletableFuture<MemberList> update(long id, List<String> peerUrls) {
            MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                    .setID(id)
                    .addAllPeerURLs(peerUrls)
                    .build();
            return calls.write(
                    ClusterGrpc.getMemberUpdateMethod(),
                    request,
                    r -> MemberList.of(r.getHeader(), r.getMembersList()));
        }

        /**
         * See {@link Members#replace(long, long)}. Cancelling the future does not stop a request that was already sent.
         */
        public CompletableFuture<MemberList> replace(long id, long learnerId) {
            ReplaceMemberRequest request =
                    ReplaceMemberRequest.newBuilder().setId(id).setBy(learnerId).build();
            return calls.write(AdminGrpc.getReplaceMemberMethod(), request, done -> done)
                    .thenCompose(done -> listAfterChange());
        }

        /** See {@link Members#setSpare(long, Duration)}. */
        public CompletableFuture<MemberList> setSpare(long id, Duration after) {
            SetSpareRequest request = SetSpareRequest.newBuilder()
                    .setId(id)
                    .setAfterMs(after.toMillis())
                    .build();
            return calls.write(AdminGrpc.getSetSpareMethod(), request, done -> done)
                    .thenCompose(done -> listAfterChange());
        }

        /** See {@link Members#setMaintenance(long, boolean)}. */
        public CompletableFuture<MemberList> setMaintenance(long id, boolean active) {
            SetMaintenanceRequest request = SetMaintenanceRequest.newBuilder()
                    .setId(id)
                    .setActive(active)
                    .build();
            return calls.write(AdminGrpc.getSetMaintenanceMethod(), request, done -> done)
                    .thenCompose(done -> listAfterChange());
        }

        /** Lists the members after a successful write. A failure of this read must not hide that write's outcome. */
        private CompletableFuture<MemberList> listAfterChange() {
            return list().exceptionallyCompose(failure -> {
                Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                if (cause instanceof CairnException read) {
                    String message = "the change was applied, but the members cannot be listed: " + read.getMessage();
                    return CompletableFuture.failedFuture(new CairnException(read.kind(), Applied.YES, message, read));
                }
                return CompletableFuture.failedFuture(failure);
            });
        }

        /** See {@link Members#replication(String)}. */
        public CompletableFuture<Replication> replication(String endpoint) {
            return calls.at(
                    endpoint,
                    AdminGrpc.getListStandingsMethod(),
                    ListStandingsRequest.getDefaultInstance(),
                    Replication::of);
        }

        /** See {@link Members#moveLeader(String, long)}. */
        public CompletableFuture<Header> moveLeader(String endpoint, long id) {
            MoveLeaderRequest request =
                    MoveLeaderRequest.newBuilder().setTargetID(id).build();
            return calls.change(
                    endpoint, MaintenanceGrpc.getMoveLeaderMethod(), request, r -> Wire.header(r.getHeader()));
        }
    }
}

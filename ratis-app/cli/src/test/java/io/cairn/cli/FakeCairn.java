package io.cairn.cli;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.BeginCheckRequest;
import io.cairn.api.admin.BeginCheckResponse;
import io.cairn.api.admin.Checks;
import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.CreateSnapshotResponse;
import io.cairn.api.admin.DescribeCheckRequest;
import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.Disk;
import io.cairn.api.admin.ExplainRaftLogRequest;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.GapCount;
import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.admin.ListSnapshotsResponse;
import io.cairn.api.admin.ListStandingsRequest;
import io.cairn.api.admin.ListStandingsResponse;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.NoteBackupResponse;
import io.cairn.api.admin.PeerProbe;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.PlanMemberChangeRequest;
import io.cairn.api.admin.PlanMemberChangeResponse;
import io.cairn.api.admin.ProbePeersRequest;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.api.admin.RaftLogExtent;
import io.cairn.api.admin.RaftLogPart;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.admin.ReplaceMemberResponse;
import io.cairn.api.admin.Role;
import io.cairn.api.admin.Snapshot;
import io.cairn.api.admin.Standing;
import io.cairn.api.admin.Transfer;
import io.cairn.api.admin.VersionSet;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmResponse;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberListResponse;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MemberRemoveResponse;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.MoveLeaderResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ListCursorsResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.server.health.HealthRules;
import io.cairn.server.rpc.Failures;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Ports;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Real gRPC servers on loopback that answer as the peers n1, n2, … of a cluster whose leader is n2. */
final class FakeCairn implements AutoCloseable {
    static final long LEADER = 0xf2;
    private static final long UNSTARTED = 0xff;
    private static final long FIRST_ID = 0xf1;

    private final List<Server> servers = new ArrayList<>();
    private final List<String> endpoints = new ArrayList<>();
    private final List<String> snapshotsTaken = Collections.synchronizedList(new ArrayList<>());
    private final List<String> leadersMade = Collections.synchronizedList(new ArrayList<>());
    private final long[] revisions;
    private final int[] hashes;
    private final AtomicInteger emptyMemberLists = new AtomicInteger();

    /** The responses that the peers return to {@code DescribeCheck}, in order. The last one is repeated. */
    final Queue<DescribeCheckResponse> check = new ConcurrentLinkedQueue<>();

    /** How a request for the list of cursors fails. */
    volatile Status cursorsFailure = Status.UNIMPLEMENTED;

    volatile Checks checks = Checks.getDefaultInstance();

    /** Additional fields that are merged into every status response. */
    volatile PeerStatusResponse extraStatus = PeerStatusResponse.getDefaultInstance();

    private volatile List<Long> rejectedTransferees = List.of();
    private volatile Follower.State thirdState = Follower.State.IN_SYNC;
    private volatile Role thirdRole = Role.FOLLOWER;
    private volatile PeerStatusResponse thirdStatus = PeerStatusResponse.getDefaultInstance();
    private volatile boolean thirdClientPortClosed;
    private volatile boolean withUnstarted;
    private volatile boolean led = true;
    private volatile int learner = -1;
    private volatile boolean stalled;
    private volatile boolean moved;
    private volatile long clusterId;
    private volatile int upgraded;
    private volatile int toleratedFailures = 1;
    private volatile long skewMillis;
    private volatile NoteBackupRequest backups = NoteBackupRequest.getDefaultInstance();
    private volatile Duration archiveAge = Duration.ZERO;

    FakeCairn(long[] revisions, int... hashes) throws IOException {
        this.revisions = revisions;
        this.hashes = hashes;
        for (int i = 0; i < revisions.length; i++) {
            // Avoid an ephemeral port, because a test in another JVM could bind it after this peer is stopped.
            Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                    .addService(new Admin(i))
                    .addService(new Cluster(i))
                    .addService(new Maintenance(i))
                    .addService(new Cursors())
                    .build()
                    .start();
            servers.add(server);
            endpoints.add("127.0.0.1:" + server.getPort());
        }
    }

    List<String> endpoints() {
        return endpoints;
    }

    /** Returns the names of the peers that received a snapshot request, in request order. */
    List<String> snapshotsTaken() {
        return snapshotsTaken;
    }

    /** The source and target of each requested leadership transfer. */
    List<String> leadersMade() {
        return leadersMade;
    }

    /** Adds a member that never started to the member list. */
    void addUnstarted() {
        withUnstarted = true;
    }

    /** Simulates a backup schedule's report to the cluster. */
    void noteBackup(Duration age, Duration interval) {
        backups = NoteBackupRequest.newBuilder()
                .setGoodMs(System.currentTimeMillis() - age.toMillis())
                .setIntervalMs(interval.toMillis())
                .build();
    }

    /** Simulates a backup schedule that reads the Raft log from n1 and archives it. */
    void noteArchive(Duration age) {
        backups = backups.toBuilder().setContinuous(true).build();
        archiveAge = age;
    }

    /**
     * Makes the given number of peers, starting with n1, support cluster version 6. The other peers support only
     * version 5, which remains the active version.
     */
    void upgrade(int peers) {
        upgraded = peers;
    }

    /** Sets the clock skew of n1. */
    void skewClock(Duration ahead) {
        skewMillis = ahead.toMillis();
    }

    /** Simulates that n3 was partitioned before backups were scheduled, so it does not know the schedule. */
    void stall() {
        stalled = true;
    }

    void thirdHasRole(Role role) {
        thirdRole = role;
    }

    /** Sets what the leader knows of n3, and what n3 adds to its own status. */
    void describeThird(Follower.State state, PeerStatusResponse status) {
        thirdState = state;
        thirdStatus = status;
    }

    /** Makes the leader reject a leadership transfer to the members with these IDs. */
    void rejectTransfersTo(Long... ids) {
        rejectedTransferees = List.of(ids);
    }

    /** Closes the client port of n3, as if n3 were still catching up. Only the other members can then reach it. */
    void closeClientPortOfThird() {
        thirdClientPortClosed = true;
        stop(2);
    }

    void tolerateNoFailure() {
        toleratedFailures = 0;
    }

    void loseLeader() {
        led = false;
    }

    /** Simulates that all peers run at client and peer addresses that differ from those in the member list. */
    void move() {
        moved = true;
    }

    /** Simulates peers that were killed before their first snapshot and cannot replay the Raft log without a leader. */
    void forgetMembers() {
        emptyMemberLists.set(Integer.MAX_VALUE);
    }

    /** Makes the next request for the member list return no members, which has the same effect as a timeout. */
    void missOneMemberList() {
        emptyMemberLists.set(1);
    }

    private boolean listsMembers() {
        return emptyMemberLists.getAndDecrement() <= 0;
    }

    void makeLearner(int peer) {
        learner = peer;
    }

    void clusterId(long id) {
        clusterId = id;
    }

    void stop(int peer) {
        Server server = servers.get(peer).shutdownNow();
        Await.until("the peer has stopped", server::isTerminated);
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
    }

    private static <T> void response(StreamObserver<T> reply, T response) {
        reply.onNext(response);
        reply.onCompleted();
    }

    private static String name(int peer) {
        return "n" + (peer + 1);
    }

    private final class Admin extends AdminGrpc.AdminImplBase {
        private static final Snapshot SNAPSHOT = Snapshot.newBuilder()
                .setTerm(3)
                .setIndex(40)
                .setRevision(30)
                .setBytes(25_000_000)
                .setCreatedMs(0)
                .build();

        private static final Transfer TO_N3 = Transfer.newBuilder()
                .setSending(true)
                .setPeerId(FIRST_ID + 2)
                .setPeerName("n3")
                .setBytes(37)
                .setTotalBytes(100)
                .setBytesPerSecond(12_000_000)
                .setEtaMs(8_500)
                .build();

        private final int peer;

        Admin(int peer) {
            this.peer = peer;
        }

        @Override
        public void status(PeerStatusRequest request, StreamObserver<PeerStatusResponse> reply) {
            response(reply, status());
        }

        private PeerStatusResponse status() {
            Follower third = Follower.newBuilder()
                    .setId(FIRST_ID + 2)
                    .setName(name(2))
                    .setState(thirdState)
                    .build();
            boolean leader = led && FIRST_ID + peer == LEADER;
            boolean current = !stalled || peer != 2;
            return new HealthRules(new MetricRegistry())
                    .evaluate(PeerStatusResponse.newBuilder()
                            .setName(name(peer))
                            .setId(FIRST_ID + peer)
                            .setRole(leader ? Role.LEADER : peer == 2 ? thirdRole : Role.FOLLOWER)
                            .setClusterId(clusterId)
                            .setLeaderId(led ? LEADER : 0)
                            .setTerm(3)
                            .setIndex(50)
                            .setApplied(18 + revisions[peer])
                            .setLag(1)
                            .setRevision(revisions[peer])
                            .setSnapshotIndex(40)
                            .setSnapshotAgeMs(90_000)
                            .setRaftLogBytes(8_388_608)
                            .setToleratedFailures(leader ? toleratedFailures : -1)
                            .setReady(current)
                            .setActiveVersions(VersionSet.newBuilder().setCluster(5))
                            .setSupportedVersions(VersionSet.newBuilder().setCluster(peer < upgraded ? 6 : 5))
                            .setClockSkewMs(peer == 0 ? skewMillis : 0)
                            .setDisk(Disk.newBuilder()
                                    .setFreeBytes(30_000_000)
                                    .setTotalBytes(4_000_000_000L)
                                    .setReserveBytes(32_000_000)
                                    .setLevel(leader ? "refusing" : "ok"))
                            .setChecks(checks)
                            .setBackupAgeMs(System.currentTimeMillis() - backups.getGoodMs())
                            .setBackupContinuous(backups.getContinuous())
                            .setBackupArchiveAgeMs(peer == 0 ? archiveAge.toMillis() : -1)
                            .setBackupIntervalMs(current ? backups.getIntervalMs() : 0)
                            .addAllTransfers(leader ? List.of(TO_N3) : List.of())
                            .addAllFollowers(leader ? List.of(third) : List.of())
                            .mergeFrom(peer == 2 ? thirdStatus : PeerStatusResponse.getDefaultInstance())
                            .mergeFrom(extraStatus)
                            .build());
        }

        @Override
        public void probePeers(ProbePeersRequest request, StreamObserver<ProbePeersResponse> reply) {
            ProbePeersResponse.Builder found = ProbePeersResponse.newBuilder()
                    .setAdvertisedUrl("http://" + (moved ? "new-" : "") + name(peer) + ":2380");
            for (int i = 0; i < servers.size(); i++) {
                found.addProbes(PeerProbe.newBuilder()
                        .setId(FIRST_ID + i)
                        .setAddress(name(i) + ":2380")
                        .setError(moved || servers.get(i).isShutdown() ? "Connection refused" : ""));
            }
            if (thirdClientPortClosed) {
                found.getProbesBuilder(2).clearError().setStatus(new Admin(2).status());
            }
            response(reply, found.build());
        }

        @Override
        public void beginCheck(BeginCheckRequest request, StreamObserver<BeginCheckResponse> reply) {
            response(reply, BeginCheckResponse.newBuilder().setIndex(40).build());
        }

        @Override
        public void describeCheck(DescribeCheckRequest request, StreamObserver<DescribeCheckResponse> reply) {
            response(reply, check.size() > 1 ? check.remove() : check.element());
        }

        @Override
        public void noteBackup(NoteBackupRequest request, StreamObserver<NoteBackupResponse> reply) {
            backups = request;
            response(reply, NoteBackupResponse.getDefaultInstance());
        }

        @Override
        public void createSnapshot(CreateSnapshotRequest request, StreamObserver<CreateSnapshotResponse> reply) {
            snapshotsTaken.add(name(peer));
            response(
                    reply,
                    CreateSnapshotResponse.newBuilder()
                            .setSnapshot(SNAPSHOT)
                            .setTookMicros(12_500)
                            .setMaxApplyDelayMicros(30)
                            .addApplyGaps(
                                    GapCount.newBuilder().setUpToMicros(100).setCount(7))
                            .addApplyGaps(GapCount.newBuilder().setCount(1))
                            .setRaftLogBefore(extent(1, 50, 16_777_216))
                            .setRaftLogAfter(extent(41, 50, 8_388_608))
                            .build());
        }

        @Override
        public void listSnapshots(ListSnapshotsRequest request, StreamObserver<ListSnapshotsResponse> reply) {
            response(
                    reply,
                    ListSnapshotsResponse.newBuilder().addSnapshots(SNAPSHOT).build());
        }

        @Override
        public void listStandings(ListStandingsRequest request, StreamObserver<ListStandingsResponse> reply) {
            ListStandingsResponse.Builder standings =
                    ListStandingsResponse.newBuilder().setCommit(50);
            for (int i = 0; FIRST_ID + peer == LEADER && i < endpoints.size(); i++) {
                standings.addStandings(Standing.newBuilder()
                        .setId(FIRST_ID + i)
                        .setVoter(true)
                        .setAnswers(!servers.get(i).isShutdown())
                        .setCommit(40 + i));
            }
            response(reply, standings.build());
        }

        /** Acknowledges the replacement and then loses the leader, so that later linearizable reads fail. */
        @Override
        public void replaceMember(ReplaceMemberRequest request, StreamObserver<ReplaceMemberResponse> reply) {
            loseLeader();
            response(reply, ReplaceMemberResponse.getDefaultInstance());
        }

        /** Plans the removal of a voter, and rejects the removal while the last peer is stopped. */
        @Override
        public void planMemberChange(PlanMemberChangeRequest request, StreamObserver<PlanMemberChangeResponse> reply) {
            if (!request.hasRemove()) {
                super.planMemberChange(request, reply);
                return;
            }
            int down = servers.get(servers.size() - 1).isShutdown() ? 1 : 0;
            PlanMemberChangeResponse.Builder plan =
                    PlanMemberChangeResponse.newBuilder().addSteps("it is removed");
            plan.addQuorumsBuilder().setVoters(3).setInSync(3 - down);
            plan.addQuorumsBuilder().setVoters(2).setInSync(2 - down);
            if (down > 0) {
                plan.setError("etcdserver: unhealthy cluster").setDetail("n3 does not respond");
            }
            response(reply, plan.build());
        }

        @Override
        public void explainRaftLog(ExplainRaftLogRequest request, StreamObserver<ExplainRaftLogResponse> reply) {
            RaftLogPart open = RaftLogPart.newBuilder()
                    .setExtent(extent(41, 50, 8_388_608))
                    .setHeldBy("open")
                    .setWhy("it is being written")
                    .build();
            response(
                    reply,
                    ExplainRaftLogResponse.newBuilder()
                            .setMaxBytes(134_217_728)
                            .addParts(open)
                            .build());
        }

        private static RaftLogExtent extent(long first, long last, long bytes) {
            return RaftLogExtent.newBuilder()
                    .setFirstIndex(first)
                    .setLastIndex(last)
                    .setBytes(bytes)
                    .build();
        }
    }

    private final class Cluster extends ClusterGrpc.ClusterImplBase {
        private final int peer;

        Cluster(int peer) {
            this.peer = peer;
        }

        @Override
        public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> reply) {
            if (request.getLinearizable() && !led) {
                reply.onError(Status.UNAVAILABLE
                        .withDescription("etcdserver: request timed out")
                        .asRuntimeException());
                return;
            }
            MemberListResponse.Builder list = MemberListResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setMemberId(FIRST_ID + peer));
            for (int i = 0; i < endpoints.size(); i++) {
                list.addMembers(Member.newBuilder()
                        .setID(FIRST_ID + i)
                        .setName(name(i))
                        .setIsLearner(i == learner)
                        .addPeerURLs("http://" + name(i) + ":2380")
                        .addClientURLs("http://" + (moved ? "127.0.0.1:1" : endpoints.get(i))));
            }
            list.addMembers(Member.newBuilder().setID(UNSTARTED).addPeerURLs("http://127.0.0.1:1"));
            if (!withUnstarted) {
                list.removeMembers(endpoints.size());
            }
            response(reply, (listsMembers() ? list : list.clearMembers()).build());
        }

        @Override
        public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> reply) {
            reply.onError(new Failures(fault -> {})
                    .toStatus(
                            new MemberChangeException(MemberChangeException.Reason.UNHEALTHY, "n3 does not respond")));
        }
    }

    private final class Maintenance extends MaintenanceGrpc.MaintenanceImplBase {
        private final int peer;

        Maintenance(int peer) {
            this.peer = peer;
        }

        @Override
        public void alarm(AlarmRequest request, StreamObserver<AlarmResponse> call) {
            call.onNext(AlarmResponse.getDefaultInstance());
            call.onCompleted();
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusResponse> reply) {
            ResponseHeader header = ResponseHeader.newBuilder()
                    .setMemberId(FIRST_ID + peer)
                    .setRevision(revisions[peer])
                    .build();
            response(
                    reply,
                    StatusResponse.newBuilder()
                            .setHeader(header)
                            .setLeader(LEADER)
                            .setRaftTerm(3)
                            .setIsLearner(peer == learner)
                            .build());
        }

        @Override
        public void moveLeader(MoveLeaderRequest request, StreamObserver<MoveLeaderResponse> reply) {
            if (rejectedTransferees.contains(request.getTargetID())) {
                Metadata trailers = new Metadata();
                trailers.put(
                        Metadata.Key.of("cairn-detail-bin", Metadata.BINARY_BYTE_MARSHALLER),
                        (Long.toHexString(request.getTargetID()) + " has a slow disk")
                                .getBytes(StandardCharsets.UTF_8));
                reply.onError(Status.FAILED_PRECONDITION
                        .withDescription("etcdserver: bad leader transferee")
                        .asRuntimeException(trailers));
                return;
            }
            leadersMade.add(name(peer) + " " + Long.toHexString(request.getTargetID()));
            response(reply, MoveLeaderResponse.getDefaultInstance());
        }

        /** Accepts only the expected revision: the lowest among the peers. */
        @Override
        public void hashKV(HashKVRequest request, StreamObserver<HashKVResponse> reply) {
            if (peer == learner) {
                reply.onError(Status.FAILED_PRECONDITION
                        .withDescription("etcdserver: rpc not supported for learner")
                        .asRuntimeException());
                return;
            }
            boolean lowest = Arrays.stream(revisions).min().orElseThrow() == request.getRevision();
            response(
                    reply,
                    HashKVResponse.newBuilder()
                            .setHash(lowest ? hashes[peer] : peer)
                            .setCompactRevision(-1)
                            .build());
        }
    }

    private final class Cursors extends LogGrpc.LogImplBase {
        @Override
        public void listCursors(ListCursorsRequest request, StreamObserver<ListCursorsResponse> call) {
            call.onError(cursorsFailure.asRuntimeException());
        }
    }
}

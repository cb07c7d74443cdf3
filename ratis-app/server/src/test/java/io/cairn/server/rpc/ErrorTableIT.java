package io.cairn.server.rpc;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.Role;
import io.cairn.api.channel.ClusterHeader;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleGetRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthRoleRevokePermissionRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserGetRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DowngradeRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.Permission;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.UserAddOptions;
import io.cairn.api.log.AppendCondition;
import io.cairn.api.log.AppendEntry;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.JobSettlement;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogShard;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.SettleJobsRequest;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.SubmitAllRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Tenant;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Every error that clients can see, each triggered by a request to the real client port over a real store. Errors that
 * only the Raft log or another peer can cause are stubbed here; the cluster tests trigger them for real.
 */
class ErrorTableIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    @TempDir
    Path directory;

    private StoreServer run;

    @BeforeEach
    void open() throws Exception {
        run = new StoreServer(directory);
    }

    @AfterEach
    void close() {
        run.close();
    }

    /** @param provoke makes one or more calls, the last of which is rejected */
    record Row(String expected, Consumer<ErrorTableIT> provoke) {
        @Override
        public String toString() {
            return expected;
        }
    }

    private static Row row(String expected, Consumer<ErrorTableIT> provoke) {
        return new Row(expected, provoke);
    }

    static Stream<Row> rows() {
        return Stream.of(keys(), logs(), leases(), usersAndRoles(), authentication(), members(), maintenance(), peer())
                .flatMap(List::stream);
    }

    private static List<Row> keys() {
        return List.of(
                row("INVALID_ARGUMENT etcdserver: key is not provided", t -> t.put(PutRequest.newBuilder())),
                row("INVALID_ARGUMENT etcdserver: key not found", t -> t.put(key().setIgnoreValue(true))),
                row(
                        "INVALID_ARGUMENT etcdserver: value is provided",
                        t -> t.put(key().setIgnoreValue(true).setValue(KEY))),
                row(
                        "INVALID_ARGUMENT etcdserver: lease is provided",
                        t -> t.put(key().setIgnoreLease(true).setLease(1))),
                row(
                        "INVALID_ARGUMENT etcdserver: too many operations in txn request",
                        t -> t.txn(TxnRequest.newBuilder()
                                .addAllCompare(Collections.nCopies(129, Compare.getDefaultInstance())))),
                row(
                        "INVALID_ARGUMENT etcdserver: duplicate key given in txn request",
                        t -> t.txn(TxnRequest.newBuilder().addSuccess(op()).addSuccess(op()))),
                row("INVALID_ARGUMENT etcdserver: invalid sort option", t -> t.range(range().setSortOrderValue(3))),
                row(
                        "INVALID_ARGUMENT etcdserver: request is too large",
                        t -> t.put(key().setValue(ByteString.copyFrom(new byte[1_572_864])))),
                row("OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted", t -> {
                    t.put(key());
                    t.compact(2);
                    t.range(range().setRevision(1));
                }),
                row("OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision", t -> t.compact(9)));
    }

    private static List<Row> logs() {
        return List.of(
                row(
                        "INVALID_ARGUMENT cairn: the name of a log or a cursor must have 1 to 255 bytes and no control"
                                + " characters",
                        t -> t.run.server.logs().append(AppendRequest.getDefaultInstance())),
                row(
                        "INVALID_ARGUMENT cairn: an append needs at least one record",
                        t -> t.run.server
                                .logs()
                                .append(AppendRequest.newBuilder().setLog("l").build())),
                row(
                        "INVALID_ARGUMENT cairn: a position, limit or duration must not be negative",
                        t -> t.run.server
                                .logs()
                                .append(AppendRequest.newBuilder()
                                        .setLog("l")
                                        .setExpected(-1)
                                        .build())));
    }

    private static List<Row> leases() {
        return List.of(
                row(
                        "NOT_FOUND etcdserver: requested lease not found",
                        t -> t.run.server
                                .lease()
                                .leaseRevoke(
                                        LeaseRevokeRequest.newBuilder().setID(7).build())),
                row("FAILED_PRECONDITION etcdserver: lease already exists", t -> {
                    t.grant(7, 60);
                    t.grant(7, 60);
                }),
                row("OUT_OF_RANGE etcdserver: too large lease TTL", t -> t.grant(7, 9_000_000_001L)));
    }

    private static List<Row> usersAndRoles() {
        return List.of(
                row("INVALID_ARGUMENT etcdserver: user name is empty", t -> t.addUser("")),
                row("INVALID_ARGUMENT etcdserver: role name is empty", t -> t.addRole("")),
                row(
                        "INVALID_ARGUMENT etcdserver: permission not given",
                        t -> t.auth()
                                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                                        .setName("r")
                                        .build())),
                row(
                        "INVALID_ARGUMENT etcdserver: invalid auth management",
                        t -> t.auth()
                                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                                        .setName("r")
                                        .setPerm(Permission.getDefaultInstance())
                                        .build())),
                row("FAILED_PRECONDITION etcdserver: user name already exists", t -> {
                    t.addUser("u");
                    t.addUser("u");
                }),
                row(
                        "FAILED_PRECONDITION etcdserver: user name not found",
                        t -> t.auth()
                                .userGet(AuthUserGetRequest.newBuilder()
                                        .setName("x")
                                        .build())),
                row("FAILED_PRECONDITION etcdserver: role name already exists", t -> {
                    t.addRole("r");
                    t.addRole("r");
                }),
                row(
                        "FAILED_PRECONDITION etcdserver: role name not found",
                        t -> t.auth()
                                .roleGet(AuthRoleGetRequest.newBuilder()
                                        .setRole("x")
                                        .build())),
                row("FAILED_PRECONDITION etcdserver: role is not granted to the user", t -> {
                    t.addUser("u");
                    t.addRole("r");
                    t.auth()
                            .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                                    .setName("u")
                                    .setRole("r")
                                    .build());
                }),
                row("FAILED_PRECONDITION etcdserver: permission is not granted to the role", t -> {
                    t.addRole("r");
                    t.auth()
                            .roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                                    .setRole("r")
                                    .setKey(KEY)
                                    .build());
                }),
                row(
                        "FAILED_PRECONDITION etcdserver: authentication is not enabled",
                        t -> t.auth().authenticate(AuthenticateRequest.getDefaultInstance())));
    }

    private static List<Row> authentication() {
        return List.of(
                row("FAILED_PRECONDITION etcdserver: root user does not exist", ErrorTableIT::enable),
                row("FAILED_PRECONDITION etcdserver: root user does not have root role", t -> {
                    t.addUser("root");
                    t.enable();
                }),
                row(
                        "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password",
                        t -> t.secured().token("u", "wrong")),
                row(
                        "UNAUTHENTICATED etcdserver: invalid auth token",
                        t -> t.secured().putWith("none.of-ours")),
                row(
                        "PERMISSION_DENIED etcdserver: permission denied",
                        t -> t.secured().putWith(t.token("u", ""))));
    }

    private void enable() {
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
    }

    /** Enables authentication, with a user u who has an empty password and no permissions. */
    private ErrorTableIT secured() {
        auth().userAdd(AuthUserAddRequest.newBuilder().setName("u").build());
        addUser("root");
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        enable();
        return this;
    }

    private String token(String user, String password) {
        return auth().authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    private void putWith(String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        run.server
                .kv()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .put(key().build());
    }

    private static List<Row> peer() {
        return List.of(
                row("FAILED_PRECONDITION etcdserver: rpc not supported for learner", t -> {
                    t.run.server.peer.role = Role.LISTENER;
                    t.put(key());
                }),
                row("RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded", t -> {
                    t.raise(AlarmType.NOSPACE);
                    t.put(key());
                }),
                row("DATA_LOSS etcdserver: corrupt cluster", t -> {
                    t.raise(AlarmType.CORRUPT);
                    t.put(key());
                }),
                unavailable("UNKNOWN etcdserver: too many requests", UnavailableException.Reason.TOO_MANY_REQUESTS),
                outcome(ApiError.MEMBER_VOTES, new Outcome.Rejected(1, Outcome.Reason.MEMBER_VOTES)),
                outcome(ApiError.TAKEOVER_BEGUN, new Outcome.Rejected(1, Outcome.Reason.TAKEOVER_CONFLICT)),
                unavailable(wire(ApiError.NOT_FINALIZED), UnavailableException.Reason.NOT_FINALIZED),
                outcome(ApiError.MACHINE_SUSPENDED, new Outcome.Rejected(1, Outcome.Reason.MACHINE_SUSPENDED)),
                outcome(ApiError.MACHINE_CHANGED, new Outcome.Rejected(1, Outcome.Reason.MACHINE_CHANGED)),
                outcome(wire(LogErrors.fenced()), new Outcome.Fenced(1)),
                append(
                        ApiError.HEADERS_OR_TAGS,
                        entry().addEntries(AppendEntry.newBuilder().addTags(""))),
                append(ApiError.RECORDS_AND_ENTRIES, entry().addRecords(ByteString.EMPTY)),
                append(
                        ApiError.CONDITIONS,
                        entry().addAllConditions(Collections.nCopies(
                                17, AppendCondition.newBuilder().setTag("t").build()))),
                append(ApiError.CONDITIONAL_DELAY, entry().setDelayMs(1).setExpected(1)),
                append(ApiError.TOO_LATE, entry().setAtMs(Long.MAX_VALUE)),
                append(ApiError.TOO_LATE, entry().setAtMs(1_800_000_000)),
                row(
                        wire(ApiError.NO_DEAD_LETTER),
                        t -> t.run.server
                                .logs()
                                .settleJobs(SettleJobsRequest.newBuilder()
                                        .setQueue(CursorName.newBuilder()
                                                .setLog("l")
                                                .setName("q"))
                                        .addJobs(JobSettlement.newBuilder()
                                                .setVerdict(JobSettlement.Verdict.DEAD_LETTER))
                                        .build())),
                row(
                        wire(ApiError.DELETES_EMPTY_LOG),
                        t -> t.run.server
                                .logs()
                                .retain(RetainRequest.newBuilder()
                                        .setLog("l")
                                        .setRetention(LogRetention.newBuilder().setDeletesEmptyLogs(true))
                                        .build())),
                row(
                        wire(ApiError.JOBS),
                        t -> t.run.server
                                .logs()
                                .takeJobs(TakeJobsRequest.newBuilder()
                                        .setQueue(CursorName.newBuilder()
                                                .setLog("l")
                                                .setName("q"))
                                        .setCount(257)
                                        .build())),
                row(
                        wire(ApiError.FOLLOW_BACKWARDS),
                        t -> t.follow(ReadRequest.newBuilder().setLog("l").setBackwardsFrom(0))),
                row(
                        wire(ApiError.SHARD),
                        t -> t.run.server
                                .logs()
                                .read(ReadRequest.newBuilder()
                                        .setLog("l")
                                        .setShard(LogShard.newBuilder().setCount(2))
                                        .build())),
                row(
                        wire(ApiError.NO_STEP),
                        t -> t.run.server.logs().claimCursor(ClaimCursorRequest.getDefaultInstance())),
                row(
                        wire(ApiError.PREFIX_POSITION),
                        t -> t.run.server
                                .logs()
                                .read(ReadRequest.newBuilder()
                                        .setPrefix("l")
                                        .setFrom(1)
                                        .build())),
                row(wire(ApiError.DUPLICATE_SUBSCRIBER), t -> t.followTwice()),
                row(wire(ApiError.TOO_MANY_SUBSCRIBERS), t -> {
                    Stream.generate(() -> LogSelector.log("l"))
                            .takeWhile(log -> t.run.server.subscriptions.add(log, Tenant.ADMIN, () -> {}) != null)
                            .forEach(log -> {});
                    t.followTwice();
                }),
                outcome(ApiError.ALREADY_APPLIED, new Outcome.AlreadyApplied(1)),
                row(
                        wire(ApiError.IDEMPOTENCY_KEY),
                        t -> t.machine()
                                .submit(SubmitRequest.newBuilder()
                                        .setIdempotencyKey("k".repeat(129))
                                        .build())),
                row(wire(ApiError.COMMAND_COUNT), t -> t.machine().submitAll(SubmitAllRequest.getDefaultInstance())),
                row("FAILED_PRECONDITION cairn: the cluster has no state machine", t -> {
                    t.run.server.peer.respondWith(new Outcome.Rejected(1, Outcome.Reason.NO_STATE_MACHINE));
                    t.put(key());
                }),
                unavailable("UNAVAILABLE etcdserver: no leader", UnavailableException.Reason.NO_LEADER),
                unavailable("UNAVAILABLE etcdserver: leader changed", UnavailableException.Reason.LEADER_CHANGED),
                unavailable("UNAVAILABLE there is no connection available", UnavailableException.Reason.STOPPED),
                unavailable("DEADLINE_EXCEEDED context deadline exceeded", UnavailableException.Reason.NOT_SENT),
                unavailable("UNAVAILABLE etcdserver: request timed out", UnavailableException.Reason.TIMED_OUT),
                unavailable(
                        "UNAVAILABLE etcdserver: request timed out, possibly due to previous leader failure",
                        UnavailableException.Reason.OUTCOME_LOST),
                unavailable(
                        "UNAVAILABLE etcdserver: request timed out, waiting for the applied index took too long",
                        UnavailableException.Reason.NOT_READY),
                row(
                        "INVALID_ARGUMENT etcdserver: request deletes or returns too much for one revision; split it,"
                                + " or raise --memory-limit on all peers",
                        t -> {
                            t.run.server.peer.respondWith(new Outcome.Rejected(3, Outcome.Reason.TOO_LARGE));
                            t.put(key());
                        }),
                row("UNKNOWN etcdserver: internal error, the request changed nothing; see the log of the server", t -> {
                    t.run.server.peer.respondWith(new Outcome.Rejected(3, Outcome.Reason.INTERNAL));
                    t.put(key());
                }));
    }

    private static List<Row> members() {
        return List.of(
                row("INVALID_ARGUMENT etcdserver: given member URLs are invalid", t -> t.addMember("http://h")),
                memberChange("FAILED_PRECONDITION etcdserver: member ID already exist", Reason.ID_EXISTS),
                memberChange("FAILED_PRECONDITION etcdserver: Peer URLs already exists", Reason.URL_EXISTS),
                memberChange(
                        "FAILED_PRECONDITION etcdserver: too many learner members in cluster",
                        Reason.TOO_MANY_LEARNERS),
                memberChange("NOT_FOUND etcdserver: member not found", Reason.NOT_FOUND),
                memberChange("FAILED_PRECONDITION etcdserver: can only promote a learner member", Reason.NOT_A_LEARNER),
                memberChange(
                        "FAILED_PRECONDITION etcdserver: can only promote a learner member which is in sync with"
                                + " leader",
                        Reason.NOT_IN_SYNC),
                memberChange(
                        "UNKNOWN etcdserver: re-configuration failed due to not enough started members",
                        Reason.NOT_ENOUGH_STARTED),
                memberChange("UNAVAILABLE etcdserver: unhealthy cluster", Reason.UNHEALTHY));
    }

    private static Row memberChange(String expected, Reason reason) {
        return row(expected, t -> {
            t.run.server.peer.changeFails = new MemberChangeException(reason);
            t.addMember("http://h:1");
        });
    }

    private static List<Row> maintenance() {
        return List.of(
                moved("FAILED_PRECONDITION etcdserver: not leader", LeaderTransfer.Result.NOT_LEADER),
                moved("FAILED_PRECONDITION etcdserver: bad leader transferee", LeaderTransfer.Result.BAD_TRANSFEREE),
                moved(
                        "UNKNOWN etcdserver: request timed out, leader transfer took too long",
                        LeaderTransfer.Result.TIMED_OUT),
                row(
                        "INVALID_ARGUMENT etcdserver: wrong downgrade target version format",
                        t -> t.downgrade(DowngradeRequest.newBuilder().setVersion("v3"))),
                row(
                        "INVALID_ARGUMENT etcdserver: invalid downgrade target version",
                        t -> t.downgrade(DowngradeRequest.newBuilder().setVersion("3.5"))),
                row(
                        "UNKNOWN etcdserver: unknown method",
                        t -> t.downgrade(DowngradeRequest.newBuilder().setActionValue(9))));
    }

    private static Row moved(String expected, LeaderTransfer.Result result) {
        return row(expected, t -> {
            t.run.server.peer.transfer = result;
            t.run.server.maintenance().moveLeader(MoveLeaderRequest.getDefaultInstance());
        });
    }

    private static Row unavailable(String expected, UnavailableException.Reason reason) {
        return row(expected, t -> {
            t.run.server.peer.failWith(new UnavailableException(reason));
            t.put(key());
        });
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldRejectWithEtcdsErrors(Row row) {
        assertEquals(row.expected(), error(() -> row.provoke().accept(this)));
    }

    @Test
    void shouldRejectAClientVersionWithEtcdsError() {
        Metadata headers = EveryMethodIT.version(new byte[] {(byte) 0xff});
        assertEquals(
                "INVALID_ARGUMENT etcdserver: invalid client api version",
                RawCalls.end(run.server.inside(), KVGrpc.getRangeMethod(), headers, RawCalls.EMPTY));
    }

    @Test
    void shouldRejectACallForAnotherCluster() {
        Metadata headers = new Metadata();
        headers.put(ClusterHeader.KEY, "abc");
        assertEquals(
                wire(ApiError.OTHER_CLUSTER),
                RawCalls.end(run.server.inside(), KVGrpc.getRangeMethod(), headers, RawCalls.EMPTY));
    }

    @Test
    void shouldHaveARowForEveryError() {
        Set<String> known = new TreeSet<>(Set.of(wire(LogErrors.fenced())));
        // The services' own tests provoke the errors whose message continues, and the expiry of a session.
        Arrays.stream(ApiError.values())
                .filter(error -> !error.text().endsWith(" ")
                        && error != ApiError.SESSION_EXPIRED
                        && error != ApiError.CONNECTION_LOST)
                .forEach(error -> known.add(wire(error)));
        Set<String> provoked = new TreeSet<>(Set.of(wire(ApiError.CLIENT_API_VERSION), wire(ApiError.OTHER_CLUSTER)));
        rows().forEach(row -> provoked.add(row.expected()));
        assertEquals(String.join("\n", known), String.join("\n", provoked));
    }

    private static AppendRequest.Builder entry() {
        return AppendRequest.newBuilder().setLog("l").addEntries(AppendEntry.getDefaultInstance());
    }

    private static Row append(ApiError expected, AppendRequest.Builder request) {
        return row(wire(expected), t -> t.run.server.logs().append(request.build()));
    }

    private static Row outcome(ApiError expected, Outcome outcome) {
        return outcome(wire(expected), outcome);
    }

    private static Row outcome(String expected, Outcome outcome) {
        return row(expected, t -> {
            t.run.server.peer.respondWith(outcome);
            t.put(key());
        });
    }

    private MachineGrpc.MachineBlockingStub machine() {
        return MachineGrpc.newBlockingStub(run.server.channel);
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(run.server.channel);
    }

    private static PutRequest.Builder key() {
        return PutRequest.newBuilder().setKey(KEY);
    }

    private static RangeRequest.Builder range() {
        return RangeRequest.newBuilder().setKey(KEY);
    }

    private static RequestOp op() {
        return RequestOp.newBuilder().setRequestPut(key()).build();
    }

    private void put(PutRequest.Builder request) {
        run.server.kv().put(request.build());
    }

    private void range(RangeRequest.Builder request) {
        run.server.kv().range(request.build());
    }

    private void txn(TxnRequest.Builder request) {
        run.server.kv().txn(request.build());
    }

    private void compact(long revision) {
        run.server
                .kv()
                .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    }

    private void grant(long id, long ttl) {
        run.server
                .lease()
                .leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build());
    }

    private void raise(AlarmType alarm) {
        run.server
                .maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(alarm)
                        .build());
    }

    private void addMember(String url) {
        run.server
                .cluster()
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(url).build());
    }

    private void downgrade(DowngradeRequest.Builder request) {
        run.server.maintenance().downgrade(request.build());
    }

    private void addUser(String name) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
    }

    private void addRole(String name) {
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    }

    private void followTwice() {
        follow(ReadRequest.newBuilder().setLog("l"), ReadRequest.newBuilder().setLog("l"));
    }

    /** Creates subscribers with the same ID in one call, and throws the error that ends it. */
    private void follow(ReadRequest.Builder... reads) {
        CompletableFuture<RuntimeException> ended = new CompletableFuture<>();
        StreamObserver<FollowRequest> requests = LogGrpc.newStub(run.server.channel)
                .follow(new StreamObserver<>() {
                    @Override
                    public void onNext(FollowResponse response) {}

                    @Override
                    public void onError(Throwable failure) {
                        ended.complete((RuntimeException) failure);
                    }

                    @Override
                    public void onCompleted() {}
                });
        for (ReadRequest.Builder read : reads) {
            requests.onNext(FollowRequest.newBuilder().setCreate(read).build());
        }
        throw ended.orTimeout(Await.LONG.toSeconds(), TimeUnit.SECONDS).join();
    }
}

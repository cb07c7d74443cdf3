package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.AuthDisableRequest;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleDeleteRequest;
import io.cairn.api.etcd.AuthRoleGetRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.api.etcd.AuthRoleRevokePermissionRequest;
import io.cairn.api.etcd.AuthStatusRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserChangePasswordRequest;
import io.cairn.api.etcd.AuthUserDeleteRequest;
import io.cairn.api.etcd.AuthUserGetRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserListRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.AuthenticateResponse;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DefragmentRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.DowngradeRequest;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberPromoteRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MemberUpdateRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.Permission;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.api.etcd.election.CampaignRequest;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.etcd.election.LeaderKey;
import io.cairn.api.etcd.election.LeaderRequest;
import io.cairn.api.etcd.election.ProclaimRequest;
import io.cairn.api.etcd.election.ResignRequest;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.LockRequest;
import io.cairn.api.etcd.lock.UnlockRequest;
import io.cairn.testkit.RequiresEtcd;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Calls every method of etcd's API anonymously, with a bad token, as a user with read and write access to the prefix
 * "app/", and as root. etcd and Cairn must return the same status code and message.
 */
@RequiresEtcd
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class AccessIT {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final long LEASE_OF_ROOT = 71;
    private static final long LEASE_OF_APP = 72;
    private static final long NO_LEASE = 79;
    private static final int RANGES = 1500;

    @TempDir
    private static Path directory;

    private static CairnPeers peers;
    private static EtcdMember real;

    /** Tokens by caller name. The anonymous caller has none. */
    private static final Map<ComparedServer, Map<String, String>> TOKENS = new java.util.HashMap<>();

    /** @param request may succeed for an authorized caller, but changes nothing that another row depends on */
    record Row(MethodDescriptor<?, ?> method, Message request) {}

    @BeforeAll
    static void start() {
        real = new EtcdMember(directory);
        peers = new CairnPeers(1, directory);
        for (ComparedServer server : servers()) {
            setUp(server);
        }
    }

    private static List<ComparedServer> servers() {
        return List.of(real.endpoint(), peers.endpoint(1));
    }

    private static void setUp(ComparedServer server) {
        for (Message request : List.of(
                user("root"),
                role("root"),
                grant("root", "root"),
                user("app"),
                role("app"),
                grant("app", "app"),
                permit("app", Permission.Type.READWRITE, "app/", "app0"),
                LeaseGrantRequest.newBuilder().setID(LEASE_OF_ROOT).setTTL(6000).build(),
                LeaseGrantRequest.newBuilder().setID(LEASE_OF_APP).setTTL(6000).build(),
                put("root/leased").setLease(LEASE_OF_ROOT).build(),
                put("app/leased").setLease(LEASE_OF_APP).build(),
                AuthEnableRequest.getDefaultInstance())) {
            assertEquals(Status.Code.OK, server.call(request).code(), request::toString);
        }
        TOKENS.put(
                server,
                Map.of("bad token", "none.of.ours", "app", token(server, "app"), "root", token(server, "root")));
    }

    private static String token(ComparedServer server, String name) {
        AuthenticateRequest login = AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword("password of " + name)
                .build();
        RpcResult result = server.call(login);
        assertEquals(Status.Code.OK, result.code(), result::toString);
        return ((AuthenticateResponse) result.message()).getToken();
    }

    @AfterAll
    static void stop() {
        if (peers != null) {
            peers.close();
        }
        if (real != null) {
            real.close();
        }
    }

    private static Message user(String name) {
        return AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("password of " + name)
                .build();
    }

    private static Message role(String name) {
        return AuthRoleAddRequest.newBuilder().setName(name).build();
    }

    private static Message grant(String user, String role) {
        return AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build();
    }

    private static Message permit(String role, Permission.Type type, String key, String end) {
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder()
                        .setPermType(type)
                        .setKey(bytes(key))
                        .setRangeEnd(bytes(end)))
                .build();
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static PutRequest.Builder put(String key) {
        return PutRequest.newBuilder().setKey(bytes(key));
    }

    private static RangeRequest range(String key, String end) {
        return RangeRequest.newBuilder()
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    private static DeleteRangeRequest delete(String key, boolean previous) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(key))
                .setPrevKv(previous)
                .build();
    }

    private static RequestOp op(Message request) {
        if (request instanceof PutRequest put) {
            return RequestOp.newBuilder().setRequestPut(put).build();
        }
        if (request instanceof RangeRequest range) {
            return RequestOp.newBuilder().setRequestRange(range).build();
        }
        return RequestOp.newBuilder().setRequestTxn((TxnRequest) request).build();
    }

    private static TxnRequest txn(Message... requests) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Stream.of(requests).forEach(request -> txn.addSuccess(op(request)));
        return txn.build();
    }

    private static WatchRequest watch(String key, String end) {
        return WatchRequest.newBuilder()
                .setCreateRequest(
                        WatchCreateRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
                .build();
    }

    private static List<Row> keys() {
        TxnRequest compares = TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(bytes("root/a")))
                .build();
        TxnRequest other =
                TxnRequest.newBuilder().addFailure(op(range("root/a", ""))).build();
        return List.of(
                new Row(KVGrpc.getRangeMethod(), range("app/a", "")),
                new Row(KVGrpc.getRangeMethod(), range("root/a", "")),
                new Row(KVGrpc.getRangeMethod(), range("app/", "app0")),
                new Row(KVGrpc.getRangeMethod(), range("app/", "app1")),
                new Row(KVGrpc.getRangeMethod(), range("app/", "\0")),
                new Row(KVGrpc.getRangeMethod(), range("", "")),
                new Row(KVGrpc.getRangeStreamMethod(), range("app/", "app0")),
                new Row(KVGrpc.getRangeStreamMethod(), range("root/", "root0")),
                new Row(KVGrpc.getPutMethod(), put("app/a").build()),
                new Row(KVGrpc.getPutMethod(), put("root/a").build()),
                new Row(KVGrpc.getPutMethod(), put("").build()),
                new Row(
                        KVGrpc.getPutMethod(),
                        put("app/b").setLease(LEASE_OF_ROOT).build()),
                new Row(
                        KVGrpc.getPutMethod(),
                        put("app/b").setLease(LEASE_OF_APP).build()),
                new Row(KVGrpc.getPutMethod(), put("app/b").setLease(NO_LEASE).build()),
                new Row(KVGrpc.getDeleteRangeMethod(), delete("app/a", true)),
                new Row(KVGrpc.getDeleteRangeMethod(), delete("root/a", false)),
                new Row(KVGrpc.getTxnMethod(), txn()),
                new Row(KVGrpc.getTxnMethod(), txn(txn(txn()))),
                new Row(KVGrpc.getTxnMethod(), txn(put("app/a").build(), range("app/", "app0"))),
                new Row(KVGrpc.getTxnMethod(), txn(txn(txn(put("root/a").build())))),
                new Row(
                        KVGrpc.getTxnMethod(),
                        txn(put("app/b").setLease(LEASE_OF_ROOT).build())),
                new Row(KVGrpc.getTxnMethod(), txn(range("root/a", ""))),
                new Row(KVGrpc.getTxnMethod(), compares),
                new Row(KVGrpc.getTxnMethod(), other),
                new Row(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder().setRevision(99_999).build()),
                new Row(WatchGrpc.getWatchMethod(), watch("app/", "app0")),
                new Row(WatchGrpc.getWatchMethod(), watch("app/", "\0")),
                new Row(WatchGrpc.getWatchMethod(), watch("root/a", "")));
    }

    private static List<Row> leases() {
        return List.of(
                new Row(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(60).build()),
                new Row(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(1L << 40).build()),
                new Row(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(NO_LEASE).build()),
                new Row(LeaseGrpc.getLeaseKeepAliveMethod(), renew(LEASE_OF_ROOT)),
                new Row(LeaseGrpc.getLeaseKeepAliveMethod(), renew(LEASE_OF_APP)),
                new Row(LeaseGrpc.getLeaseKeepAliveMethod(), renew(NO_LEASE)),
                new Row(LeaseGrpc.getLeaseTimeToLiveMethod(), left(LEASE_OF_ROOT, false)),
                new Row(LeaseGrpc.getLeaseTimeToLiveMethod(), left(LEASE_OF_ROOT, true)),
                new Row(LeaseGrpc.getLeaseTimeToLiveMethod(), left(LEASE_OF_APP, true)),
                new Row(LeaseGrpc.getLeaseTimeToLiveMethod(), left(NO_LEASE, true)),
                new Row(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance()));
    }

    private static Message renew(long lease) {
        return LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    }

    private static Message left(long lease, boolean keys) {
        return LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(keys).build();
    }

    private static List<Row> cluster() {
        return List.of(
                new Row(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance()),
                new Row(ClusterGrpc.getMemberAddMethod(), MemberAddRequest.getDefaultInstance()),
                new Row(
                        ClusterGrpc.getMemberRemoveMethod(),
                        MemberRemoveRequest.newBuilder().setID(5).build()),
                new Row(
                        ClusterGrpc.getMemberUpdateMethod(),
                        MemberUpdateRequest.newBuilder()
                                .setID(5)
                                .addPeerURLs("http://127.0.0.1:1")
                                .build()),
                new Row(
                        ClusterGrpc.getMemberPromoteMethod(),
                        MemberPromoteRequest.newBuilder().setID(5).build()));
    }

    private static List<Row> maintenance() {
        return List.of(
                new Row(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance()),
                new Row(MaintenanceGrpc.getAlarmMethod(), AlarmRequest.getDefaultInstance()),
                new Row(MaintenanceGrpc.getAlarmMethod(), disarm(AlarmType.NONE)),
                new Row(MaintenanceGrpc.getAlarmMethod(), disarm(AlarmType.NOSPACE)),
                new Row(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance()),
                new Row(MaintenanceGrpc.getHashMethod(), HashRequest.getDefaultInstance()),
                new Row(MaintenanceGrpc.getHashKVMethod(), HashKVRequest.getDefaultInstance()),
                new Row(MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance()),
                new Row(
                        MaintenanceGrpc.getMoveLeaderMethod(),
                        MoveLeaderRequest.newBuilder().setTargetID(5).build()),
                new Row(
                        MaintenanceGrpc.getDowngradeMethod(),
                        DowngradeRequest.newBuilder().setVersion("x").build()));
    }

    private static Message disarm(AlarmType type) {
        return AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setAlarm(type)
                .build();
    }

    /** Requests for missing or duplicate users and roles. */
    private static List<Row> users() {
        return List.of(
                new Row(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance()),
                new Row(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance()),
                new Row(AuthGrpc.getAuthenticateMethod(), login("app", "wrong")),
                new Row(AuthGrpc.getAuthenticateMethod(), login("nobody", "wrong")),
                new Row(AuthGrpc.getAuthenticateMethod(), login("", "")),
                new Row(AuthGrpc.getAuthenticateMethod(), login("app", "password of app")),
                new Row(AuthGrpc.getUserAddMethod(), user("app")),
                new Row(AuthGrpc.getUserAddMethod(), AuthUserAddRequest.getDefaultInstance()),
                new Row(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName("app").build()),
                new Row(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName("root").build()),
                new Row(
                        AuthGrpc.getUserGetMethod(),
                        AuthUserGetRequest.newBuilder().setName("x").build()),
                new Row(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance()),
                new Row(
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName("x").build()),
                new Row(
                        AuthGrpc.getUserDeleteMethod(),
                        AuthUserDeleteRequest.newBuilder().setName("root").build()),
                new Row(
                        AuthGrpc.getUserChangePasswordMethod(),
                        AuthUserChangePasswordRequest.newBuilder()
                                .setName("x")
                                .setPassword("y")
                                .build()),
                new Row(AuthGrpc.getUserGrantRoleMethod(), grant("x", "app")),
                new Row(
                        AuthGrpc.getUserRevokeRoleMethod(),
                        AuthUserRevokeRoleRequest.newBuilder()
                                .setName("root")
                                .setRole("root")
                                .build()));
    }

    private static Message login(String name, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    private static List<Row> roles() {
        return List.of(
                new Row(AuthGrpc.getRoleAddMethod(), role("app")),
                new Row(AuthGrpc.getRoleAddMethod(), role("")),
                new Row(
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole("app").build()),
                new Row(
                        AuthGrpc.getRoleGetMethod(),
                        AuthRoleGetRequest.newBuilder().setRole("root").build()),
                new Row(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance()),
                new Row(
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole("x").build()),
                new Row(
                        AuthGrpc.getRoleDeleteMethod(),
                        AuthRoleDeleteRequest.newBuilder().setRole("root").build()),
                new Row(AuthGrpc.getRoleGrantPermissionMethod(), permit("x", Permission.Type.READ, "a", "")),
                new Row(AuthGrpc.getRoleGrantPermissionMethod(), AuthRoleGrantPermissionRequest.getDefaultInstance()),
                new Row(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        AuthRoleRevokePermissionRequest.newBuilder()
                                .setRole("app")
                                .setKey(bytes("x"))
                                .build()));
    }

    private static List<Row> locksAndElections() {
        LeaderKey mine = LeaderKey.newBuilder()
                .setKey(bytes("app/e/0"))
                .setLease(LEASE_OF_APP)
                .build();
        LeaderKey foreign = LeaderKey.newBuilder()
                .setKey(bytes("root/e/0"))
                .setLease(LEASE_OF_APP)
                .build();
        return List.of(
                new Row(LockGrpc.getLockMethod(), lock("app/lock")),
                new Row(LockGrpc.getLockMethod(), lock("root/lock")),
                new Row(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(bytes("app/x")).build()),
                new Row(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.newBuilder().setKey(bytes("root/x")).build()),
                new Row(LockGrpc.getUnlockMethod(), UnlockRequest.getDefaultInstance()),
                new Row(ElectionGrpc.getCampaignMethod(), campaign("app/e")),
                new Row(ElectionGrpc.getCampaignMethod(), campaign("root/e")),
                new Row(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(bytes("app/x")).build()),
                new Row(
                        ElectionGrpc.getLeaderMethod(),
                        LeaderRequest.newBuilder().setName(bytes("root/x")).build()),
                new Row(
                        ElectionGrpc.getObserveMethod(),
                        LeaderRequest.newBuilder().setName(bytes("app/e")).build()),
                new Row(
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(mine).build()),
                new Row(
                        ElectionGrpc.getProclaimMethod(),
                        ProclaimRequest.newBuilder().setLeader(foreign).build()),
                new Row(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder().setLeader(mine).build()),
                new Row(
                        ElectionGrpc.getResignMethod(),
                        ResignRequest.newBuilder().setLeader(foreign).build()));
    }

    private static Message lock(String name) {
        return LockRequest.newBuilder()
                .setName(bytes(name))
                .setLease(LEASE_OF_APP)
                .build();
    }

    private static Message campaign(String name) {
        return CampaignRequest.newBuilder()
                .setName(bytes(name))
                .setLease(LEASE_OF_APP)
                .build();
    }

    private static List<Row> table() {
        return Stream.of(keys(), leases(), cluster(), maintenance(), users(), roles(), locksAndElections())
                .flatMap(List::stream)
                .toList();
    }

    @Test
    @Order(1)
    void shouldHaveARowForEachMethod() {
        Set<String> rows = Stream.concat(table().stream().map(Row::method), Stream.of(AuthGrpc.getAuthDisableMethod()))
                .map(MethodDescriptor::getFullMethodName)
                .collect(Collectors.toSet());
        Set<String> methods = Stream.of(
                        KVGrpc.getServiceDescriptor(),
                        WatchGrpc.getServiceDescriptor(),
                        LeaseGrpc.getServiceDescriptor(),
                        ClusterGrpc.getServiceDescriptor(),
                        MaintenanceGrpc.getServiceDescriptor(),
                        AuthGrpc.getServiceDescriptor(),
                        LockGrpc.getServiceDescriptor(),
                        ElectionGrpc.getServiceDescriptor())
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getFullMethodName)
                .collect(Collectors.toSet());
        assertEquals(methods, rows);
    }

    @Test
    @Order(2)
    void shouldRespondToEveryCallerLikeEtcd() {
        List<String> differences = new ArrayList<>();
        for (Row row : table()) {
            for (String caller : List.of("nobody", "bad token", "app", "root")) {
                compare(row, caller, differences);
            }
        }
        assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
    }

    private static void compare(Row row, String caller, List<String> differences) {
        String etcd = end(real.endpoint(), caller, row);
        String cairn = end(peers.endpoint(1), caller, row);
        // etcd closes the stream of an unauthorized observer without an error. Cairn reports the reason.
        boolean silent = row.method().equals(ElectionGrpc.getObserveMethod()) && etcd.equals("OK ");
        // etcd replicates an anonymous client's nested transaction if the transaction touches no key. Cairn rejects it
        // before it reaches the Raft log.
        boolean anonymousWrite = caller.equals("nobody") && row.request().equals(txn(txn(txn())));
        String expected = anonymousWrite ? "INVALID_ARGUMENT etcdserver: user name is empty" : etcd;
        if (!expected.equals(cairn) && !silent) {
            differences.add(row.method().getFullMethodName() + " by " + caller + " " + RpcResult.print(row.request())
                    + "\n    etcd:  " + etcd + "\n    cairn: " + cairn);
        }
    }

    /** Range requests by a user with random grants. etcd and Cairn must allow the same ones, whatever keys exist. */
    @Test
    @Order(3)
    void shouldAllowTheSameRanges() {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("AccessIT: -Dcairn.seed=" + seed);
        Random random = new Random(seed);
        String[] bounds = {"\0", "a", "a\0", "aa", "b", "ba", "c"};
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < RANGES && differences.isEmpty(); i++) {
            if (i % 20 == 0) {
                regrant(random, bounds, i / 20);
            }
            int first = random.nextInt(bounds.length);
            // No inverted ranges: etcd's decision on those depends on the shape of its permission tree.
            String end = switch (random.nextInt(5)) {
                case 0 -> "";
                case 1 -> "\0";
                default -> bounds[first + random.nextInt(bounds.length - first)];
            };
            RangeRequest wanted = range(bounds[first], end);
            compare(new Row(KVGrpc.getRangeMethod(), wanted), "app", differences);
            compare(
                    new Row(WatchGrpc.getWatchMethod(), watch(wanted.getKey().toStringUtf8(), end)),
                    "app",
                    differences);
        }
        assertTrue(differences.isEmpty(), () -> "seed " + seed + "\n" + String.join("\n", differences));
    }

    /** Replaces the previous round's role with a new one. */
    private static void regrant(Random random, String[] bounds, int round) {
        List<Row> changes = new ArrayList<>();
        if (round > 0) {
            changes.add(new Row(
                    AuthGrpc.getRoleDeleteMethod(),
                    AuthRoleDeleteRequest.newBuilder()
                            .setRole("round " + (round - 1))
                            .build()));
        }
        changes.add(new Row(AuthGrpc.getRoleAddMethod(), role("round " + round)));
        changes.add(new Row(AuthGrpc.getUserGrantRoleMethod(), grant("app", "round " + round)));
        for (int n = random.nextInt(4); n >= 0; n--) {
            Permission.Type type = Permission.Type.forNumber(random.nextInt(3));
            String end = random.nextInt(3) == 0 ? "" : bounds[random.nextInt(bounds.length)];
            changes.add(new Row(
                    AuthGrpc.getRoleGrantPermissionMethod(),
                    permit("round " + round, type, bounds[random.nextInt(bounds.length)], end)));
        }
        for (Row change : changes) {
            List<String> differences = new ArrayList<>();
            compare(change, "root", differences);
            assertEquals(List.of(), differences);
        }
    }

    /** Runs last, because the other tests need authentication enabled. */
    @Test
    @Order(4)
    void shouldLetOnlyRootDisableAuthentication() {
        List<String> differences = new ArrayList<>();
        Row disable = new Row(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
        for (String caller : List.of("nobody", "bad token", "app", "root", "app", "bad token")) {
            compare(disable, caller, differences);
        }
        compare(new Row(KVGrpc.getRangeMethod(), range("root/a", "")), "bad token", differences);
        compare(new Row(AuthGrpc.getAuthenticateMethod(), login("app", "password of app")), "nobody", differences);
        assertEquals(List.of(), differences);
    }

    /** The first outcome of a call: OK and its first message, or its error. */
    private static String end(ComparedServer server, String caller, Row row) {
        Metadata headers = new Metadata();
        String token = TOKENS.get(server).get(caller);
        if (token != null) {
            headers.put(TOKEN, token);
        }
        @SuppressWarnings("unchecked")
        MethodDescriptor<Message, Message> method = (MethodDescriptor<Message, Message>) row.method();
        ClientCall<Message, Message> call = server.channel()
                .newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(
                                ComparedServer.CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        CompletableFuture<String> end = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    private @Nullable Message first;

                    @Override
                    public void onMessage(Message message) {
                        first = first == null ? message : first;
                        if (!method.getType().serverSendsOneMessage()) {
                            end.complete(text(message));
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(
                                status.isOk() && first != null
                                        ? text(first)
                                        : status.getCode() + " " + status.getDescription());
                    }
                },
                headers);
        call.request(2);
        call.sendMessage(row.request());
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        String text = end.join();
        call.cancel("that was all", null);
        return text;
    }

    private static String text(Message message) {
        return message instanceof WatchResponse watch && watch.getCanceled()
                ? "id " + watch.getWatchId() + ", created " + watch.getCreated() + ": " + watch.getCancelReason()
                : "OK";
    }
}

package io.cairn.server.port;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.ProbePeersRequest;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.ReplaceMemberRequest;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.AuthDisableRequest;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthRoleRevokePermissionRequest;
import io.cairn.api.etcd.AuthStatusRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserChangePasswordRequest;
import io.cairn.api.etcd.AuthUserDeleteRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.MemberAddRequest;
import io.cairn.api.etcd.MemberRemoveRequest;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.api.etcd.Permission;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.UserAddOptions;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.consensus.TooStaleException;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.WatchClient;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The client port over a real store with authentication on. Eve may read and write keys with the prefix "e". */
class AuthorizationIT {
    private static final long CALL_SECONDS = 60;

    @TempDir
    private Path directory;

    private StoreServer run;

    @BeforeEach
    void open() throws IOException {
        run = new StoreServer(directory.resolve("store"));
        addUser("root", "secret-of-root");
        addUser("eve", "secret-of-eve");
        auth(run.server.channel)
                .roleAdd(AuthRoleAddRequest.newBuilder().setName("e").build());
        permit();
        grant("root", "root");
        grant("eve", "e");
    }

    @AfterEach
    void close() {
        run.close();
    }

    private void addUser(String name, String password) {
        auth(run.server.channel)
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
    }

    private void grant(String user, String role) {
        auth(run.server.channel)
                .userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build());
    }

    private void permit() {
        auth(run.server.channel)
                .roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("e")
                        .setPerm(Permission.newBuilder()
                                .setPermType(Permission.Type.READWRITE)
                                .setKey(bytes("e"))
                                .setRangeEnd(bytes("f")))
                        .build());
    }

    private void enable() {
        auth(run.server.channel).authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static <S extends AbstractStub<S>> S patient(S stub) {
        return stub.withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    private static AuthGrpc.AuthBlockingStub auth(Channel channel) {
        return patient(AuthGrpc.newBlockingStub(channel));
    }

    private String token(String user, String password) {
        return auth(run.server.channel)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    private static Channel with(Channel channel, String header, String value) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER), value);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Channel as(String user) {
        return with(run.server.channel, "token", token(user, "secret-of-" + user));
    }

    private static void put(Channel channel, String key) {
        patient(KVGrpc.newBlockingStub(channel))
                .put(PutRequest.newBuilder().setKey(bytes(key)).build());
    }

    private static void get(Channel channel, String key) {
        patient(KVGrpc.newBlockingStub(channel))
                .range(RangeRequest.newBuilder().setKey(bytes(key)).build());
    }

    @Test
    void shouldEnforceEachUsersPermissions() {
        enable();
        Channel eve = as("eve");
        put(eve, "e/1");
        get(eve, "e/1");
        assertEquals(wire(ApiError.PERMISSION_DENIED), error(() -> put(eve, "a")));
        assertEquals(wire(ApiError.PERMISSION_DENIED), error(() -> get(eve, "a")));
        assertEquals(wire(ApiError.USER_NAME_EMPTY), error(() -> put(run.server.channel, "e/1")));
        assertEquals(wire(ApiError.USER_NAME_EMPTY), error(() -> get(run.server.channel, "e/1")));
        put(as("root"), "a");
    }

    /** The JSON gateway calls in-process, and sends "authorization" where gRPC clients send "token". */
    @Test
    void shouldAuthorizeInProcessCallersToo() {
        enable();
        String token = token("eve", "secret-of-eve");
        for (Channel channel : new Channel[] {run.server.inside(), run.server.channel}) {
            get(with(channel, "authorization", token), "e");
            get(with(channel, "authorization", "Bearer " + token), "e");
            assertEquals(
                    wire(ApiError.INVALID_TOKEN),
                    error(() -> get(with(channel, "authorization", "Basic " + token), "e")));
            assertEquals(wire(ApiError.USER_NAME_EMPTY), error(() -> get(channel, "e")));
            assertEquals(wire(ApiError.PERMISSION_DENIED), error(() -> get(with(channel, "token", token), "a")));
        }
    }

    private void loseLeader() {
        run.server.peer.leader = 0;
        run.server.peer.barrier = CompletableFuture.failedFuture(new TooStaleException(null, Duration.ZERO));
    }

    @Test
    void shouldLogInAgainstItsOwnStateWithoutALeader() {
        enable();
        loseLeader();
        AdminGrpc.AdminBlockingStub eve = patient(AdminGrpc.newBlockingStub(as("eve")));
        eve.status(PeerStatusRequest.getDefaultInstance());
        eve.probePeers(ProbePeersRequest.getDefaultInstance());
        assertEquals(
                wire(ApiError.PERMISSION_DENIED),
                error(() ->
                        eve.saveBackup(SaveBackupRequest.getDefaultInstance()).next()));
        assertEquals(
                wire(ApiError.USER_NAME_EMPTY),
                error(() -> patient(AdminGrpc.newBlockingStub(run.server.channel))
                        .probePeers(ProbePeersRequest.getDefaultInstance())));
        for (String user : List.of("eve", "unknown")) {
            Status rejection = assertThrows(StatusRuntimeException.class, () -> token(user, "wrong"))
                    .getStatus();
            assertEquals(Status.Code.UNAVAILABLE, rejection.getCode(), "another peer may know a newer password");
            assertTrue(rejection.getDescription().contains("user ID or password is invalid"), rejection::toString);
        }
    }

    private static void getLocally(Channel channel) {
        patient(KVGrpc.newBlockingStub(channel))
                .range(RangeRequest.newBuilder()
                        .setKey(bytes("e"))
                        .setSerializable(true)
                        .build());
    }

    private static void assertNeedsALeader(Executable call) {
        Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
        assertEquals(Status.Code.UNAVAILABLE, status.getCode(), status::toString);
        assertTrue(String.valueOf(status.getDescription()).contains("only for diagnostics"), status::toString);
    }

    @Test
    void shouldGiveNoDataToAPasswordThatMayHaveBeenChanged() {
        enable();
        Channel earlier = as("root");
        loseLeader();
        Channel root = as("root");

        assertNeedsALeader(() -> getLocally(root));
        assertNeedsALeader(() -> patient(AdminGrpc.newBlockingStub(root))
                .saveBackup(SaveBackupRequest.newBuilder().setStale(true).build())
                .next());
        assertNeedsALeader(() -> patient(MaintenanceGrpc.newBlockingStub(root))
                .snapshot(SnapshotRequest.getDefaultInstance())
                .next());
        getLocally(earlier);
    }

    @Test
    void shouldNotTakeAnUnconfirmedTokenForAConfirmedOne() {
        enable();
        loseLeader();
        String token = token("root", "secret-of-root");
        Channel unmarked = with(run.server.channel, "token", token.substring(token.indexOf(':') + 1));
        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> getLocally(unmarked)));
    }

    @Test
    void shouldMakeTheClientLogInAgainOnceThereIsALeader() {
        enable();
        loseLeader();
        Channel eve = as("eve");
        run.server.peer.leader = FakePeer.MEMBER;
        run.server.peer.barrier = CompletableFuture.completedFuture(null);

        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> getLocally(eve)));
        getLocally(as("eve"));
    }

    @Test
    void shouldInvalidateALoginWithoutALeaderWhenItLearnsOfANewPassword() {
        enable();
        loseLeader();
        Channel eve = as("eve");
        run.server.peer.barrier = CompletableFuture.completedFuture(null);
        auth(as("root"))
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("eve")
                        .setPassword("new")
                        .build());
        assertThrows(StatusRuntimeException.class, () -> get(eve, "e"));
        assertThrows(StatusRuntimeException.class, () -> put(eve, "e"));
    }

    @Test
    void shouldNotLogInAgainstItsOwnStateWhileThereIsALeader() {
        enable();
        loseLeader();
        run.server.peer.leader = FakePeer.MEMBER;
        assertThrows(StatusRuntimeException.class, () -> as("eve"));
    }

    @Test
    void shouldAuthorizeTheAdminService() {
        enable();
        AdminGrpc.AdminBlockingStub eve = patient(AdminGrpc.newBlockingStub(as("eve")));
        AdminGrpc.AdminBlockingStub anonymous = patient(AdminGrpc.newBlockingStub(run.server.channel));
        eve.listSnapshots(ListSnapshotsRequest.getDefaultInstance());
        assertEquals(
                wire(ApiError.USER_NAME_EMPTY),
                error(() -> anonymous.listSnapshots(ListSnapshotsRequest.getDefaultInstance())));
        assertEquals(
                wire(ApiError.PERMISSION_DENIED),
                error(() -> eve.createSnapshot(CreateSnapshotRequest.getDefaultInstance())));
        assertEquals(
                wire(ApiError.PERMISSION_DENIED),
                error(() ->
                        eve.saveBackup(SaveBackupRequest.getDefaultInstance()).next()));
        assertEquals(
                wire(ApiError.PERMISSION_DENIED),
                error(() -> eve.readEntries(ReadEntriesRequest.getDefaultInstance())));
    }

    /** Membership changes have no log entry that names a user, so permission is checked up front. */
    @Test
    void shouldLetOnlyAdministratorsChangeMembers() {
        enable();
        MemberAddRequest add =
                MemberAddRequest.newBuilder().addPeerURLs("http://h:1").build();
        Channel eve = as("eve");
        assertEquals(
                wire(ApiError.PERMISSION_DENIED),
                error(() -> patient(ClusterGrpc.newBlockingStub(eve)).memberAdd(add)));
        assertTrue(run.server.peer.changes.isEmpty());
        patient(ClusterGrpc.newBlockingStub(as("root"))).memberAdd(add);
        assertEquals(1, run.server.peer.changes.size());
    }

    /**
     * Permission for a membership change is checked only when the request arrives, and not when an entry is applied. A
     * lagging peer must therefore not check it against stale state.
     */
    @Test
    void shouldAuthorizeMemberChangesLinearizably() {
        enable();
        run.server.peer.tokenKey = () -> null;
        assertEquals(
                wire(ApiError.USER_NAME_EMPTY),
                error(() -> patient(ClusterGrpc.newBlockingStub(run.server.channel))
                        .memberRemove(MemberRemoveRequest.newBuilder().setID(1).build())));
        assertEquals(
                wire(ApiError.USER_NAME_EMPTY),
                error(() -> patient(AdminGrpc.newBlockingStub(run.server.channel))
                        .replaceMember(ReplaceMemberRequest.getDefaultInstance())));
        assertTrue(run.server.peer.changes.isEmpty());
    }

    @Test
    void shouldInvalidateTokensWithTheirPasswordUserOrKey() {
        enable();
        Channel root = as("root");
        Channel eve = as("eve");
        auth(root)
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("eve")
                        .setPassword("next")
                        .build());
        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> put(eve, "e")));
        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> get(eve, "e")));
        assertEquals(wire(ApiError.AUTH_FAILED), error(() -> token("eve", "secret-of-eve")));
        Channel again = with(run.server.channel, "token", token("eve", "next"));
        put(again, "e");
        auth(root).userDelete(AuthUserDeleteRequest.newBuilder().setName("eve").build());
        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> put(again, "e")));
        auth(root).authDisable(AuthDisableRequest.getDefaultInstance());
        put(again, "a");
        enable();
        assertEquals(wire(ApiError.INVALID_TOKEN), error(() -> put(root, "a")));
    }

    @Test
    void shouldAcceptAStaleTokenForLoginButNotForStatus() {
        enable();
        Channel old = with(run.server.channel, "token", "an.old-one");
        assertFalse(auth(old)
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName("eve")
                        .setPassword("secret-of-eve")
                        .build())
                .getToken()
                .isEmpty());
        assertEquals(
                wire(ApiError.INVALID_TOKEN),
                error(() -> auth(old).authStatus(AuthStatusRequest.getDefaultInstance())));
        assertTrue(auth(run.server.channel)
                .authStatus(AuthStatusRequest.getDefaultInstance())
                .getEnabled());
    }

    @Test
    void shouldRejectLoginsOfUsersWithoutAPassword() {
        auth(run.server.channel)
                .userAdd(AuthUserAddRequest.newBuilder()
                        .setName("machine")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build());
        auth(run.server.channel)
                .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                        .setName("eve")
                        .build());
        enable();
        assertEquals(
                "UNKNOWN auth: authentication failed, password was given for no password user",
                error(() -> token("machine", "")));
        assertEquals(wire(ApiError.AUTH_FAILED), error(() -> token("eve", "")));
        assertEquals(wire(ApiError.AUTH_FAILED), error(() -> token("nobody", "")));
    }

    @Test
    void shouldCancelAnOpenWatchWithItsPermission() {
        try (WatchClient anonymous = WatchClient.of(run.server.channel)) {
            anonymous.create(WatchCreateRequest.newBuilder().setKey(bytes("e")));
            assertTrue(anonymous.next().getCreated());
            enable();
            assertEnded(anonymous.next(), "InvalidArgument desc = etcdserver: user name is empty");
        }
        Channel root = as("root");
        try (WatchClient eve = WatchClient.of(as("eve"))) {
            eve.create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
            WatchResponse denied = eve.next();
            assertTrue(denied.getCreated() && denied.getWatchId() == -1, denied::toString);
            assertEnded(denied, "PermissionDenied desc = etcdserver: permission denied");
            eve.create(WatchCreateRequest.newBuilder().setKey(bytes("e")).setRangeEnd(bytes("f")));
            assertTrue(eve.next().getCreated());
            put(root, "e/1");
            assertEquals(1, eve.next().getEventsCount());
            auth(root)
                    .roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                            .setRole("e")
                            .setKey(bytes("e"))
                            .setRangeEnd(bytes("f"))
                            .build());
            put(root, "e/2");
            assertEnded(eve.next(), "PermissionDenied desc = etcdserver: permission denied");
        }
        try (WatchClient stranger = WatchClient.of(with(run.server.channel, "token", "bad"))) {
            stranger.create(WatchCreateRequest.newBuilder().setKey(bytes("a")));
            assertEnded(stranger.next(), "Unauthenticated desc = etcdserver: invalid auth token");
        }
    }

    private static void assertEnded(WatchResponse response, String reason) {
        assertTrue(response.getCanceled(), response::toString);
        assertEquals("rpc error: code = " + reason, response.getCancelReason());
    }

    @Test
    void shouldWriteNoPasswordToItsFiles() throws IOException {
        enable();
        put(as("eve"), "e");
        run.close();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String text = new String(Files.readAllBytes(file), java.nio.charset.StandardCharsets.ISO_8859_1);
                assertFalse(text.contains("secret-of-"), file::toString);
            }
        }
        run = new StoreServer(directory.resolve("store"));
    }

    @Test
    void shouldServeNoMethodThatHasNoRule() {
        MethodDescriptor<PutRequest, PutRequest> rewind = KVGrpc.getPutMethod().toBuilder(
                        KVGrpc.getPutMethod().getRequestMarshaller(),
                        KVGrpc.getPutMethod().getRequestMarshaller())
                .setFullMethodName("etcdserverpb.KV/Rewind")
                .build();
        ServerServiceDefinition service = ServerServiceDefinition.builder(WatchGrpc.SERVICE_NAME.replace("Watch", "KV"))
                .addMethod(rewind, ServerCalls.asyncUnaryCall((request, call) -> {}))
                .build();
        assertThrows(IllegalStateException.class, () -> MethodRules.requireAll(service));
    }

    @Test
    void shouldLogWhoChangedWhatButNoPassword() {
        enable();
        Channel root = as("root");
        List<String> lines = audited(() -> {
            error(() -> token("eve\nroot", "guessed"));
            auth(root)
                    .userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                            .setName("eve")
                            .setPassword("next")
                            .build());
            patient(ClusterGrpc.newBlockingStub(root))
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(26).build());
            MaintenanceGrpc.MaintenanceBlockingStub maintenance = patient(MaintenanceGrpc.newBlockingStub(root));
            maintenance.moveLeader(
                    MoveLeaderRequest.newBuilder().setTargetID(27).build());
            maintenance.alarm(AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setAlarm(AlarmType.NOSPACE)
                    .build());
        });
        String from = " from 127.0.0.1:\\d+";
        assertLinesMatch(
                List.of(
                        "rejected a login as eve\\?root" + from,
                        "ChangePassword\\[\\w+=eve, \\w+=PasswordHash\\[hidden]] by root" + from,
                        "member 1a: Remove.* by root" + from,
                        "member 1b: MoveLeader by root" + from,
                        "SetAlarm.*NOSPACE.* by root" + from),
                lines);
    }

    @Test
    void shouldLogTheAddressOfAUserWhoDeletesALog() {
        enable();
        Channel eve = as("eve");

        List<String> lines = audited(() -> patient(LogGrpc.newBlockingStub(eve))
                .delete(DeleteLogRequest.newBuilder().setLog("e").build()));

        assertLinesMatch(List.of("DeleteLog.* by eve from 127.0.0.1:\\d+"), lines);
    }

    private static List<String> audited(Runnable calls) {
        Logger logger = (Logger) LoggerFactory.getLogger(Audit.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.setLevel(Level.INFO);
        logger.addAppender(lines);
        try {
            calls.run();
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}

package io.cairn.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.common.Bytes;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.DisableAuth;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import io.cairn.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests how much of a client port's small budget anonymous callers or a single user can consume. Eve may use the prefix
 * "e".
 */
class SharedPortIT {
    private static final LogSelector LOG = LogSelector.log("e");

    private final PortBudgets budgets = TestBudgets.of(1 << 20, 8 << 20, 8 << 20);
    private final List<ManagedChannel> connections = new ArrayList<>();
    private final Queue<Status> ended = new ConcurrentLinkedQueue<>();

    @TempDir
    Path directory;

    private StoreServer run;

    @BeforeEach
    void open() throws IOException {
        run = new StoreServer(directory.resolve("store"), new TestServer(budgets, Integer.MAX_VALUE));
        for (String user : List.of("root", "eve", "bob")) {
            patient(AuthGrpc.newBlockingStub(run.server.channel))
                    .userAdd(AuthUserAddRequest.newBuilder()
                            .setName(user)
                            .setPassword("secret")
                            .build());
        }
        run.apply(new AddRole("e"));
        run.apply(
                new GrantPermission("e", new Permission(Permission.Type.READWRITE, Bytes.utf8("e"), Bytes.utf8("f"))));
        run.apply(new GrantRole("eve", "e"));
        run.apply(new GrantRole("bob", "e"));
        run.apply(new GrantRole("root", "root"));
        run.apply(new EnableAuth(new TokenKey(Bytes.utf8("key"))));
        run.server.peer.proposed.clear();
    }

    @AfterEach
    void close() {
        connections.forEach(ManagedChannel::shutdownNow);
        run.close();
    }

    private static <S extends AbstractStub<S>> S patient(S stub) {
        return stub.withDeadlineAfter(Await.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private ManagedChannel connect() {
        ManagedChannel channel = run.server.channel(1 << 20);
        connections.add(channel);
        return channel;
    }

    /** Logs in on a new connection. */
    private Channel as(String user) {
        ManagedChannel channel = connect();
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                patient(AuthGrpc.newBlockingStub(channel))
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName(user)
                                .setPassword("secret")
                                .build())
                        .getToken());
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void put(Channel channel, int valueBytes) {
        patient(KVGrpc.newBlockingStub(channel))
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("e"))
                        .setValue(ByteString.copyFrom(new byte[valueBytes]))
                        .build());
    }

    /** Begins a call and sends no request. */
    private <Q, R> ClientCall<Q, R> begin(Channel channel, MethodDescriptor<Q, R> method) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.add(status);
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        return call;
    }

    private void fillWithIdleCalls(Supplier<Channel> caller) {
        List<Channel> channels = Stream.generate(caller).limit(3).toList();
        channels.forEach(
                channel -> IntStream.range(0, 120).forEach(i -> begin(channel, LogGrpc.getAppendStreamMethod())));
        Await.until("calls are refused or closed", () -> !ended.isEmpty());
        Await.stable("the budget", Duration.ofMillis(300), budgets.connections()::used);
    }

    @Test
    void shouldServeRootDespiteIdleCallsWithoutALogin() {
        fillWithIdleCalls(this::connect);

        IntStream.range(0, 40).forEach(i -> {
            Channel root = as("root");
            begin(root, LogGrpc.getAppendStreamMethod());
            put(root, 0);
        });
    }

    @Test
    void shouldServeOtherUsersWhileOneOpensAllTheCallsItCan() {
        fillWithIdleCalls(() -> as("eve"));

        assertThat(ended).extracting(Status::getDescription).contains(ApiError.TOO_MANY_REQUESTS.text());
        assertThat(budgets.connections().used())
                .isLessThan(budgets.connections().limit() * 3 / 4);
        put(as("bob"), 0);
        put(as("root"), 0);
    }

    @Test
    void shouldCancelCallsWithoutALoginAtTheirDeadline() {
        begin(as("eve"), LogGrpc.getAppendStreamMethod());
        List<MethodDescriptor<?, ?>> methods = List.of(
                LogGrpc.getAppendStreamMethod(), MachineGrpc.getSubmitStreamMethod(), WatchGrpc.getWatchMethod());

        methods.forEach(method -> begin(connect(), method));

        Await.until("they end", () -> ended.size() >= methods.size());
        assertThat(ended)
                .extracting(Status::getDescription)
                .containsOnly(ApiError.USER_NAME_EMPTY.text())
                .hasSameSizeAs(methods);
    }

    @Test
    void shouldKeepWritesWithoutALoginOutOfTheRaftLogAndTheRequestBudget() {
        assertThat(TestServer.error(() -> put(connect(), 0))).isEqualTo(TestServer.wire(ApiError.USER_NAME_EMPTY));
        int barriers = run.server.peer.barriers.get("linearizable");
        assertThat(TestServer.error(() -> put(connect(), 1 << 20)))
                .isEqualTo(TestServer.wire(ApiError.USER_NAME_EMPTY));

        PutRequest inflating = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("e"))
                .setValue(ByteString.copyFrom(new byte[100_000]))
                .build();
        assertThat(TestServer.error(() -> patient(KVGrpc.newBlockingStub(connect()))
                        .withCompression("gzip")
                        .put(inflating)))
                .isEqualTo(TestServer.wire(ApiError.USER_NAME_EMPTY));

        assertThat(run.server.peer.proposed).isEmpty();
        assertThat(run.server.peer.barriers.get("linearizable"))
                .as("the large ones reached no handler")
                .isEqualTo(barriers);
    }

    @Test
    void shouldAcceptAWriteWithoutALoginOnAPeerThatHasNotAppliedAuthDisable() throws Exception {
        run.server.peer.barrier = new CompletableFuture<>();
        Future<PutResponse> put = patient(KVGrpc.newFutureStub(connect()))
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .build());
        Await.until("it asks the leader", () -> run.server.peer.barriers.containsKey("linearizable"));

        run.apply(Envelope.of(new DisableAuth()).with(new Principal("root", 0)));
        run.server.peer.barrier.complete(null);

        assertThat(Await.result(put).getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void shouldReadOnlyASmallJsonBodyWithoutALogin() throws Exception {
        int port = ((InetSocketAddress) run.server.address()).getPort();
        HttpRequest put = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/v3/kv/put"))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Await.LONG)
                .POST(HttpRequest.BodyPublishers.ofString(
                        "{\"key\": \"ZQ==\", \"value\": \"" + "A".repeat(100_000) + "\"}"))
                .build();

        assertThat(HttpClient.newHttpClient()
                        .send(put, HttpResponse.BodyHandlers.ofString())
                        .body())
                .contains(ApiError.USER_NAME_EMPTY.text());
        assertThat(run.server.peer.barriers).as("it reached no handler").doesNotContainKey("linearizable");
    }

    @Test
    void shouldLeaveFollowersForOtherUsers() {
        Stream.generate(() -> run.server.subscriptions.add(LOG, Tenant.user("eve"), () -> {}))
                .takeWhile(Objects::nonNull)
                .forEach(added -> {});
        long ofEve = run.server.subscriptions.count();

        follow(as("eve"));
        Await.until("it is refused", () -> !ended.isEmpty());
        follow(as("bob"));
        follow(as("root"));

        Await.until("the others follow", () -> run.server.subscriptions.count() == ofEve + 2);
        assertThat(ended).extracting(Status::getDescription).containsExactly(ApiError.TOO_MANY_SUBSCRIBERS.text());
    }

    private void follow(Channel channel) {
        begin(channel, LogGrpc.getFollowMethod())
                .sendMessage(FollowRequest.newBuilder()
                        .setCreate(ReadRequest.newBuilder().setLog(LOG.text()))
                        .build());
    }

    @Test
    void shouldCloseAFollowStreamWithItsToken() {
        follow(as("eve"));
        Await.until("it follows", () -> run.server.subscriptions.count() == 1);

        run.apply(Envelope.of(new DisableAuth()).with(new Principal("root", 0)));
        run.apply(new EnableAuth(new TokenKey(Bytes.utf8("another key"))));

        Await.until("it ends", () -> !ended.isEmpty());
        assertThat(ended.element().getDescription()).isEqualTo(ApiError.INVALID_TOKEN.text());
    }
}

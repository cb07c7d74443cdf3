package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.AuthenticateResponse;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.Watches.WatchListener;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Uses real gRPC, with a server that accepts only the last token it issued. */
class LoginIT {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final AtomicInteger logins = new AtomicInteger();
    private final AtomicInteger puts = new AtomicInteger();
    private volatile String valid = "none yet";
    private volatile Status refusal = Status.UNAUTHENTICATED.withDescription("etcdserver: invalid auth token");
    private volatile boolean enabled = true;
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new Users())
                .addService(new Changes())
                .addService(ServerInterceptors.intercept(new Keys(), new Guard()))
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private CairnClient client(String password) {
        return CairnClient.builder(List.of("127.0.0.1:" + server.getPort()))
                .requestTimeout(Duration.ofSeconds(60))
                .user("eve", password)
                .build();
    }

    @Test
    void shouldLogInOnceForManyCalls() {
        try (CairnClient client = client("secret")) {
            List<CompletableFuture<?>> all = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                all.add(CompletableFuture.runAsync(() -> client.kv().put("a", "1")));
            }
            all.forEach(CompletableFuture::join);
            assertEquals(1, logins.get());
        }
    }

    @Test
    void shouldLogInAgainWhenTheTokenHasExpired() {
        try (CairnClient client = client("secret")) {
            client.kv().put("a", "1");
            for (Status ended : List.of(
                    refusal,
                    Status.INVALID_ARGUMENT.withDescription("etcdserver: revision of auth store is old"),
                    Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty"))) {
                refusal = ended;
                valid = "another";
                int before = puts.get();
                client.kv().put("a", "1");
                assertEquals(before + 1, puts.get(), ended::toString);
            }
            assertEquals(4, logins.get());
        }
    }

    /**
     * After a failover, the new peer may consider the token expired because that peer has never seen the token in use.
     */
    @Test
    void shouldLogInAgainForAWatch() throws Exception {
        CompletableFuture<String> told = new CompletableFuture<>();
        try (CairnClient client = client("secret")) {
            client.kv().put("a", "1");
            valid = "another";
            client.watches().start(KeyRange.all(), WatchOptions.DEFAULTS, new WatchListener() {
                @Override
                public void events(WatchEvents events) {
                    told.complete("events");
                }

                @Override
                public void ended(CairnException why) {
                    told.complete("ended: " + why);
                }
            });
            assertEquals("events", told.get(60, TimeUnit.SECONDS));
            assertEquals(2, logins.get());
        }
    }

    @Test
    void shouldNotWaitForALoginAtAnotherPeer() throws IOException {
        String living = "127.0.0.1:" + server.getPort();
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                CairnClient client = client("secret")) {
            CompletableFuture<?> stuck = client.status().async().etcd("127.0.0.1:" + silent.getLocalPort());
            CairnException response =
                    assertThrows(CairnException.class, () -> client.status().etcd(living));
            assertEquals(CairnException.Kind.UNIMPLEMENTED, response.kind(), "only a server says this");
            assertFalse(stuck.isDone());
        }
    }

    @Test
    void shouldFailWhenThePasswordIsWrong() {
        try (CairnClient client = client("wrong")) {
            CairnException failure =
                    assertThrows(CairnException.class, () -> client.kv().put("a", "1"));
            assertEquals("etcdserver: authentication failed, invalid user ID or password", failure.getMessage());
            assertEquals(Applied.NO, failure.applied());
            assertEquals(0, puts.get());
        }
    }

    @Test
    void shouldWorkWhileAuthenticationIsOff() {
        enabled = false;
        try (CairnClient client = client("secret")) {
            client.kv().put("a", "1");
            client.kv().put("a", "1");
            assertEquals(1, logins.get());
            enabled = true;
            refusal = Status.INVALID_ARGUMENT.withDescription("etcdserver: user name is empty");
            client.kv().put("a", "1");
            assertEquals(3, puts.get());
        }
    }

    private final class Users extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> reply) {
            int number = logins.incrementAndGet();
            if (!enabled) {
                reply.onError(Status.FAILED_PRECONDITION
                        .withDescription("etcdserver: authentication is not enabled")
                        .asRuntimeException());
            } else if (!request.getName().equals("eve")
                    || !request.getPassword().equals("secret")) {
                reply.onError(Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: authentication failed, invalid user ID or password")
                        .asRuntimeException());
            } else {
                valid = "token " + number;
                reply.onNext(AuthenticateResponse.newBuilder().setToken(valid).build());
                reply.onCompleted();
            }
        }
    }

    /** Rejects a watch as etcd does: creates it, then cancels it with the reason. */
    private final class Changes extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            boolean known = logins.get() > 1;
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    responses.onNext(WatchResponse.newBuilder()
                            .setCreated(true)
                            .setCanceled(!known)
                            .setCancelReason(
                                    known ? "" : "rpc error: code = Unauthenticated desc = " + refusal.getDescription())
                            .build());
                    if (known) {
                        responses.onNext(WatchResponse.newBuilder()
                                .addEvents(Event.getDefaultInstance())
                                .build());
                    }
                }

                @Override
                public void onError(Throwable gone) {}

                @Override
                public void onCompleted() {}
            };
        }
    }

    private final class Keys extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> reply) {
            puts.incrementAndGet();
            reply.onNext(PutResponse.getDefaultInstance());
            reply.onCompleted();
        }
    }

    /** Rejects a call before reading the request, as Cairn does. */
    private final class Guard implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            if (!enabled || valid.equals(headers.get(TOKEN))) {
                return next.startCall(call, headers);
            }
            call.close(refusal, new Metadata());
            return new ServerCall.Listener<>() {};
        }
    }
}

package io.cairn.server.port.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.AuthenticateResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.LockRequest;
import io.cairn.api.etcd.lock.LockResponse;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.port.gateway.Gateway.OpenCalls;
import io.cairn.server.port.http.ClientPort;
import io.cairn.server.port.http.HttpEndpoints;
import io.cairn.server.rpc.FakePeer;
import io.cairn.store.model.Tenant;
import io.cairn.testkit.Await;
import io.grpc.Context;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The real HTTP server on loopback, over scripted services. */
class GatewayIT {
    private static final String CREATE = "{\"create_request\":{\"key\":\"YQ==\"}}";

    private static final ByteString LARGE = ByteString.copyFromUtf8("large");
    private static final int LARGE_BYTES = 24 << 20;

    private static final int PACE_BYTES = 128 << 10;

    private static final int WATCHERS = 3000;

    private final HttpClient client = HttpClient.newHttpClient();
    private final BlockingQueue<ServerCallStreamObserver<WatchResponse>> watches =
            new ArrayBlockingQueue<>(2 * WATCHERS);
    private final BlockingQueue<Context> contexts = new ArrayBlockingQueue<>(2 * WATCHERS);
    private Server services;
    private Gateway gateway;
    private HttpEndpoints endpoints;
    private ClientPort clientPort;

    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        services = InProcessServerBuilder.forName(name)
                .addService(new Kv())
                .addService(new Watches())
                .addService(new Leases())
                .addService(new Locks())
                .addService(new Logins())
                .directExecutor()
                .build()
                .start();
        gateway = new Gateway(
                callbacks -> InProcessChannelBuilder.forName(name)
                        .executor(callbacks)
                        .build(),
                headers -> Tenant.ADMIN);
        FakePeer peer = new FakePeer();
        endpoints = new HttpEndpoints(
                TestBudgets.ample(), peer, peer, new MetricRegistry(), () -> "{}", CompletableFuture::new);
        clientPort = new ClientPort(endpoints.forClientPort(gateway, ClientPort.guard("*"), 16 << 20));
    }

    @AfterEach
    void stop() {
        services.shutdownNow();
        gateway.close();
        endpoints.close(Duration.ZERO);
        clientPort.close();
    }

    @Test
    void shouldRespondOnceToAUnaryCall() throws Exception {
        HttpResponse<String> put = post("/v3/kv/put", "{\"key\":\"YQ==\",\"lease\":\"5\"}");
        assertEquals("{\"header\":{\"revision\":\"5\"}}", put.body());
        assertEquals(200, put.statusCode());
        assertEquals(
                "application/json", put.headers().firstValue("Content-Type").orElseThrow());
        assertEquals(
                "*", put.headers().firstValue("Access-Control-Allow-Origin").orElseThrow());
        assertEquals(
                "{\"header\":{\"revision\":\"5\"}}",
                post("/v3beta/kv/put", "{\"lease\":5}").body());
    }

    @Test
    void shouldFormatErrorsLikeEtcd() throws Exception {
        for (Status.Code code : Status.Code.values()) {
            if (code != Status.Code.OK) {
                HttpResponse<String> rejected = post("/v3/kv/put", "{\"lease\":" + -code.value() + "}");
                assertEquals("{\"code\":" + code.value() + ",\"message\":\"no: " + code + "\"}", rejected.body());
                assertEquals(ProtoJson.httpStatus(code), rejected.statusCode());
            }
        }
        assertResponse(404, "{\"code\":5,\"message\":\"Not Found\"}", post("/v3/kv/nothing", "{}"));
        assertResponse(400, 3, post("/v3/kv/put", "{\"key\":"));
        assertResponse(501, 12, post("/v3/kv/deleterange", "{}"));
        HttpResponse<String> get = client.send(request("/v3/kv/put").GET().build(), BodyHandlers.ofString());
        assertResponse(501, "{\"code\":12,\"message\":\"Method Not Allowed\"}", get);
        HttpResponse<String> options = client.send(
                request("/v3/kv/put").method("OPTIONS", BodyPublishers.noBody()).build(), BodyHandlers.ofString());
        assertResponse(200, "", options);
    }

    @Test
    void shouldAllowTheGatewaysHeadersInAPreflight() throws Exception {
        HttpRequest preflight = request("/v3/log/append")
                .header("Origin", "https://app.example")
                .method("OPTIONS", BodyPublishers.noBody())
                .build();
        HttpResponse<String> response = client.send(preflight, BodyHandlers.ofString());
        assertEquals(
                List.of("accept, content-type, authorization, grpc-timeout, idempotency-key, last-event-id"),
                response.headers().allValues("Access-Control-Allow-Headers"));
    }

    @Test
    void shouldNameWhatIsWrongWithTheBodyOfEveryPath() throws Exception {
        for (Map.Entry<String, Route> route : new Routes().all().entrySet()) {
            if (route.getValue().httpMethod().equals("POST")) {
                byte[] latin1 = "{\n\"name\": \"caf\u00e9\"}".getBytes(StandardCharsets.ISO_8859_1);
                HttpRequest.Builder post = request(route.getKey()).POST(BodyPublishers.ofByteArray(latin1));
                assertRejected(post, "line 2 of the body is not valid UTF-8");
                assertRejected(post.header("Content-Encoding", "gzip"), "send the body uncompressed");
            }
        }
    }

    @Test
    void shouldNameARepeatedQueryParameter() throws Exception {
        assertRejected(request("/v3/log/follow?log=a&last=1&last=2").GET(), "last is given more than once");
    }

    private void assertRejected(HttpRequest.Builder request, String cause) throws Exception {
        HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
        assertEquals(400, response.statusCode(), response.toString());
        assertTrue(response.body().contains(cause), response + response.body());
    }

    @Test
    void shouldRejectABodyThatIsTooLarge() throws Exception {
        HttpResponse<String> rejected = post("/v3/kv/put", "{" + " ".repeat(16 << 20) + "}");
        assertResponse(429, 8, rejected);
    }

    @Test
    void shouldKeepTheClientsDeadline() throws Exception {
        HttpRequest request = request("/v3/kv/range")
                .header("Grpc-Timeout", "100m")
                .POST(BodyPublishers.ofString("{}"))
                .build();
        assertResponse(504, 4, client.send(request, BodyHandlers.ofString()));
    }

    @Test
    void shouldRespondToEachMessageOfABody() throws Exception {
        HttpResponse<String> beats = post("/v3/lease/keepalive", "{\"ID\":7}{\"ID\":\"8\"}");
        assertResponse(
                200, "{\"result\":{\"ID\":\"7\",\"TTL\":\"9\"}}\n{\"result\":{\"ID\":\"8\",\"TTL\":\"9\"}}\n", beats);
        HttpResponse<String> lost = post("/v3/lease/keepalive", "{\"ID\":7}{\"ID\":0}");
        String error = "{\"error\":{\"code\":14,\"message\":\"etcdserver: no leader\"}}\n";
        assertResponse(200, "{\"result\":{\"ID\":\"7\",\"TTL\":\"9\"}}\n" + error, lost);
        assertResponse(503, error, post("/v3/lease/keepalive", "{}"));
    }

    @Test
    void shouldStreamUntilTheClientDisconnects() throws Exception {
        HttpResponse<InputStream> stream = watch();
        ServerCallStreamObserver<WatchResponse> watch = next(watches);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(stream.body(), StandardCharsets.UTF_8))) {
            assertEquals("{\"result\":{\"created\":true}}", lines.readLine());
            for (int i = 1; i <= 100; i++) {
                watch.onNext(WatchResponse.newBuilder().setWatchId(i).build());
                assertEquals("{\"result\":{\"watch_id\":\"" + i + "\"}}", lines.readLine());
            }
        }
        assertCancelled(next(contexts));
        assertNoCalls();
    }

    /** Nothing is sent to these clients, so only the closed connection shows that they are gone. */
    @Test
    void shouldDetectADisconnectImmediately() throws Exception {
        for (String path : List.of("/v3/watch", "/v3/lock/lock")) {
            Socket socket = send(path, path.endsWith("watch") ? CREATE : "{}");
            Context context;
            try (socket) {
                context = next(contexts);
                assertFalse(context.isCancelled());
            }
            assertCancelled(context);
            assertNoCalls();
        }
    }

    /** Forwarding the header would cause an uncaught exception. */
    @Test
    void shouldNotForwardReservedGrpcHeaders() throws Exception {
        HttpRequest request = request("/v3/watch")
                .header("Grpc-Metadata-Grpc-Timeout", "no timeout")
                .POST(BodyPublishers.ofString(CREATE))
                .build();
        var response = client.sendAsync(request, BodyHandlers.ofString());
        next(watches).onCompleted();
        assertEquals(200, response.get(60, TimeUnit.SECONDS).statusCode());
        assertNoCalls();
    }

    @Test
    void shouldServeOthersWhileThousandsWatch() throws Exception {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < WATCHERS; i++) {
                idle.add(send("/v3/watch", CREATE));
            }
            for (int i = 0; i < WATCHERS; i++) {
                next(watches);
            }
            assertResponse(200, "{\"header\":{\"revision\":\"5\"}}", post("/v3/kv/put", "{\"lease\":5}"));
            assertCalls(WATCHERS);
            HttpResponse<String> live = client.send(request("/livez").GET().build(), BodyHandlers.ofString());
            assertEquals(200, live.statusCode());
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
        assertNoCalls();
    }

    @Test
    void shouldRejectCallsAboveTheConcurrencyLimit() throws Exception {
        List<Socket> unresponsive = new ArrayList<>();
        try {
            for (int i = 0; i < OpenCalls.WORKING_MAX; i++) {
                unresponsive.add(send("/v3/kv/range", "{}"));
            }
            assertCalls(OpenCalls.WORKING_MAX);
            assertResponse(429, 8, post("/v3/kv/put", "{\"lease\":5}"));
        } finally {
            for (Socket socket : unresponsive) {
                socket.close();
            }
        }
        assertNoCalls();
        assertResponse(200, "{\"header\":{\"revision\":\"5\"}}", post("/v3/kv/put", "{\"lease\":5}"));
    }

    @Test
    void shouldServeOthersWhileManyLoginsWait() throws Exception {
        List<Socket> logins = new ArrayList<>();
        try {
            for (int i = 0; i < OpenCalls.WORKING_MAX; i++) {
                logins.add(send("/v3/auth/authenticate", "{}"));
            }
            assertCalls(OpenCalls.WORKING_MAX);
            assertResponse(200, "{\"header\":{\"revision\":\"5\"}}", post("/v3/kv/put", "{\"lease\":5}"));
        } finally {
            for (Socket socket : logins) {
                socket.close();
            }
        }
        assertNoCalls();
    }

    @Test
    void shouldDisconnectAClientThatDoesNotRead() throws Exception {
        try (Socket stalled = send("/v3/watch", CREATE)) {
            ServerCallStreamObserver<WatchResponse> watch = next(watches);
            Context context = next(contexts);
            WatchResponse large = WatchResponse.newBuilder()
                    .setCancelReason("x".repeat(1 << 20))
                    .build();
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            int sent = 0;
            while (!context.isCancelled() && System.nanoTime() < deadline) {
                if (watch.isReady()) {
                    watch.onNext(large);
                    sent++;
                }
                Await.pause(Duration.ofMillis(1));
            }
            assertTrue(context.isCancelled(), "still there after " + sent);
            assertTrue(sent < 64, sent + " MiB were taken for a client that reads nothing");
            assertTrue(stalled.isConnected());
        }
        assertNoCalls();
    }

    @Test
    void shouldSendAllToAClientThatReadsSlowly() throws Exception {
        String get = "{\"key\":\"bGFyZ2U=\"}";
        try (Socket slow = send("/v3/kv/range", get)) {
            slow.setReceiveBufferSize(1 << 20);
            InputStream response = slow.getInputStream();
            byte[] some = new byte[PACE_BYTES];
            long read = 0;
            String end = "";
            // Reading takes about ten seconds in total, which is longer than the write timeout for a single chunk.
            while (!end.endsWith("}\r\n0\r\n\r\n")) {
                int length = response.read(some);
                assertTrue(length > 0, "cut off after " + read);
                read += length;
                end += new String(some, 0, length, StandardCharsets.US_ASCII);
                end = end.substring(Math.max(0, end.length() - 16));
                Await.pause(Duration.ofMillis(30));
            }
            assertTrue(read > LARGE_BYTES, "only " + read);
        }
    }

    @Test
    void shouldCloseStreamsWhenItStops() throws Exception {
        HttpResponse<InputStream> stream = watch();
        gateway.close();
        String last = new String(stream.body().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(last.contains("\"created\":true"), last);
        assertTrue(last.contains("{\"error\":{\"code\":1,\"message\":\"the server is stopping\"}}"), last);
    }

    /** Headers come with the first message. */
    private HttpResponse<InputStream> watch() throws Exception {
        var response = client.sendAsync(
                request("/v3/watch").POST(BodyPublishers.ofString(CREATE)).build(), BodyHandlers.ofInputStream());
        ServerCallStreamObserver<WatchResponse> watch = next(watches);
        watch.onNext(WatchResponse.newBuilder().setCreated(true).build());
        watches.add(watch);
        HttpResponse<InputStream> stream = response.get(60, TimeUnit.SECONDS);
        assertEquals(200, stream.statusCode());
        return stream;
    }

    private static void assertCancelled(Context context) {
        Await.until("the call is cancelled", context::isCancelled);
    }

    private void assertNoCalls() {
        assertCalls(0);
    }

    /** A client gets its response slightly before the call releases its slot. */
    private void assertCalls(int expected) {
        Await.passes(() -> assertEquals(expected, gateway.callsInProgress()));
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        T next = queue.poll(60, TimeUnit.SECONDS);
        assertTrue(next != null, "the service was not called");
        return next;
    }

    private Socket send(String path, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), clientPort.port());
        socket.setReceiveBufferSize(64 << 10);
        String request =
                "POST " + path + " HTTP/1.1\r\nHost: x\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return client.send(request(path).POST(BodyPublishers.ofString(body)).build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        URI uri = URI.create("http://127.0.0.1:" + clientPort.port() + path);
        return HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(60));
    }

    private static void assertResponse(int status, String body, HttpResponse<String> response) {
        assertEquals(body, response.body());
        assertEquals(status, response.statusCode());
    }

    private static void assertResponse(int status, int code, HttpResponse<String> response) {
        assertTrue(response.body().startsWith("{\"code\":" + code + ","), response.body());
        assertEquals(status, response.statusCode());
    }

    /** A put returns its lease ID as the revision. If the ID is -N, the put fails with the gRPC status code N. */
    private static final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> call) {
            if (request.getLease() < 0) {
                Status status = Status.fromCodeValue((int) -request.getLease());
                call.onError(status.withDescription("no: " + status.getCode()).asRuntimeException());
                return;
            }
            call.onNext(PutResponse.newBuilder()
                    .setHeader(ResponseHeader.newBuilder().setRevision(request.getLease()))
                    .build());
            call.onCompleted();
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
            // Requests for other keys never get a response.
            if (request.getKey().equals(LARGE)) {
                ByteString value = ByteString.copyFrom(new byte[LARGE_BYTES]);
                call.onNext(RangeResponse.newBuilder()
                        .addKvs(KeyValue.newBuilder().setValue(value))
                        .build());
                call.onCompleted();
            }
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> call) {
            contexts.add(Context.current());
            watches.add((ServerCallStreamObserver<WatchResponse>) call);
            return new Ignoring<>(call);
        }
    }

    /** Never responds to a login. */
    private final class Logins extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
            contexts.add(Context.current());
        }
    }

    /** Never grants a lock. */
    private final class Locks extends LockGrpc.LockImplBase {
        @Override
        public void lock(LockRequest request, StreamObserver<LockResponse> call) {
            contexts.add(Context.current());
        }
    }

    private static final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
            return new Ignoring<>(call) {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    if (request.getID() == 0) {
                        call.onError(Status.UNAVAILABLE
                                .withDescription("etcdserver: no leader")
                                .asRuntimeException());
                    } else {
                        call.onNext(LeaseKeepAliveResponse.newBuilder()
                                .setID(request.getID())
                                .setTTL(9)
                                .build());
                    }
                }
            };
        }
    }

    private static class Ignoring<Q> implements StreamObserver<Q> {
        private final StreamObserver<?> call;

        Ignoring(StreamObserver<?> call) {
            this.call = call;
        }

        @Override
        public void onNext(Q request) {}

        @Override
        public void onError(Throwable gone) {}

        @Override
        public void onCompleted() {
            call.onCompleted();
        }
    }
}

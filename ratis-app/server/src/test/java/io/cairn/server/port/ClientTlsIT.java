package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.TestServer;
import io.cairn.testkit.Await;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.cairn.tls.Profile.Use;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TestCertificates;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.cairn.tls.endpoint.TlsFiles;
import io.cairn.tls.endpoint.TlsProtocols;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.stub.BlockingClientCall;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The client port with TLS, under real handshakes. */
class ClientTlsIT {
    private static final long CALL_SECONDS = 60;
    private static final int SILENT_MILLIS = 10_000;

    @TempDir
    private Path directory;

    private TestCertificates certificates;
    private @Nullable LiveCredentials live;
    private @Nullable StoreServer run;

    @BeforeEach
    void write() throws IOException {
        certificates = new TestCertificates(directory);
    }

    @AfterEach
    void close() {
        if (run != null) {
            run.close();
        }
        if (live != null) {
            live.close();
        }
    }

    private TestServer serve(TlsFiles files) throws IOException {
        live = LiveCredentials.forClients(files);
        run = new StoreServer(directory.resolve("store"), new TestServer(live, grpc(certificates.client("root"))));
        return run.server;
    }

    private SslContext grpc(@Nullable Issued shown) throws IOException {
        return GrpcSslContexts.configure(certificates.forClient(shown), SslProvider.JDK)
                .build();
    }

    private static void put(Channel channel, String key) {
        KVGrpc.newBlockingStub(channel)
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build());
    }

    private static HttpResponse<String> put(HttpClient client, InetSocketAddress address, String... headers)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + address.getPort() + "/v3/kv/put"))
                .timeout(Duration.ofSeconds(CALL_SECONDS))
                .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"));
        return client.send((headers.length == 0 ? request : request.headers(headers)).build(), BodyHandlers.ofString());
    }

    private HttpClient http(@Nullable Issued shown) throws IOException {
        return HttpClient.newBuilder().sslContext(certificates.context(shown)).build();
    }

    private static InetSocketAddress address(TestServer server) {
        return (InetSocketAddress) server.address();
    }

    /** Java's client offers HTTP/2 as well, as curl does. */
    @Test
    void shouldSpeakGrpcAndHttpOnOnePort() throws Exception {
        TestServer server = serve(certificates.withoutClientCertificates());
        put(server.channel, "k");
        HttpResponse<String> json = put(http(null), address(server));
        assertEquals(200, json.statusCode(), json.body());
        assertEquals(Version.HTTP_1_1, json.version());
        put(server.channel, "k");
    }

    /** An API on the plaintext port would bypass TLS and client certificates. */
    @Test
    void shouldServeNoApiOnThePlainPort() throws Exception {
        TestServer server = serve(certificates.withoutClientCertificates());
        String plain = "http://127.0.0.1:" + server.httpAddress().getPort();
        HttpRequest put = HttpRequest.newBuilder(URI.create(plain + "/v3/kv/put"))
                .POST(BodyPublishers.ofString("{\"key\":\"aw==\"}"))
                .build();
        HttpClient client = HttpClient.newHttpClient();
        assertEquals(404, client.send(put, BodyHandlers.ofString()).statusCode());
        HttpRequest health =
                HttpRequest.newBuilder(URI.create(plain + "/livez")).build();
        assertEquals(200, client.send(health, BodyHandlers.ofString()).statusCode());
        assertEquals(List.of(), run.keys());
    }

    @Test
    void shouldRejectClientsWithoutAValidCertificate() throws Exception {
        TestServer server = serve(certificates.withClientCertificates(false));
        put(server.channel, "k");
        assertEquals(200, put(http(certificates.client("")), address(server)).statusCode());
        for (Map.Entry<String, @Nullable Issued> bad : badCertificates().entrySet()) {
            ManagedChannel channel = server.channel(grpc(bad.getValue()));
            Status rejection = assertThrows(StatusRuntimeException.class, () -> put(channel, "k"), bad.getKey())
                    .getStatus();
            channel.shutdownNow();
            assertEquals(Status.Code.UNAVAILABLE, rejection.getCode(), bad.getKey());
            HttpClient client = http(bad.getValue());
            assertThrows(IOException.class, () -> put(client, address(server)), bad.getKey());
        }
        put(server.channel, "k");
    }

    private Map<String, @Nullable Issued> badCertificates() {
        Instant now = Instant.now();
        Instant before = now.minusSeconds(3600);
        Instant after = now.plusSeconds(3600);
        Map<String, @Nullable Issued> bad = new LinkedHashMap<>();
        bad.put("none", null);
        bad.put(
                "of another authority",
                Authority.create("foreign", Duration.ofHours(1)).issue(Profile.ofClient("root", Duration.ofHours(1))));
        bad.put("expired", issue(Set.of(Use.CLIENT), before, now.minusSeconds(1)));
        bad.put("not yet valid", issue(Set.of(Use.CLIENT), after, after.plusSeconds(1)));
        bad.put("for servers", issue(Set.of(Use.SERVER), before, after));
        return bad;
    }

    private Issued issue(Set<Use> uses, Instant from, Instant until) {
        return certificates.authority().issue(new Profile("CN=root", List.of(), uses, from, until));
    }

    @Test
    void shouldUseTheCommonNameAsTheUser() throws Exception {
        TestServer server = serve(certificates.withClientCertificates(true));
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(server.channel);
        for (String user : List.of("root", "eve")) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setPassword(user)
                    .build());
        }
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());

        put(server.channel, "k");
        for (String user : List.of("eve", "unknown", "")) {
            ManagedChannel channel = server.channel(grpc(certificates.client(user)));
            assertEquals(TestServer.wire(ApiError.PERMISSION_DENIED), TestServer.error(() -> put(channel, "k")), user);
            channel.shutdownNow();
        }
        String token = auth.authenticate(AuthenticateRequest.newBuilder()
                        .setName("root")
                        .setPassword("root")
                        .build())
                .getToken();
        // The JSON API does not authenticate by certificate, so it must reject a certificate with a common name.
        HttpResponse<String> named = put(http(certificates.client("root")), address(server), "Authorization", token);
        assertEquals(400, named.statusCode());
        assertTrue(named.body().startsWith("CommonName of client"), named.body());
        HttpClient nameless = http(certificates.client(""));
        assertEquals(400, put(nameless, address(server)).statusCode());
        assertEquals(200, put(nameless, address(server), "Authorization", token).statusCode());
    }

    @Test
    void shouldNeitherMixPlainWithTlsNorTlsWithPlain() throws Exception {
        TestServer server = serve(certificates.withoutClientCertificates());
        try (Socket plain = new Socket("127.0.0.1", address(server).getPort())) {
            plain.setSoTimeout(3 * SILENT_MILLIS);
            plain.getOutputStream().write("GET /livez HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            String response = new String(plain.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
            assertTrue(!response.contains("HTTP"), response);
        }
        ManagedChannel channel = server.channel((SslContext) null);
        assertThrows(StatusRuntimeException.class, () -> put(channel, "k"));
        channel.shutdownNow();
        try (TestServer without = new TestServer()) {
            HttpClient client = http(null);
            // The JDK reports a failed handshake or a closed connection, whichever it notices first.
            IOException refused = assertThrows(IOException.class, () -> put(client, address(without)));
            assertFalse(refused instanceof HttpTimeoutException, refused::toString);
        }
    }

    @Test
    @Tag("slow")
    void shouldCloseAHandshakeThatDoesNotComplete() throws Exception {
        TestServer server = serve(certificates.withoutClientCertificates());
        try (Socket silent = new Socket("127.0.0.1", address(server).getPort())) {
            silent.setSoTimeout(3 * SILENT_MILLIS);
            long start = System.nanoTime();
            assertEquals(-1, silent.getInputStream().read());
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            assertTrue(millis > SILENT_MILLIS / 2, "too soon: " + millis + " ms");
        }
    }

    /** Revocation applies to established connections as well as new ones. */
    @Test
    void shouldDisconnectRevokedClients() throws Exception {
        TestServer server = serve(certificates.withRevocations());
        Issued lost = certificates.client("lost");
        ManagedChannel channel = server.channel(grpc(lost));
        put(channel, "k");
        ConnectivityState ready = channel.getState(false);
        assertEquals(ConnectivityState.READY, ready);
        CountDownLatch parted = new CountDownLatch(1);
        channel.notifyWhenStateChanged(ready, parted::countDown);

        certificates.revoke(lost);

        assertTrue(parted.await(CALL_SECONDS, TimeUnit.SECONDS), "still connected");
        assertThrows(StatusRuntimeException.class, () -> put(channel, "k"));
        channel.shutdownNow();
        put(server.channel, "k");
    }

    @Test
    void shouldCloseTheOpenStreamsOfARevokedClient() throws Exception {
        TestServer server = serve(certificates.withRevocations());
        Issued lost = certificates.client("lost");
        List<CompletableFuture<?>> ends = watch(server, lost);
        List<CompletableFuture<?>> others = watch(server, certificates.client("good"));

        certificates.revoke(lost);

        Await.until("both watches end", () -> ends.stream().allMatch(CompletableFuture::isDone));
        put(server.channel, "k");
        assertTrue(others.stream().noneMatch(CompletableFuture::isDone));
    }

    /**
     * The CA's removal must take effect even though the revocation list is still from that CA, and the port's key file
     * is temporarily empty.
     */
    @Test
    void shouldDisconnectTheClientsOfARemovedAuthority() throws Exception {
        TlsFiles files = certificates.withRevocations();
        Issued old = certificates.client("old");
        certificates.changeAuthority();
        Issued port = certificates.renew();
        TestServer server = serve(files);
        List<CompletableFuture<?>> ends = watch(server, old);
        List<CompletableFuture<?>> others = watch(server, certificates.client("new"));

        certificates.replace("port.key", "");
        certificates.removeOldAuthority();

        Await.until("both watches end", () -> ends.stream().allMatch(CompletableFuture::isDone));
        assertThrows(IOException.class, () -> put(http(old), address(server)));
        put(server.channel, "k");
        assertTrue(others.stream().noneMatch(CompletableFuture::isDone));
        certificates.replace("port.key", Pem.text(port.key()));
        LiveCredentials.forClients(files).close();
    }

    /** Opens one watch over gRPC and one over HTTP. Each future completes when its watch is closed. */
    private List<CompletableFuture<?>> watch(TestServer server, Issued client) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> call =
                WatchGrpc.newBlockingV2Stub(server.channel(grpc(client))).watch();
        call.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("w")))
                .build());
        assertTrue(call.read(CALL_SECONDS, TimeUnit.SECONDS).getCreated());

        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("https://127.0.0.1:" + address(server).getPort() + "/v3/watch"))
                .POST(BodyPublishers.ofString("{\"create_request\":{\"key\":\"dw==\"}}"))
                .build();
        HttpResponse<InputStream> json = http(client).send(request, BodyHandlers.ofInputStream());
        assertEquals(200, json.statusCode());
        return List.of(inBackground(call::read), inBackground(json.body()::readAllBytes));
    }

    private static CompletableFuture<?> inBackground(Callable<?> read) {
        return CompletableFuture.runAsync(new FutureTask<>(read), task -> DaemonThreads.start("reader", task));
    }

    @Test
    void shouldOfferOnlyTheConfiguredVersions() throws Exception {
        TlsProtocols old = new TlsProtocols(List.of("TLSv1.2"), List.of("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384"));
        live = LiveCredentials.forClients(certificates.withoutClientCertificates());
        SSLEngine engine = new TlsEndpoint(live, old)
                .serverHandler(ByteBufAllocator.DEFAULT)
                .engine();
        List<String> versions = Stream.of(engine.getEnabledProtocols())
                .filter(version -> version.startsWith("TLS"))
                .toList();
        assertEquals(List.of("TLSv1.2"), versions);
        assertEquals(old.cipherSuites(), List.of(engine.getEnabledCipherSuites()));
    }

    /** BoringSSL does not support this suite. */
    @Test
    void shouldOfferEachConfiguredCipherSuite() throws Exception {
        TlsProtocols rare = new TlsProtocols(List.of("TLSv1.2"), List.of("TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384"));
        live = LiveCredentials.forClients(certificates.withoutClientCertificates());
        SSLEngine engine = new TlsEndpoint(live, rare)
                .serverHandler(ByteBufAllocator.DEFAULT)
                .engine();
        assertEquals(rare.cipherSuites(), List.of(engine.getEnabledCipherSuites()));
    }

    /** The certificate, key and CA are rotated while clients make calls over old and new connections. */
    @Test
    void shouldReloadCertificatesWithoutAFailedCall() throws Exception {
        TestServer server = serve(certificates.withClientCertificates(false));
        Issued client = certificates.client("old");
        SslContext trustsOld = grpc(client);
        for (int round = 0; round < 2; round++) {
            if (round == 1) {
                certificates.changeAuthority();
            }
            X509Certificate next = certificates.renew().certificate();
            SslContext trusts = round == 0 ? trustsOld : grpc(client);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CALL_SECONDS);
            while (!next.equals(shown(address(server), client))) {
                assertTrue(System.nanoTime() < deadline, "still the old certificate");
                put(server.channel, "k");
            }
            ManagedChannel fresh = server.channel(trusts);
            put(fresh, "k");
            fresh.shutdownNow();
            put(server.channel, "k");
        }
        ManagedChannel next = server.channel(grpc(certificates.client("next")));
        put(next, "k");
        next.shutdownNow();
    }

    /** The certificate that the port presents to a new client, which may trust either CA. */
    private X509Certificate shown(InetSocketAddress address, Issued client) throws IOException {
        try (SSLSocket socket = (SSLSocket) certificates
                .contextThatTrustsAll(client)
                .getSocketFactory()
                .createSocket("127.0.0.1", address.getPort())) {
            socket.startHandshake();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }
}

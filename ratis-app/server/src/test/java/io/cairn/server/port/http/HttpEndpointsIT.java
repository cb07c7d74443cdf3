package io.cairn.server.port.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.Role;
import io.cairn.common.Version;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.FakePeer;
import io.cairn.store.model.Alarm;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpEndpointsIT {
    private final FakePeer peer = new FakePeer();
    private final MetricRegistry registry = new MetricRegistry();
    private final HttpClient client = HttpClient.newHttpClient();
    private HttpEndpoints endpoints;

    @BeforeEach
    void start() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        endpoints = new HttpEndpoints(
                TestBudgets.ample(),
                peer,
                peer,
                registry,
                () -> "{\"ready\": true}",
                () -> CompletableFuture.completedFuture("{\"members\": []}"));
        endpoints.listen(address);
    }

    @AfterEach
    void stop() {
        endpoints.close(Duration.ZERO);
        peer.assertNoViewLeft();
    }

    @Test
    void shouldServeTheStatus() throws Exception {
        assertResponse(200, "{\"ready\": true}", get("/status"));
        assertResponse(200, "{\"members\": []}", get("/cluster"));
    }

    @Test
    void shouldBeReadyWhenThePeerIs() throws Exception {
        assertResponse(200, "ok\n", get("/readyz"));
        assertResponse(200, "ok\n", get("/livez"));
        String verbose = "[+]peer ok\n"
                + "[+]data_corruption ok\n"
                + "[+]serializable_read ok\n"
                + "[+]linearizable_read ok\n"
                + "[+]non_learner ok\n"
                + "ok\n";
        assertResponse(200, verbose, get("/readyz?verbose"));
        assertResponse(200, "[+]serializable_read ok\nok\n", get("/livez?verbose"));
        assertResponse(200, "ok\n", get("/readyz/linearizable_read"));
        assertResponse(200, "ok\n", get("/livez/serializable_read"));
    }

    @Test
    void shouldReportWhyThePeerIsNotReady() throws Exception {
        peer.notReady = "fetching a snapshot";
        peer.role = Role.LISTENER;
        peer.barrier = CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));
        String reasons = "[-]peer failed: fetching a snapshot\n[+]data_corruption ok\n[+]serializable_read ok\n"
                + "[-]linearizable_read failed: NO_LEADER\n[-]non_learner failed: the peer is a learner\n";
        assertResponse(503, reasons, get("/readyz"));
        assertResponse(200, "ok\n", get("/livez"));
        assertResponse(503, "[-]linearizable_read failed: NO_LEADER\n", get("/readyz/linearizable_read"));
        assertResponse(200, "ok\n", get("/readyz?exclude=peer&exclude=linearizable_read&exclude=non_learner"));
    }

    @Test
    void shouldNotBeAliveWithoutAState() throws Exception {
        peer.localFails = UnavailableException.Reason.NOT_READY;
        assertResponse(503, "[-]serializable_read failed: NOT_READY\n", get("/livez"));
    }

    @Test
    void shouldReportHealthLikeEtcd() throws Exception {
        HttpResponse<String> healthy = get("/health");
        assertResponse(200, "{\"health\":\"true\",\"reason\":\"\"}\n", healthy);
        assertEquals(
                "application/json", healthy.headers().firstValue("Content-Type").orElseThrow());
        peer.barrier = CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        assertResponse(503, "{\"health\":\"false\",\"reason\":\"RANGE ERROR:TIMED_OUT\"}\n", get("/health"));
        peer.leader = 0;
        assertResponse(503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n", get("/health"));
        assertResponse(200, "{\"health\":\"true\",\"reason\":\"\"}\n", get("/health?serializable=true"));
        assertResponse(
                503, "{\"health\":\"false\",\"reason\":\"RAFT NO LEADER\"}\n", get("/health?serializable=false"));
    }

    @Test
    void shouldBeUnhealthyWhileAnAlarmIsActive() throws Exception {
        peer.alarms = List.of(new Alarm(5, Alarm.Type.NOSPACE, true), new Alarm(6, Alarm.Type.CORRUPT, false));
        assertResponse(503, "{\"health\":\"false\",\"reason\":\"ALARM NOSPACE\"}\n", get("/health"));
        assertResponse(503, "{\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}\n", get("/health?exclude=NOSPACE"));
        assertResponse(200, "{\"health\":\"true\",\"reason\":\"\"}\n", get("/health?exclude=NOSPACE&exclude=CORRUPT"));
        assertResponse(503, "[-]data_corruption failed: ALARM CORRUPT\n", get("/readyz/data_corruption"));
        assertResponse(200, "ok\n", get("/readyz?exclude=data_corruption"));
        assertResponse(200, "ok\n", get("/livez"));
    }

    @Test
    void shouldFailReadinessWhenAReadTimesOut() throws Exception {
        peer.barrier = new CompletableFuture<>();
        assertResponse(503, "[-]linearizable_read failed: timed out after 3000 ms\n", get("/readyz/linearizable_read"));
        peer.barrier.complete(null);
    }

    @Test
    void shouldReportVersions() throws Exception {
        String expected = "{\"etcdserver\":\"3.7.4\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\",\"cairn\":\""
                + Version.current() + "\"}\n";
        assertResponse(200, expected, get("/version"));
    }

    @Test
    void shouldShowMetrics() throws Exception {
        registry.counter("some_total").inc();
        HttpResponse<String> metrics = get("/metrics");
        assertResponse(200, "# TYPE some_total counter\nsome_total 1\n", metrics);
        assertEquals(
                "text/plain; version=0.0.4; charset=utf-8",
                metrics.headers().firstValue("Content-Type").orElseThrow());
    }

    @Test
    void shouldRejectOtherPathsAndMethods() throws Exception {
        for (String path : List.of("/index.html", "/healthz", "/health/", "/metrics/x", "/livez/linearizable_read")) {
            assertEquals(404, get(path).statusCode(), path);
        }
        HttpResponse<String> post = send(HttpRequest.newBuilder(uri("/health")).POST(BodyPublishers.ofString("{}")));
        assertEquals(405, post.statusCode());
        assertEquals("GET, HEAD", post.headers().firstValue("Allow").orElseThrow());
        HttpResponse<String> head =
                send(HttpRequest.newBuilder(uri("/version")).method("HEAD", BodyPublishers.noBody()));
        assertEquals(200, head.statusCode());
        assertTrue(head.body().isEmpty());
    }

    @Test
    void shouldServeOthersWhileClientsStall() throws Exception {
        List<Socket> stalled = new ArrayList<>();
        try {
            for (int i = 0; i < 8; i++) {
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), port());
                socket.getOutputStream().write("GET /livez HTTP/1.1\r\nHo".getBytes(StandardCharsets.US_ASCII));
                stalled.add(socket);
            }
            HttpRequest.Builder request = HttpRequest.newBuilder(uri("/livez")).timeout(Duration.ofSeconds(60));
            assertEquals(
                    200, client.send(request.build(), BodyHandlers.ofString()).statusCode());
        } finally {
            for (Socket socket : stalled) {
                socket.close();
            }
        }
    }

    @Test
    void shouldFinishAResponseBeforeStopping() throws Exception {
        peer.barrier = new CompletableFuture<>();
        CompletableFuture<HttpResponse<String>> response = client.sendAsync(
                HttpRequest.newBuilder(uri("/readyz/linearizable_read")).build(), BodyHandlers.ofString());
        Await.until("the read has begun", () -> peer.barriers.containsKey("linearizable"));
        CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> endpoints.close(Duration.ofSeconds(60)));
        Await.holds("closing waits for the read", Duration.ofMillis(100), () -> !closing.isDone());
        peer.barrier.complete(null);
        assertResponse(200, "ok\n", response.get(60, TimeUnit.SECONDS));
        closing.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldStopListening() {
        long start = System.nanoTime();
        endpoints.close(Duration.ofSeconds(60));
        assertTrue(System.nanoTime() - start < TimeUnit.SECONDS.toNanos(30), "waited though idle");
        assertThrows(IOException.class, () -> get("/livez"));
        assertFalse(peer.barriers.containsKey("local"));
    }

    private static void assertResponse(int status, String body, HttpResponse<String> response) {
        assertEquals(body, response.body());
        assertEquals(status, response.statusCode());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(uri(path)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.timeout(Duration.ofSeconds(60)).build(), BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port() + path);
    }

    private int port() {
        return endpoints.address().getPort();
    }
}

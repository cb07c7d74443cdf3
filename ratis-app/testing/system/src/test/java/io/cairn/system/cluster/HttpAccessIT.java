package io.cairn.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who can use the JSON API of a real peer, and on which port. */
@Timeout(300)
@Tag("slow")
class HttpAccessIT {
    private static final String PUT = "POST /v3/kv/put";

    private final int client = Ports.free();
    private final int metrics = Ports.free();
    private Peer peer;

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        peer.halt();
    }

    @Test
    void shouldRejectWritesOnTheMetricsPortAndFromOtherOriginsByDefault() throws Exception {
        start();

        assertEquals(404, status(metrics, PUT, "localhost", ""));
        assertEquals(404, status(metrics, "POST /v3beta/kv/put", "localhost", ""));
        assertFalse(send(metrics, "GET /status", "localhost", "http://other.example")
                .contains("Access-Control"));
        for (String origin : new String[] {"http://other.example", "http://localhost:8080", "null"}) {
            assertEquals(403, status(client, PUT, "localhost:1", origin), origin);
            assertEquals(403, status(client, "OPTIONS /v3/kv/put", "localhost:1", origin), origin);
        }
        assertEquals(421, status(client, PUT, "other.example:1", "http://other.example:1"));
        assertEquals(421, status(client, PUT, "127.0.0.1.other.example", ""));

        assertTrue(send(client, PUT, "localhost", "").contains("\"revision\":\"2\""), "nothing was written before");
        for (String host : new String[] {"localhost:1", "127.0.0.1:1", "[::1]:1", "[::1]", "N1.example:1"}) {
            assertEquals(200, status(client, PUT, host, "http://" + host), host);
        }
        assertEquals(200, status(client, "GET /livez", "probe.example", ""));
    }

    @Test
    void shouldApplyTheCorsAndHostWhitelists() throws Exception {
        start("--cors=https://app.example,https://b.example", "--host-whitelist=proxy.example,::1");

        for (String request : new String[] {PUT, "OPTIONS /v3/kv/put"}) {
            String response = send(client, request, "proxy.example:1", "https://app.example");
            assertTrue(response.startsWith("HTTP/1.1 200"), response);
            assertTrue(response.contains("Access-Control-Allow-Origin: https://app.example\r\n"), response);
        }
        assertEquals(200, status(client, PUT, "proxy.example", "https://proxy.example"));
        assertEquals(200, status(client, PUT, "[::1]:1", ""));
        assertEquals(403, status(client, PUT, "proxy.example", "http://app.example"));
        assertEquals(421, status(client, PUT, "localhost", ""));
        assertEquals(421, status(client, "GET /livez", "localhost", ""));
        assertEquals(200, status(metrics, "GET /livez", "localhost", ""));
    }

    @Test
    void shouldAcceptAnyHostFromApplicationsAndProbesWhenNotOnlyOnLoopback() throws Exception {
        start("--listen-client-urls=http://127.0.0.1:" + client + ",unix://" + directory.resolve("s"));

        assertEquals(200, status(client, PUT, "other.example", ""));
        assertEquals(421, status(client, PUT, "other.example", "http://other.example"));
        for (String path : List.of(
                "/v3/log/follow?prefix=", "/v3beta/log/follow?prefix=", "/", "/cluster", "/status", "/a-later-route")) {
            assertEquals(
                    421, status(client, "GET " + path, "other.example", ""), "a page's own GET has no Origin: " + path);
        }
        assertEquals(200, status(client, "GET /cluster", "n1.example", ""));
        assertEquals(200, status(client, "GET /metrics", "other.example", ""));
    }

    @Test
    void shouldServeNoJsonApiIfItIsDisabled() throws Exception {
        start("--enable-grpc-gateway=false");

        assertEquals(404, status(client, PUT, "localhost", ""));
        assertEquals(200, status(client, "GET /livez", "localhost", ""));
    }

    private void start(String... more) throws Exception {
        Stream<String> flags = Stream.of(
                "--data-dir=" + directory.resolve("n1"),
                "--listen-client-urls=http://127.0.0.1:" + client,
                "--advertise-client-urls=http://n1.example:" + client,
                "--listen-peer-urls=http://127.0.0.1:" + Ports.free(),
                "--listen-metrics-urls=http://127.0.0.1:" + metrics,
                "--election-timeout=200ms",
                "--disk-refuse-bytes=0",
                "--disk-reserve-bytes=0");
        String[] all = Stream.concat(flags, Stream.of(more)).toArray(String[]::new);
        peer = Peer.start(PeerConfigReader.read(all, Map.of(), warning -> {}), (what, cause) -> {});
        Await.until(() -> "it is ready", Await.LONG, () -> peer.info().status().getReady());
    }

    private static int status(int port, String request, String host, String origin) throws IOException {
        return Integer.parseInt(send(port, request, host, origin).split(" ")[1]);
    }

    private static String send(int port, String request, String host, String origin) throws IOException {
        String body = "{\"key\":\"aw==\"}";
        String head = request + " HTTP/1.1\r\nHost: " + host + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin)
                + "\r\nConnection: close\r\nContent-Length: " + body.length();
        try (Socket connection = new Socket("127.0.0.1", port)) {
            connection.getOutputStream().write((head + "\r\n\r\n" + body).getBytes(UTF_8));
            return new String(connection.getInputStream().readAllBytes(), UTF_8);
        }
    }
}

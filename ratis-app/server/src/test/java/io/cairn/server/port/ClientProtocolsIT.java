package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Behavior that relies on grpc-netty internals: an upgrade that changes them must fail here. */
class ClientProtocolsIT {
    private static final int TEN_SECONDS = 10_000;

    private final TestServer server = new TestServer();
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldSpeakGrpcAndHttpOnOnePort() throws Exception {
        server.peer.respondWith(new Outcome.Put(3, null));
        for (int i = 0; i < 3; i++) {
            PutRequest put =
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
            assertEquals(3, server.kv().put(put).getHeader().getRevision());
            HttpResponse<String> json = send(request("/v3/kv/put").POST(BodyPublishers.ofString("{\"key\":\"aw==\"}")));
            assertEquals(200, json.statusCode());
            assertTrue(json.body().contains("\"revision\":\"3\""), json.body());
        }
        for (String page : List.of("/health", "/livez", "/readyz", "/version", "/metrics")) {
            assertEquals(200, send(request(page)).statusCode(), page);
        }
    }

    /** Like etcd, ignores the upgrade request, which curl and the JDK client send on their own. */
    @Test
    void shouldNotChangeToHttp2() throws Exception {
        HttpResponse<String> response = send(request("/version").version(Version.HTTP_2));
        assertEquals(200, response.statusCode());
        assertEquals(Version.HTTP_1_1, response.version());
    }

    @Test
    void shouldWaitForBytesThatComeOneByOne() throws Exception {
        try (Socket socket = connect()) {
            socket.setTcpNoDelay(true);
            for (byte b : "GET /livez HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII)) {
                socket.getOutputStream().write(b);
                socket.getOutputStream().flush();
                Await.pause(Duration.ofMillis(1));
            }
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(response.startsWith("HTTP/1.1 200 OK\r\n"), response);
            assertTrue(response.endsWith("\r\n\r\nok\n"), response);
        }
    }

    @Test
    @Tag("slow")
    void shouldCloseAConnectionThatSendsNothing() throws Exception {
        try (Socket silent = connect();
                Socket halting = connect()) {
            halting.getOutputStream().write('P');
            silent.setSoTimeout(3 * TEN_SECONDS);
            halting.setSoTimeout(3 * TEN_SECONDS);
            long start = System.nanoTime();
            assertEquals(-1, silent.getInputStream().read());
            assertEquals(-1, halting.getInputStream().read());
            assertTrue(
                    System.nanoTime() - start
                            > Duration.ofMillis(TEN_SECONDS / 2).toNanos(),
                    "too soon");
        }
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket();
        socket.connect(server.address());
        return socket;
    }

    private HttpRequest.Builder request(String path) {
        int port = ((InetSocketAddress) server.address()).getPort();
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.timeout(Duration.ofSeconds(60)).build(), BodyHandlers.ofString());
    }
}

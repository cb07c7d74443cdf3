package io.cairn.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.StartRefusedException;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A peer started the way Kubernetes tests start etcd: a Unix socket for clients and any port for peers. */
@Timeout(300)
class ListenUrlsIT {
    private final List<Integer> httpPorts = List.of(Ports.free(), Ports.free());
    private final Queue<String> stops = new ConcurrentLinkedQueue<>();

    @TempDir
    private Path directory;

    @Test
    void shouldServeOnAUnixSocketAgainAfterARestart() throws Exception {
        UnixDomainSocketAddress socket = UnixDomainSocketAddress.of(directory.resolve("s"));
        // A stale socket, as left by a killed peer.
        ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(socket).close();
        for (int revision = 2; revision <= 3; revision++) {
            try (Peer peer = start(socket.getPath())) {
                Await.until(
                        () -> "it is ready " + stops,
                        Await.LONG,
                        () -> peer.info().status().getReady());
                assertResponse("\"revision\":\"" + revision, socket, "POST /v3/kv/put");
                for (int port : httpPorts) {
                    assertResponse("200 OK", new InetSocketAddress("127.0.0.1", port), "GET /livez");
                    assertResponse("404 Not Found", new InetSocketAddress("127.0.0.1", port), "POST /v3/kv/put");
                }
            }
        }
        assertEquals(List.of(), List.copyOf(stops));
    }

    @Test
    void shouldNotReplaceAFileOrASocketInUse() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "kept");
        assertThrows(StartRefusedException.class, () -> start(file));
        assertEquals("kept", Files.readString(file));
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            other.bind(UnixDomainSocketAddress.of(directory.resolve("s")));
            assertThrows(StartRefusedException.class, () -> start(directory.resolve("s")));
        }
    }

    private Peer start(Path socket) throws Exception {
        String[] flags = {
            "--data-dir=" + directory.resolve("n1"),
            "--listen-client-urls=unix://" + socket,
            "--listen-peer-urls=http://127.0.0.1:0",
            "--listen-metrics-urls=http://127.0.0.1:%s,http://127.0.0.1:%s".formatted(httpPorts.toArray()),
            "--disk-refuse-bytes=0",
            "--disk-reserve-bytes=0"
        };
        return Peer.start(
                PeerConfigReader.read(flags, Map.of(), warning -> {}), (what, cause) -> stops.add(what + cause));
    }

    private static void assertResponse(String part, SocketAddress address, String request) throws IOException {
        String body = "{\"key\":\"aw==\"}";
        try (SocketChannel connection = SocketChannel.open(address)) {
            connection.write(UTF_8.encode(request + " HTTP/1.1\r\nHost: h\r\nConnection: close\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body));
            String response = new String(Channels.newInputStream(connection).readAllBytes(), UTF_8);
            assertTrue(response.contains(part), response);
        }
    }
}

package io.cairn.chaos.hostile;

import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Connections to a peer's client port and HTTP port that send nothing, or only the beginning of a request. Not thread-safe. */
final class IdleConnections implements AutoCloseable {
    private static final int CONNECT_MILLIS = 1_000;

    /** The time limit for opening connections. Fewer are opened if the peer accepts them slowly. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(4);

    private static final String POST = "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\n";

    /**
     * The data that connections send: nothing, an HTTP/2 preface without settings, unfinished headers, or an unfinished
     * body.
     */
    private static final List<String> BEGINNINGS = List.of(
            "",
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            POST + "X-Padding: " + "x".repeat(60_000),
            POST + "Content-Length: 1000000\r\n\r\n" + " ".repeat(60_000));

    private final ServerAddress address;
    private final List<SocketChannel> connections = new ArrayList<>();
    private int opened;

    IdleConnections(ServerAddress address) {
        this.address = address;
    }

    /** Opens up to this many connections to each port. */
    void open(int count) {
        long deadline = System.nanoTime() + OPEN_TIMEOUT.toNanos();
        for (int i = 0; i < count && System.nanoTime() - deadline < 0; i++) {
            String beginning = BEGINNINGS.get(i % BEGINNINGS.size());
            open(address.clientPort(), beginning);
            open(address.httpPort(), beginning);
        }
    }

    private void open(int port, String beginning) {
        try {
            SocketChannel connection = SocketChannel.open();
            connections.add(connection);
            connection.socket().connect(new InetSocketAddress(address.host(), port), CONNECT_MILLIS);
            opened++;
            connection.configureBlocking(false);
            connection.write(ByteBuffer.wrap(beginning.getBytes(StandardCharsets.US_ASCII)));
        } catch (IOException refused) {
            // The peer is allowed to reject connections to protect itself.
        }
    }

    int opened() {
        return opened;
    }

    @Override
    public void close() {
        try {
            for (SocketChannel connection : connections) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package io.cairn.embedded;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;

/** A TCP proxy on loopback that can lose what the server sends. */
final class LossyProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final Set<Socket> lossy = ConcurrentHashMap.newKeySet();

    LossyProxy(String endpoint) throws IOException {
        URI server = URI.create(endpoint.contains("://") ? endpoint : "http://" + endpoint);
        untilClosed(() -> {
            while (true) {
                Socket client = listener.accept();
                Socket upstream = new Socket(server.getHost(), server.getPort());
                sockets.addAll(List.of(client, upstream));
                untilClosed(() -> copy(client, upstream, () -> false));
                untilClosed(() -> copy(upstream, client, () -> lossy.contains(client)));
            }
        });
    }

    String endpoint() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    /** Starts dropping responses on the currently open connections. */
    void loseResponses() {
        lossy.addAll(sockets);
    }

    /** Breaks the connections that are open. */
    void disconnect() throws IOException {
        for (Socket socket : List.copyOf(sockets)) {
            socket.close();
        }
    }

    private static Void copy(Socket from, Socket to, BooleanSupplier lost) throws IOException {
        byte[] buffer = new byte[8192];
        for (int length = 0; length >= 0; length = from.getInputStream().read(buffer)) {
            to.getOutputStream().write(buffer, 0, lost.getAsBoolean() ? 0 : length);
        }
        return null;
    }

    private static void untilClosed(Callable<?> task) {
        new Thread(new FutureTask<>(task)).start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        disconnect();
    }
}

package io.cairn.consensus.transport;

import io.cairn.common.concurrent.StepLoop;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to peer ports, connecting on demand. Thread-safe; never blocks. All responses arrive on one thread, so
 * callbacks must be quick.
 */
public final class PeerTransport implements AutoCloseable {
    private record Route(String address, RpcMethod method) {}

    private final EventLoop loop;
    private final @Nullable TlsEndpoint tls;

    /** Confined to the event loop. */
    private final Map<Route, PeerConnection> connections = new HashMap<>();

    /**
     * @param name the name of the transport's thread
     * @param tls null for plaintext
     */
    public PeerTransport(String name, @Nullable TlsEndpoint tls) {
        this(Sockets.loop(name), tls);
    }

    PeerTransport(EventLoop loop, @Nullable TlsEndpoint tls) {
        this.loop = loop;
        this.tls = tls;
    }

    /** Returns the thread on which responses arrive. Rejects tasks after {@link #close}. */
    public ScheduledExecutorService thread() {
        return loop;
    }

    /**
     * Returns a loop that runs on {@link #thread}, so that its requests are sent without a thread switch. It terminates
     * with this transport.
     */
    public StepLoop newStepLoop() {
        return new EventStepLoop(loop);
    }

    /** Sends one of Cairn's own calls; see {@link RpcMethod#QUICK_CALL}. */
    public CompletableFuture<byte[]> call(String address, byte[] request, Duration timeout, boolean quick) {
        return send(address, quick ? RpcMethod.QUICK_CALL : RpcMethod.CALL, Payload.of(request), timeout);
    }

    /**
     * Sends a request to host:port, at most once. Fails with {@link RemoteFailureException}, with
     * {@link java.net.SocketTimeoutException} at the timeout, or with another {@link IOException} if the connection
     * fails. A failed request may have been executed.
     */
    public CompletableFuture<byte[]> send(String address, RpcMethod method, Payload request, Duration timeout) {
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        try {
            loop.execute(() -> {
                if (loop.isShuttingDown()) {
                    response.completeExceptionally(stopping());
                } else {
                    connection(new Route(address, method)).send(method, request, timeout, response);
                }
            });
        } catch (RejectedExecutionException closed) {
            response.completeExceptionally(stopping());
        }
        return response;
    }

    /**
     * Sends a request that gets no response, and is dropped if its connection is down or full. Call on {@link #thread}.
     */
    public void sendOneWay(String address, RpcMethod method, Payload request) {
        PeerConnection connection = connections.get(new Route(address, method));
        if (connection != null) {
            connection.sendOneWay(method, request);
        }
    }

    private PeerConnection connection(Route route) {
        PeerConnection connection = connections.get(route);
        if (connection == null || connection.isReplaceable()) {
            connections.values().removeIf(PeerConnection::isReplaceable);
            connection = new PeerConnection(loop, route.address(), tls);
            connections.put(route, connection);
        }
        return connection;
    }

    /** Closes all connections and fails their requests. Later requests reconnect. Call on {@link #thread}. */
    public void disconnect(Throwable cause) {
        connections.values().forEach(connection -> connection.fail(cause));
    }

    private static IOException stopping() {
        return new IOException("this peer is stopping");
    }

    /** Fails all requests and terminates the thread, without waiting for either. */
    @Override
    public void close() {
        try {
            loop.execute(() -> {
                loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
                disconnect(stopping());
            });
        } catch (RejectedExecutionException alreadyClosed) {
            return;
        }
    }
}

package io.cairn.server.port;

import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.rpc.RequestLimits;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client port: gRPC, with etcd's limits and keepalive policy, and HTTP/1. It opens only when the peer has caught
 * up, so that clients use the other peers until then.
 */
public final class ClientServer {
    /**
     * The number of bytes by which a message may exceed the size limit and still be read, so that it can be rejected
     * with etcd's error. A larger message fails without being read.
     */
    private static final int TOO_LONG_MAX_BYTES = 2 << 20;

    /**
     * The maximum size of a call's metadata. It is above grpc-java's default of 8 KiB, because tokens may be long and
     * grpc-go allows far more.
     */
    private static final int METADATA_MAX_BYTES = 64 << 10;

    /**
     * The shortest allowed interval between a client's pings, like etcd's --grpc-keepalive-min-time. Kubernetes and
     * jetcd clients ping far more often than gRPC's default of 5 minutes allows.
     */
    private static final long PING_MIN_SECONDS = 5;

    /**
     * The idle time after which the server pings a client to detect a dead connection. This constant and the next
     * correspond to etcd's --grpc-keepalive-interval and --grpc-keepalive-timeout.
     */
    private static final long PING_IDLE_HOURS = 2;

    private static final long PING_TIMEOUT_SECONDS = 20;

    /**
     * The addresses on which the port listens, and their TLS settings.
     *
     * @param addresses any number of addresses; Unix sockets among them never have TLS
     * @param tls the TLS endpoint; null to disable TLS
     * @param plaintext addresses that stay plaintext even with TLS enabled
     */
    public record Binding(
            List<SocketAddress> addresses, @Nullable TlsEndpoint tls, Set<InetSocketAddress> plaintext) {}

    private final GrpcServices services;
    private final ClientConnections connections;
    private final ClientListeners listeners;

    /**
     * Creates the server. The port stays closed until {@link #open}.
     *
     * @param http the handler for connections that speak HTTP/1; must not block
     */
    public ClientServer(
            EventLoops loops,
            Binding binding,
            RequestLimits limits,
            PortBudgets budgets,
            GrpcServices services,
            Consumer<ChannelPipeline> http) {
        this.services = services;
        connections = new ClientConnections(budgets, limits.messageBytes() + TOO_LONG_MAX_BYTES);
        listeners = new ClientListeners(
                loops,
                binding.addresses(),
                ClientProtocols.with(http, binding.tls(), binding.plaintext(), connections),
                ClientProtocols.with(http, null, Set.of(), connections),
                builder -> services.build(configure(builder, limits, budgets)));
    }

    private static NettyServerBuilder configure(NettyServerBuilder builder, RequestLimits limits, PortBudgets budgets) {
        // The calls of one connection may use half of the connection budget. The client queues further calls, which is
        // better than rejecting them.
        long share = budgets.connections().limit() / 2 / InboundFrames.CALL_BYTES;
        return builder.maxConcurrentCallsPerConnection((int) Math.min(limits.streams(), share))
                .flowControlWindow(RequestAdmission.WINDOW_BYTES)
                .maxInboundMessageSize(limits.messageBytes() + TOO_LONG_MAX_BYTES)
                .maxInboundMetadataSize(METADATA_MAX_BYTES)
                .permitKeepAliveTime(PING_MIN_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(false)
                .keepAliveTime(PING_IDLE_HOURS, TimeUnit.HOURS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Starts listening. Call only once.
     *
     * @throws IOException when an address cannot be bound
     */
    public void open() throws IOException {
        services.open();
        for (Server server : listeners.servers()) {
            server.start();
        }
    }

    public ClientConnections connections() {
        return connections;
    }

    /** Returns the bound addresses, with the actual port where 0 was requested. */
    public List<SocketAddress> addresses() {
        return listeners.servers().stream()
                .<SocketAddress>flatMap(server -> server.getListenSockets().stream())
                .toList();
    }

    /** Closes the port and stops the services, after waiting up to the timeout for calls in progress. Idempotent. */
    public void close(Duration timeout) {
        try {
            services.stop(listeners.servers(), timeout);
        } finally {
            listeners.close();
        }
    }
}

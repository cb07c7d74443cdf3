package io.cairn.etcd.port;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.concurrent.SharedScheduler;
import io.cairn.etcd.auth.Tokens;
import io.cairn.etcd.budget.PortBudgets;
import io.cairn.etcd.kv.DeepTxns;
import io.cairn.etcd.rpc.Failures;
import io.cairn.etcd.rpc.Origin;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.etcd.rpc.RequestLimits;
import io.cairn.etcd.rpc.Streaming;
import io.cairn.etcd.trace.Traces;
import io.cairn.etcd.traffic.TrafficMonitor;
import io.cairn.log.Reads;
import io.cairn.log.transport.EventLoops;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client port: gRPC, with etcd's limits and keepalive policy, and HTTP/1. It opens only when the peer has caught
 * up: clients use the other peers until then. In-process callers can connect earlier, but only to get the status.
 *
 * <p>Handlers run right on the event loop that read the request. None of them blocks: they parse, check, and hand over
 * to the proposer, the read barrier or {@code Workers}. An executor in between would cost each request two more thread
 * switches: measured on two cores, client in the same process, a put took 16 to 17 us of CPU this way and 20 to 28 us
 * with a pool.
 */
public final class ClientServer {
    /** Messages up to this far over the limit are read and rejected with etcd's error; larger ones are cut off. */
    private static final int TOO_LONG_MAX_BYTES = 2 << 20;

    /** Tokens may be long. grpc-java defaults to 8 KiB; grpc-go allows far more. */
    private static final int METADATA_MAX_BYTES = 64 << 10;

    /** etcd's --grpc-keepalive-min-time: clients of Kubernetes and jetcd ping far more often than gRPC's 5 min. */
    private static final long PING_MIN_SECONDS = 5;

    /** etcd's --grpc-keepalive-interval and --grpc-keepalive-timeout, for connections whose client vanished. */
    private static final long PING_IDLE_HOURS = 2;

    private static final long PING_TIMEOUT_SECONDS = 20;

    /** How long to wait for cancelled calls to end. */
    private static final long CANCEL_SECONDS = 1;

    private final List<BindableService> services;
    private final ClientListeners listeners;
    private final Server inside;
    private final RoleInterceptor admission;
    private final Future<?> leaderChecks;
    private final ClientConnections connections;

    private ClientServer(
            List<BindableService> services,
            ClientListeners listeners,
            Server inside,
            RoleInterceptor admission,
            Future<?> leaderChecks,
            ClientConnections connections) {
        this.services = services;
        this.listeners = listeners;
        this.inside = inside;
        this.admission = admission;
        this.leaderChecks = leaderChecks;
        this.connections = connections;
    }

    /**
     * Creates the server; its port stays closed until {@link #open}.
     *
     * @param addresses at least one; Unix sockets among them never have TLS
     * @param reads supplies the current users
     * @param learner true while this peer is a listener
     * @param registry receives the call metrics
     * @param traffic records callers and their requests
     * @param traces null if tracing is off
     * @param electionTimeout this peer's; streams that require a leader end after several timeouts without one
     * @param http serves connections that speak HTTP/1; must not block
     * @param tls null to disable TLS
     * @param plain addresses that stay plaintext even with TLS enabled
     */
    public static ClientServer create(
            EventLoops loops,
            List<SocketAddress> addresses,
            RequestLimits limits,
            PortBudgets budgets,
            List<BindableService> services,
            PeerInfo peer,
            Reads reads,
            Tokens tokens,
            BooleanSupplier learner,
            Failures failures,
            MetricRegistry registry,
            TrafficMonitor traffic,
            @Nullable Traces traces,
            Duration electionTimeout,
            Consumer<ChannelPipeline> http,
            @Nullable TlsEndpoint tls,
            Set<InetSocketAddress> plain)
            throws IOException {
        OpenStreams streams = new OpenStreams();
        LeaderLoss leaderLoss = new LeaderLoss(peer, streams);
        RoleInterceptor admission = new RoleInterceptor(peer, learner, leaderLoss, streams);
        Authorization authorization = new Authorization(reads, tokens);
        List<ServerServiceDefinition> definitions = new ArrayList<>();
        for (BindableService service : services) {
            ServerServiceDefinition admitted = ServerInterceptors.interceptForward(
                    Origin.knownIn(DeepTxns.readableIn(service.bindService())),
                    admission,
                    authorization,
                    new TrafficInterceptor(traffic));
            MethodRules.requireAll(admitted);
            ServerServiceDefinition guarded = RequestLimiter.around(admitted, limits, budgets, failures);
            definitions.add(
                    traces == null ? guarded : ServerInterceptors.intercept(guarded, new TraceInterceptor(traces)));
        }
        CallCounts counts = new CallCounts(registry, definitions);
        ClientConnections connections = new ClientConnections(budgets, limits.messageBytes() + TOO_LONG_MAX_BYTES);
        ClientListeners listeners = new ClientListeners(
                loops,
                addresses,
                ClientProtocols.with(http, tls, plain, connections),
                ClientProtocols.with(http, null, Set.of(), connections),
                builder -> server(builder, limits, budgets, definitions, counts));
        Server inside = inside(definitions, counts);
        // Last, so that a failure above leaves nothing scheduled.
        Future<?> leaderChecks = SharedScheduler.every(electionTimeout, leaderLoss::check);
        return new ClientServer(services, listeners, inside, admission, leaderChecks, connections);
    }

    private static Server server(
            NettyServerBuilder builder,
            RequestLimits limits,
            PortBudgets budgets,
            List<ServerServiceDefinition> definitions,
            CallCounts counts) {
        // One connection may have half of all calls. Its client queues any more, which beats refusing them.
        long share = budgets.connections().limit() / 2 / InboundFrames.CALL_BYTES;
        return builder.maxConcurrentCallsPerConnection((int) Math.min(limits.streams(), share))
                .flowControlWindow(RequestAdmission.WINDOW_BYTES)
                .addServices(definitions)
                .addStreamTracerFactory(counts)
                .directExecutor()
                .maxInboundMessageSize(limits.messageBytes() + TOO_LONG_MAX_BYTES)
                .maxInboundMetadataSize(METADATA_MAX_BYTES)
                .permitKeepAliveTime(PING_MIN_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(false)
                .keepAliveTime(PING_IDLE_HOURS, TimeUnit.HOURS)
                .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .build();
    }

    /** The same services for callers inside this process. */
    private static Server inside(List<ServerServiceDefinition> definitions, CallCounts counts) throws IOException {
        return InProcessServerBuilder.forName(InProcessServerBuilder.generateName())
                .addServices(definitions)
                .addStreamTracerFactory(counts)
                .directExecutor()
                .build()
                .start();
    }

    /**
     * Starts listening. Call only once.
     *
     * @throws IOException when an address cannot be bound
     */
    public void open() throws IOException {
        admission.open();
        for (Server server : listeners.servers()) {
            server.start();
        }
    }

    /**
     * An in-process channel to all services; ends with this server.
     *
     * @param callbacks runs the caller's listeners; must not reject tasks
     */
    public ManagedChannel channel(Executor callbacks) {
        return InProcessChannelBuilder.forAddress(inside.getListenSockets().get(0))
                .executor(callbacks)
                .build();
    }

    public ClientConnections connections() {
        return connections;
    }

    /** The bound addresses, with the actual port where 0 was requested. */
    public List<SocketAddress> addresses() {
        return listeners.servers().stream()
                .<SocketAddress>flatMap(server -> server.getListenSockets().stream())
                .toList();
    }

    /**
     * Stops accepting connections, ends streams so that their clients fail over, lets other calls finish until the
     * deadline, then cancels the rest.
     */
    public void close(Duration deadline) {
        long end = System.nanoTime() + deadline.toNanos();
        listeners.servers().forEach(Server::shutdown);
        leaderChecks.cancel(false);
        services.stream()
                .filter(Streaming.class::isInstance)
                .map(Streaming.class::cast)
                .forEach(Streaming::endStreams);
        // Only after the port is closed, or clients would reconnect to it.
        admission.endStreams();
        try {
            for (Server server : listeners.servers()) {
                await(server, end);
            }
            inside.shutdown();
            await(inside, end);
        } catch (InterruptedException e) {
            listeners.servers().forEach(Server::shutdownNow);
            inside.shutdownNow();
            Thread.currentThread().interrupt();
        } finally {
            listeners.close();
        }
    }

    private static void await(Server server, long end) throws InterruptedException {
        if (!server.awaitTermination(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            server.shutdownNow();
            server.awaitTermination(CANCEL_SECONDS, TimeUnit.SECONDS);
        }
    }
}

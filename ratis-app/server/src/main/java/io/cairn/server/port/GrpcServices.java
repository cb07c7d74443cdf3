package io.cairn.server.port;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.etcd.kv.NestedTxnParser;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Streaming;
import io.cairn.server.trace.Traces;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.store.View;
import io.cairn.store.model.Tenant;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC services behind the interceptors that every call passes, whether it comes from the client port or from this
 * process. Until {@link #open}, only the status is served.
 *
 * <p>Handlers run directly on the event loop that read the request. None of them blocks: they parse, check, and hand
 * over to the proposer, the read barrier or {@code Workers}. An executor in between would cost each request two more
 * thread switches.
 */
public final class GrpcServices implements AutoCloseable {
    /** How long to wait for cancelled calls to end. */
    private static final long CANCEL_SECONDS = 1;

    /**
     * The components that record calls: metrics, traffic monitoring and tracing.
     *
     * @param traces the source of spans; null if tracing is off
     */
    public record Telemetry(
            MetricRegistry metrics,
            TrafficMonitor traffic,
            @Nullable Traces traces) {}

    private final List<BindableService> services;
    private final List<ServerServiceDefinition> definitions = new ArrayList<>();
    private final RoleInterceptor admission;
    private final Authorization authorization;
    private final CallStreamHandlers callStreams;
    private final CallCounts counts;
    private final Server inProcess;
    private final Scheduler leaderChecks;

    /**
     * @param electionTimeout this peer's election timeout; streams that require a leader are closed after several
     *     timeouts without a leader
     * @param leaderChecks runs the checks for a leader; closed with these services
     */
    public GrpcServices(
            ServiceContext context,
            List<BindableService> services,
            Tokens tokens,
            PortBudgets budgets,
            Telemetry telemetry,
            Duration electionTimeout,
            Scheduler leaderChecks)
            throws IOException {
        this.leaderChecks = leaderChecks;
        this.services = services;
        OpenStreams streams = new OpenStreams();
        LeaderLoss leaderLoss = new LeaderLoss(context.peer(), streams);
        admission = new RoleInterceptor(context.peer(), leaderLoss, streams);
        authorization = new Authorization(context.reads(), context.peer(), tokens);
        budgets.requireLoginWhile(() -> context.reads().tokenKey() != null);
        Traces traces = telemetry.traces();
        callStreams =
                new CallStreamHandlers(budgets, authorization, this::counts, () -> clusterVersion(context.reads()));
        for (BindableService service : services) {
            ServerServiceDefinition admitted = ServerInterceptors.interceptForward(
                    NestedTxnParser.readableIn(service.bindService()),
                    new ClusterInterceptor(context.peer()),
                    admission,
                    authorization,
                    new TrafficInterceptor(telemetry.traffic()),
                    new BatchInterceptor(this::counts, telemetry.traffic()));
            MethodRules.requireAll(admitted);
            ServerServiceDefinition limited = RequestLimiter.around(
                    admitted, context.limits(), budgets, context.replies().failures());
            ServerServiceDefinition traced = traces == null
                    ? limited
                    : ServerInterceptors.intercept(limited, new TraceInterceptor(traces.tracer()));
            definitions.add(callStreams.addTo(traced, admitted));
        }
        counts = new CallCounts(telemetry.metrics(), definitions);
        inProcess = build(InProcessServerBuilder.forName(InProcessServerBuilder.generateName()))
                .start();
        // This comes last, so that a failure above leaves nothing scheduled.
        leaderChecks.every(electionTimeout, leaderLoss::check);
    }

    private CallCounts counts() {
        return counts;
    }

    /** Builds a server for these services. */
    Server build(ServerBuilder<?> builder) {
        return builder.addServices(definitions)
                .addStreamTracerFactory(counts)
                .directExecutor()
                .build();
    }

    /** Identifies the caller of an in-process call from its headers, so that per-user limits can be applied. */
    public Tenant tenant(Metadata headers) {
        return authorization.tenant(headers);
    }

    /** Starts admitting all calls. */
    public void open() {
        admission.open();
    }

    /**
     * Creates an in-process channel to all services.
     *
     * @param callbacks the executor that runs the caller's listeners; must not reject tasks
     */
    public ManagedChannel channel(Executor callbacks) {
        return channel().executor(callbacks).build();
    }

    /** Like {@link #channel(Executor)}, for a caller that has settings of its own. */
    public ManagedChannelBuilder<?> channel() {
        return InProcessChannelBuilder.forAddress(inProcess.getListenSockets().get(0));
    }

    /**
     * Stops accepting connections, closes streams so that their clients fail over, lets other calls finish within the
     * timeout, then cancels the rest. Idempotent.
     *
     * @param listeners servers made by {@link #build}
     */
    void stop(List<Server> listeners, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        listeners.forEach(Server::shutdown);
        leaderChecks.close();
        authorization.close();
        services.stream()
                .filter(Streaming.class::isInstance)
                .map(Streaming.class::cast)
                .forEach(Streaming::endStreams);
        // Close the streams only after the port is closed, or their clients would reconnect to it.
        admission.endStreams();
        callStreams.stop();
        try {
            for (Server server : listeners) {
                await(server, deadline);
            }
            await(inProcess.shutdown(), deadline);
        } catch (InterruptedException e) {
            listeners.forEach(Server::shutdownNow);
            inProcess.shutdownNow();
            Thread.currentThread().interrupt();
        }
    }

    private static void await(Server server, long deadline) throws InterruptedException {
        if (!server.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            server.shutdownNow();
            server.awaitTermination(CANCEL_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        stop(List.of(), Duration.ZERO);
    }

    private static int clusterVersion(Reads reads) {
        try (View view = reads.local()) {
            return view.versions().cluster();
        }
    }
}

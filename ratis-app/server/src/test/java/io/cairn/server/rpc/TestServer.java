package io.cairn.server.rpc;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.MachineHealth;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.AppliedRaftLog;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.consensus.version.UpgradeFinalizer;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.server.admin.AdminService;
import io.cairn.server.admin.ArchiveProgress;
import io.cairn.server.admin.EntrySender;
import io.cairn.server.admin.StatusReport;
import io.cairn.server.admin.UpgradeWarnings;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.etcd.auth.AuthService;
import io.cairn.server.etcd.auth.Passwords;
import io.cairn.server.etcd.auth.SimpleTokens;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.etcd.concurrency.ElectionService;
import io.cairn.server.etcd.concurrency.LockService;
import io.cairn.server.etcd.kv.BatchService;
import io.cairn.server.etcd.kv.KvService;
import io.cairn.server.etcd.lease.LeaseService;
import io.cairn.server.etcd.maintenance.AuthorizedMembers;
import io.cairn.server.etcd.maintenance.ClusterService;
import io.cairn.server.etcd.maintenance.HealthService;
import io.cairn.server.etcd.maintenance.MaintenanceService;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.etcd.watch.WatchService;
import io.cairn.server.health.HealthRules;
import io.cairn.server.logs.CursorLags;
import io.cairn.server.logs.LogService;
import io.cairn.server.logs.Subscriptions;
import io.cairn.server.machine.MachineService;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.port.ClientServer;
import io.cairn.server.port.GrpcServices;
import io.cairn.server.port.gateway.CommonNameFilter;
import io.cairn.server.port.gateway.Gateway;
import io.cairn.server.port.http.ClientPort;
import io.cairn.server.port.http.HttpEndpoints;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.cairn.tls.endpoint.TlsProtocols;
import io.grpc.BindableService;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** The real client port on loopback, over a scripted peer. */
public final class TestServer implements AutoCloseable {
    public static final EventLoops LOOPS = new EventLoops();

    public static final long QUOTA = 8L << 30;
    private static final long CALL_SECONDS = 60;

    public final FakePeer peer = new FakePeer();
    public final MetricRegistry registry = new MetricRegistry();
    public final Queue<Throwable> stops = new ConcurrentLinkedQueue<>();
    public final ManagedChannel channel;
    public final WatchPump pump;
    public final Subscriptions subscriptions = new Subscriptions(MemoryPlan.DEFAULT);
    private final Workers workers = new Workers();
    private final Passwords passwords = new Passwords(4);
    public final MaintenanceService maintenanceService;
    private final HttpEndpoints http;
    private final GrpcServices grpc;
    private final ClientServer server;
    private final Gateway gateway;

    public TestServer() {
        this(Duration.ofMinutes(10), Duration.ofSeconds(1));
    }

    public TestServer(Duration progressEvery, Duration electionTimeout) {
        this(progressEvery, electionTimeout, null, null, TestBudgets.ample(), Integer.MAX_VALUE);
    }

    /** @param streams the maximum number of concurrent calls on one connection */
    public TestServer(PortBudgets budgets, int streams) {
        this(Duration.ofMinutes(10), Duration.ofSeconds(1), null, null, budgets, streams);
    }

    /** Uses TLS for both the port and the client. */
    public TestServer(LiveCredentials tls, SslContext client) {
        this(Duration.ofMinutes(10), Duration.ofSeconds(1), tls, client, TestBudgets.ample(), Integer.MAX_VALUE);
    }

    private TestServer(
            Duration progressEvery,
            Duration electionTimeout,
            @Nullable LiveCredentials tls,
            @Nullable SslContext client,
            PortBudgets budgets,
            int streams) {
        pump = new WatchPump(peer::view, progressEvery, MemoryPlan.DEFAULT, (what, fault) -> stops.add(fault));

        Tokens tokens = new SimpleTokens(Duration.ofMinutes(5), Clock.SYSTEM);
        Replies replies = new Replies(
                workers,
                new Failures(stops::add),
                new SlowRequests(Duration.ofHours(1), Clock.SYSTEM),
                budgets.spools());
        RequestLimits limits = new RequestLimits(1_572_864, 128, streams);
        ServiceContext context = new ServiceContext(peer, new AuthenticatedWrites(peer, peer), peer, limits, replies);
        maintenanceService = new MaintenanceService(context, peer, QUOTA, peer, peer, peer);
        AuthorizedMembers members = new AuthorizedMembers(context, peer);
        KvCounts counts = new KvCounts(registry);
        MachineService.Querying noMachine = (query, after, caller, check) -> after.thenApply(view -> {
            view.close();
            throw ApiError.NO_STATE_MACHINE.exception();
        });
        ArchiveProgress archives = new ArchiveProgress(report -> {}, Clock.SYSTEM);
        UpgradeWarnings warnings = new UpgradeWarnings(
                () -> CompletableFuture.completedFuture(ProbePeersResponse.getDefaultInstance()),
                () -> CompletableFuture.completedFuture(List.of()));
        List<BindableService> services = List.of(
                new KvService(context, peer, counts),
                new LogService(context, subscriptions, new CursorLags(Clock.SYSTEM)),
                new MachineService(context, noMachine),
                new BatchService(context, noMachine, counts),
                new LeaseService(context, peer, budgets.renewals()),
                new LockService(context, peer, pump),
                new ElectionService(context, peer, pump),
                new WatchService(context, pump),
                maintenanceService,
                new ClusterService(context, members),
                new AuthService(context, passwords, tokens),
                new HealthService(),
                new AdminService(
                        context,
                        peer,
                        null,
                        peer,
                        new EntrySender(
                                (first, last, bytes) -> new AppliedRaftLog.Page(first, List.of()), peer::clusterId),
                        archives,
                        members,
                        new UpgradeFinalizer(
                                () -> CompletableFuture.completedFuture(peer.cluster()),
                                () -> CompletableFuture.completedFuture(new MemberFeatures.Responses(
                                        List.of(), Map.of(FakePeer.MEMBER, FeaturesResponse.getDefaultInstance()))),
                                peer),
                        () -> CompletableFuture.completedFuture(ProbePeersResponse.getDefaultInstance()),
                        warnings,
                        peer,
                        new StatusReport(
                                context,
                                peer,
                                archives,
                                warnings,
                                peer,
                                view -> MachineHealth.getDefaultInstance(),
                                new HealthRules(registry))));
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try {
            http = new HttpEndpoints(
                    PortBudgets.ofMetricsPort(TestBudgets.DISK),
                    peer,
                    peer,
                    registry,
                    () -> "{}",
                    CompletableFuture::new);
            http.listen(anyPort);
            grpc = new GrpcServices(
                    context,
                    services,
                    tokens,
                    budgets,
                    new GrpcServices.Telemetry(registry, new TrafficMonitor(Clock.SYSTEM), null),
                    electionTimeout,
                    new PooledScheduler("leader-check"));
            gateway = new Gateway(grpc::channel, grpc::tenant);
            server = new ClientServer(
                    LOOPS,
                    new ClientServer.Binding(
                            List.of(anyPort), tls == null ? null : new TlsEndpoint(tls, TlsProtocols.ALL), Set.of()),
                    limits,
                    budgets,
                    grpc,
                    http.forClientPort(
                            tls == null ? gateway : new CommonNameFilter(gateway, peer),
                            ClientPort.guard(),
                            limits.jsonBytes()));
            server.open();
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }

        channel = channel(client);
    }

    /** A new connection, which the caller must close. */
    public ManagedChannel channel(int windowBytes) {
        return NettyChannelBuilder.forAddress(server.addresses().get(0))
                .usePlaintext()
                .flowControlWindow(windowBytes)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** @param tls null for plaintext */
    public ManagedChannel channel(@Nullable SslContext tls) {
        NettyChannelBuilder builder =
                NettyChannelBuilder.forAddress(server.addresses().get(0)).maxInboundMessageSize(Integer.MAX_VALUE);
        return tls == null
                ? builder.usePlaintext().build()
                : builder.sslContext(tls).build();
    }

    /** The address of the HTTP-only port, which never uses TLS. */
    public InetSocketAddress httpAddress() {
        return http.address();
    }

    public SocketAddress address() {
        return server.addresses().get(0);
    }

    /** An in-process channel. */
    public Channel inside() {
        return grpc.channel(Runnable::run);
    }

    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public LogGrpc.LogBlockingStub logs() {
        return LogGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public LeaseGrpc.LeaseBlockingStub lease() {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    public AdminGrpc.AdminBlockingStub admin() {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS);
    }

    /** The call's error, as "CODE text". */
    public static String error(Executable call) {
        Status status = assertThrows(StatusRuntimeException.class, call).getStatus();
        return status.getCode() + " " + status.getDescription();
    }

    public static String wire(ApiError error) {
        return error.status().getCode() + " " + error.text();
    }

    public static String wire(StatusRuntimeException error) {
        return error.getStatus().getCode() + " " + error.getStatus().getDescription();
    }

    public void close(Duration deadline) {
        server.close(deadline);
    }

    /** Stops only the port. */
    public void stop(Duration within) {
        server.close(within);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        pump.close();
        gateway.endStreams();
        server.close(Duration.ofSeconds(2));
        gateway.close();
        http.close(Duration.ZERO);
        workers.close();
        passwords.close();
    }
}

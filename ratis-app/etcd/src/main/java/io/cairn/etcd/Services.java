package io.cairn.etcd;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.Role;
import io.cairn.common.HostPort;
import io.cairn.common.Version;
import io.cairn.etcd.admin.AdminService;
import io.cairn.etcd.admin.StatusPage;
import io.cairn.etcd.auth.AuthService;
import io.cairn.etcd.auth.Passwords;
import io.cairn.etcd.auth.Tokens;
import io.cairn.etcd.budget.PortBudgets;
import io.cairn.etcd.budget.SpoolDisk;
import io.cairn.etcd.concurrency.ElectionService;
import io.cairn.etcd.concurrency.LockService;
import io.cairn.etcd.gateway.CommonNameFilter;
import io.cairn.etcd.gateway.Gateway;
import io.cairn.etcd.http.BrowserGuard;
import io.cairn.etcd.http.HttpEndpoints;
import io.cairn.etcd.http.HttpHandler;
import io.cairn.etcd.kv.KvService;
import io.cairn.etcd.kv.SessionService;
import io.cairn.etcd.kv.SessionSupport;
import io.cairn.etcd.lease.LeaseService;
import io.cairn.etcd.lease.LeaseTimes;
import io.cairn.etcd.maintenance.AuthorizedMembers;
import io.cairn.etcd.maintenance.ClusterService;
import io.cairn.etcd.maintenance.HealthService;
import io.cairn.etcd.maintenance.MaintenanceService;
import io.cairn.etcd.maintenance.TrafficService;
import io.cairn.etcd.metrics.BudgetGauges;
import io.cairn.etcd.metrics.KvCounts;
import io.cairn.etcd.metrics.MeteredProposals;
import io.cairn.etcd.metrics.MetricsPage;
import io.cairn.etcd.metrics.PeerGauges;
import io.cairn.etcd.metrics.ProcessGauges;
import io.cairn.etcd.metrics.WatchGauges;
import io.cairn.etcd.overview.OverviewCollector;
import io.cairn.etcd.overview.OwnOverview;
import io.cairn.etcd.overview.Reachability;
import io.cairn.etcd.port.ClientConnections;
import io.cairn.etcd.port.ClientServer;
import io.cairn.etcd.rpc.EtcdVersion;
import io.cairn.etcd.rpc.Failures;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.RequestLimits;
import io.cairn.etcd.rpc.Workers;
import io.cairn.etcd.space.PhysicalCompaction;
import io.cairn.etcd.space.StoreSize;
import io.cairn.etcd.trace.Traces;
import io.cairn.etcd.traffic.TrafficMonitor;
import io.cairn.etcd.watch.WatchPump;
import io.cairn.etcd.watch.WatchService;
import io.cairn.log.LogOptions;
import io.cairn.log.MemberControl;
import io.cairn.log.Proposals;
import io.cairn.log.Reads;
import io.cairn.log.SnapshotControl;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.ratis.metrics.RatisRegistries;
import io.cairn.log.transport.EventLoops;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a peer serves on its client port and its HTTP port. */
final class Services implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Services.class);

    /** Grace period for HTTP streaming clients to receive the reason why their stream ends. */
    private static final Duration LAST_ANSWERS = Duration.ofMillis(200);

    /** The peer components that the services depend on. */
    record Parts(
            EventLoops loops,
            PeerInfo info,
            Proposals proposals,
            Reads reads,
            LeaseTimes leases,
            SnapshotControl snapshots,
            PhysicalCompaction compaction,
            StoreSize size,
            KvCounts counts,
            WatchPump watches,
            MemberControl members,
            SessionSupport sessions,
            MaintenanceService.Parts maintenance,
            SlowRequests slow,
            PeerNetwork neighbours,
            Reachability reachability,
            @Nullable Traces traces) {}

    private final Workers workers;
    private final Passwords passwords;
    private final ClientServer client;
    private final Gateway gateway;
    private final HttpEndpoints http;
    private final AtomicBoolean closed = new AtomicBoolean();

    private Services(Workers workers, Passwords passwords, ClientServer client, Gateway gateway, HttpEndpoints http) {
        this.workers = workers;
        this.passwords = passwords;
        this.client = client;
        this.gateway = gateway;
        this.http = http;
    }

    static Services start(EtcdOptions config, EtcdServer.Host host, Parts parts) throws IOException {
        MetricRegistry registry = host.metrics();
        LiveCredentials tls = host.tls();
        PeerGauges.registerVersions(registry, EtcdVersion.SERVER, EtcdVersion.CLUSTER, Version.current());
        PeerGauges.register(registry, parts.info(), parts.reads(), parts.size(), config.quotaBytes());
        ProcessGauges.register(registry);
        WatchPump watches = parts.watches();
        WatchGauges.register(registry, watches::streams, watches::watches, watches::slowWatches, watches::events);
        PortBudgets budgets = PortBudgets.ofClientPort(host.log().memory(), spoolDisk(host.log()));
        PortBudgets metricsBudgets = PortBudgets.ofMetricsPort(spoolDisk(host.log()));
        BudgetGauges.register(registry, budgets);
        BudgetGauges.register(registry, metricsBudgets);
        Workers workers = new Workers();
        Passwords passwords = new Passwords(config.authentication().bcryptCost());
        Failures failures = new Failures(fault -> host.failStop().stop("answering a request", fault));
        Replies replies = new Replies(workers, failures, parts.slow(), budgets.spools());
        AdminService admin = admin(parts, replies);
        try {
            HttpEndpoints http = http(config, metricsBudgets, parts, admin, registry);
            try {
                for (HostPort other :
                        config.http().listen().subList(1, config.http().listen().size())) {
                    http.listen(address(other));
                }
                ClientServer client =
                        clientServer(config, budgets, parts, admin, registry, passwords, replies, failures, http, host);
                Gateway gateway = new Gateway(client::channel);
                HttpHandler api =
                        tls != null && tls.namesUsers() ? new CommonNameFilter(gateway, parts.reads()) : gateway;
                http.serveClientPort(
                        config.http().gateway() ? api : null, new BrowserGuard(config.http(), config.clients()));
                return new Services(workers, passwords, client, gateway, http);
            } catch (IOException | RuntimeException | Error e) {
                http.close(Duration.ZERO);
                throw e;
            }
        } catch (IOException | RuntimeException | Error e) {
            passwords.close();
            workers.close();
            throw e;
        }
    }

    /** Spooled responses never take the disk to where the peer would refuse writes. */
    private static SpoolDisk spoolDisk(LogOptions config) {
        return SpoolDisk.keepingFree(config.dataDir(), config.disk().refuseBytes() / 2 * 3);
    }

    /** Peers started on one machine with etcd-style flags compete for the default HTTP port. */
    private static HttpEndpoints http(
            EtcdOptions config, PortBudgets budgets, Parts parts, AdminService admin, MetricRegistry registry)
            throws IOException {
        InetSocketAddress wanted = address(config.http().listen().get(0));
        try {
            return http(wanted, budgets, parts, admin, registry);
        } catch (IOException taken) {
            if (config.http().explicit()) {
                throw taken;
            }
            HttpEndpoints free = http(new InetSocketAddress(wanted.getAddress(), 0), budgets, parts, admin, registry);
            LOG.warn(
                    "{}; metrics and health are on port {} instead, and on the client port",
                    taken.getMessage(),
                    free.address().getPort());
            return free;
        }
    }

    private static HttpEndpoints http(
            InetSocketAddress address, PortBudgets budgets, Parts parts, AdminService admin, MetricRegistry registry)
            throws IOException {
        return HttpEndpoints.start(
                address,
                budgets,
                parts.info(),
                parts.reads(),
                new MetricsPage(registry, List.of(RatisRegistries::open)),
                new HttpEndpoints.Versions(
                        EtcdVersion.SERVER, EtcdVersion.CLUSTER, EtcdVersion.STORAGE, Version.current()),
                new StatusPage(admin),
                new OverviewCollector(parts.neighbours(), new OwnOverview(admin::status, registry), parts.reads()));
    }

    ClientConnections connections() {
        return client.connections();
    }

    /** Opens the client port; until then only status, health and metrics are served. */
    void open() throws IOException {
        client.open();
    }

    private static ClientServer clientServer(
            EtcdOptions config,
            PortBudgets budgets,
            Parts parts,
            AdminService admin,
            MetricRegistry registry,
            Passwords passwords,
            Replies replies,
            Failures failures,
            HttpEndpoints http,
            EtcdServer.Host host)
            throws IOException {
        LiveCredentials tls = host.tls();
        BooleanSupplier learner = () -> parts.info().role() == Role.LISTENER;
        MaintenanceService maintenance = new MaintenanceService(parts.maintenance(), replies);
        Proposals proposals = new MeteredProposals(parts.proposals(), registry);
        RequestLimits limits = config.limits();
        TrafficMonitor traffic = new TrafficMonitor();
        Tokens tokens = Tokens.of(config.authentication());
        Function<Proposals, KvService> keys = through -> new KvService(
                parts.info(), through, parts.reads(), parts.compaction(), learner, limits, parts.counts(), replies);
        return ClientServer.create(
                parts.loops(),
                Stream.<SocketAddress>concat(
                                config.clients().listen().stream().map(Services::address),
                                config.clients().sockets().stream().map(UnixDomainSocketAddress::of))
                        .toList(),
                limits,
                budgets,
                List.of(
                        keys.apply(proposals),
                        new SessionService(proposals, parts.sessions(), keys, replies),
                        new LeaseService(
                                parts.info(), proposals, parts.reads(), parts.leases(), budgets.renewals(), replies),
                        new LockService(
                                parts.info(),
                                proposals,
                                parts.reads(),
                                parts.leases(),
                                parts.watches(),
                                limits,
                                replies),
                        new ElectionService(
                                parts.info(),
                                proposals,
                                parts.reads(),
                                parts.leases(),
                                parts.watches(),
                                limits,
                                replies),
                        new WatchService(parts.info(), parts.watches(), limits, budgets.spools(), failures),
                        maintenance,
                        new ClusterService(parts.info(), parts.reads(), members(parts, replies), limits, replies),
                        new AuthService(parts.info(), proposals, parts.reads(), passwords, tokens, limits, replies),
                        new HealthService(),
                        new TrafficService(traffic, parts.reads(), replies),
                        admin),
                parts.info(),
                parts.reads(),
                tokens,
                learner,
                failures,
                registry,
                traffic,
                parts.traces(),
                host.log().electionTimeout(),
                connection -> http.serve(connection, limits.jsonBytes()),
                tls == null ? null : new TlsEndpoint(tls, host.tlsProtocols()),
                tls == null ? Set.of() : plain(config.clients().listen()));
    }

    private static Set<InetSocketAddress> plain(List<HostPort> endpoints) {
        return endpoints.stream()
                .filter(endpoint -> !endpoint.secure())
                .map(Services::address)
                .collect(Collectors.toSet());
    }

    private static AdminService admin(Parts parts, Replies replies) {
        return new AdminService(
                parts.info(),
                parts.proposals(),
                parts.reads(),
                parts.snapshots(),
                parts.maintenance().backups(),
                parts.size(),
                members(parts, replies),
                parts.reachability(),
                Version.current(),
                replies);
    }

    private static MemberControl members(Parts parts, Replies replies) {
        return new AuthorizedMembers(parts.members(), parts.reads(), replies);
    }

    private static InetSocketAddress address(HostPort endpoint) {
        return new InetSocketAddress(endpoint.host(), endpoint.port());
    }

    /** Waits until the deadline for in-flight calls to finish. */
    void close(Duration deadline) {
        if (closed.getAndSet(true)) {
            return;
        }
        gateway.endStreams();
        client.close(deadline);
        gateway.close();
        passwords.close();
        workers.close();
        http.close(LAST_ANSWERS);
    }

    @Override
    public void close() {
        close(Duration.ZERO);
    }
}

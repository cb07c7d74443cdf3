package io.cairn.server;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.Role;
import io.cairn.server.admin.AdminService;
import io.cairn.server.admin.StatusPage;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.SpoolDisk;
import io.cairn.server.config.HostPort;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.Version;
import io.cairn.server.contract.FailStop;
import io.cairn.server.contract.LeaseTimes;
import io.cairn.server.contract.MemberControl;
import io.cairn.server.contract.PeerInfo;
import io.cairn.server.contract.PhysicalCompaction;
import io.cairn.server.contract.Proposals;
import io.cairn.server.contract.Reads;
import io.cairn.server.contract.SlowRequests;
import io.cairn.server.contract.SnapshotControl;
import io.cairn.server.contract.StoreSize;
import io.cairn.server.etcd.EtcdVersion;
import io.cairn.server.etcd.Failures;
import io.cairn.server.etcd.Replies;
import io.cairn.server.etcd.RequestLimits;
import io.cairn.server.etcd.Workers;
import io.cairn.server.etcd.auth.AuthService;
import io.cairn.server.etcd.auth.Passwords;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.etcd.concurrency.ElectionService;
import io.cairn.server.etcd.concurrency.LockService;
import io.cairn.server.etcd.kv.KvService;
import io.cairn.server.etcd.kv.SessionService;
import io.cairn.server.etcd.lease.LeaseService;
import io.cairn.server.etcd.maintenance.AuthorizedMembers;
import io.cairn.server.etcd.maintenance.ClusterService;
import io.cairn.server.etcd.maintenance.HealthService;
import io.cairn.server.etcd.maintenance.MaintenanceService;
import io.cairn.server.etcd.maintenance.TrafficService;
import io.cairn.server.etcd.port.ClientConnections;
import io.cairn.server.etcd.port.ClientServer;
import io.cairn.server.etcd.watch.WatchService;
import io.cairn.server.gateway.Gateway;
import io.cairn.server.gateway.NamelessClients;
import io.cairn.server.http.BrowserGuard;
import io.cairn.server.http.HttpEndpoints;
import io.cairn.server.http.HttpHandler;
import io.cairn.server.metrics.BudgetGauges;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.metrics.MeteredProposals;
import io.cairn.server.metrics.MetricsPage;
import io.cairn.server.metrics.PeerGauges;
import io.cairn.server.metrics.ProcessGauges;
import io.cairn.server.metrics.WatchGauges;
import io.cairn.server.overview.Neighbours;
import io.cairn.server.overview.OwnOverview;
import io.cairn.server.overview.Reachability;
import io.cairn.server.overview.Survey;
import io.cairn.server.peer.SessionSupport;
import io.cairn.server.raft.metrics.RatisRegistries;
import io.cairn.server.tls.LiveCredentials;
import io.cairn.server.tls.TlsEndpoint;
import io.cairn.server.trace.Traces;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.server.transport.EventLoops;
import io.cairn.server.watch.WatchPump;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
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
            Neighbours neighbours,
            Reachability reachability,
            @Nullable Traces traces) {}

    private final Workers workers;
    private final Passwords passwords;
    private final ClientServer client;
    private final Gateway gateway;
    private final HttpEndpoints http;

    private Services(Workers workers, Passwords passwords, ClientServer client, Gateway gateway, HttpEndpoints http) {
        this.workers = workers;
        this.passwords = passwords;
        this.client = client;
        this.gateway = gateway;
        this.http = http;
    }

    /** @param tls credentials for the client port, or null for plaintext */
    static Services start(
            PeerConfig config, Parts parts, MetricRegistry registry, FailStop failStop, @Nullable LiveCredentials tls)
            throws IOException {
        PeerGauges.registerVersions(registry, EtcdVersion.SERVER, EtcdVersion.CLUSTER, Version.current());
        PeerGauges.register(registry, parts.info(), parts.reads(), parts.size(), config.quotaBytes());
        ProcessGauges.register(registry);
        WatchPump watches = parts.watches();
        WatchGauges.register(registry, watches::streams, watches::watches, watches::slowWatches, watches::events);
        PortBudgets budgets = PortBudgets.ofClientPort(config.memory(), spoolDisk(config));
        PortBudgets metricsBudgets = PortBudgets.ofMetricsPort(spoolDisk(config));
        BudgetGauges.register(registry, budgets);
        BudgetGauges.register(registry, metricsBudgets);
        Workers workers = new Workers();
        Passwords passwords = new Passwords(config.authentication().bcryptCost());
        Failures failures = new Failures(fault -> failStop.stop("answering a request", fault));
        Replies replies = new Replies(workers, failures, parts.slow(), budgets.spools());
        AdminService admin = admin(parts, replies);
        try {
            HttpEndpoints http = http(config, metricsBudgets, parts, admin, registry);
            try {
                for (HostPort other :
                        config.listenHttp().subList(1, config.listenHttp().size())) {
                    http.listen(address(other));
                }
                ClientServer client =
                        clientServer(config, budgets, parts, admin, registry, passwords, replies, failures, http, tls);
                Gateway gateway = new Gateway(client::channel);
                HttpHandler api =
                        tls != null && tls.namesUsers() ? new NamelessClients(gateway, parts.reads()) : gateway;
                http.serveClientPort(config.httpAccess().gateway() ? api : null, new BrowserGuard(config));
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
    private static SpoolDisk spoolDisk(PeerConfig config) {
        return SpoolDisk.keepingFree(config.dataDir(), config.disk().refuseBytes() / 2 * 3);
    }

    /** Peers started on one machine with etcd-style flags compete for the default HTTP port. */
    private static HttpEndpoints http(
            PeerConfig config, PortBudgets budgets, Parts parts, AdminService admin, MetricRegistry registry)
            throws IOException {
        InetSocketAddress wanted = address(config.listenHttp().get(0));
        try {
            return http(wanted, budgets, parts, admin, registry);
        } catch (IOException taken) {
            if (config.httpAsked()) {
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
                new Survey(parts.neighbours(), new OwnOverview(admin::status, registry), parts.reads()));
    }

    ClientConnections connections() {
        return client.connections();
    }

    /** Opens the client port; until then only status, health and metrics are served. */
    void open() throws IOException {
        client.open();
    }

    private static ClientServer clientServer(
            PeerConfig config,
            PortBudgets budgets,
            Parts parts,
            AdminService admin,
            MetricRegistry registry,
            Passwords passwords,
            Replies replies,
            Failures failures,
            HttpEndpoints http,
            @Nullable LiveCredentials tls)
            throws IOException {
        BooleanSupplier learner = () -> parts.info().role() == Role.LISTENER;
        MaintenanceService maintenance = new MaintenanceService(parts.maintenance(), replies);
        Proposals proposals = new MeteredProposals(parts.proposals(), registry);
        RequestLimits limits =
                new RequestLimits(config.maxRequestBytes(), config.maxTxnOps(), config.maxConcurrentStreams());
        TrafficMonitor traffic = new TrafficMonitor();
        Tokens tokens = Tokens.of(config.authentication());
        Function<Proposals, KvService> keys = through -> new KvService(
                parts.info(), through, parts.reads(), parts.compaction(), learner, limits, parts.counts(), replies);
        return ClientServer.create(
                parts.loops(),
                Stream.<SocketAddress>concat(
                                config.listenClient().stream().map(Services::address),
                                config.clientSockets().stream().map(UnixDomainSocketAddress::of))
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
                config.electionTimeout(),
                connection -> http.serve(connection, limits.jsonBytes()),
                tls == null ? null : new TlsEndpoint(tls, config.tlsProtocols()),
                tls == null ? Set.of() : plain(config.listenClient()));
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

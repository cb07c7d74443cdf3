package io.cairn.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.Version;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.Replica;
import io.cairn.consensus.WriteTrace;
import io.cairn.consensus.metrics.ComputedCounter;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.server.admin.AdminService;
import io.cairn.server.admin.ArchiveProgress;
import io.cairn.server.admin.DiskPurge;
import io.cairn.server.admin.EntrySender;
import io.cairn.server.admin.StatusReport;
import io.cairn.server.admin.UpgradeWarnings;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.SpoolDisk;
import io.cairn.server.config.ApiOptions;
import io.cairn.server.etcd.auth.AuthService;
import io.cairn.server.etcd.auth.Passwords;
import io.cairn.server.etcd.auth.Tokens;
import io.cairn.server.etcd.concurrency.ElectionService;
import io.cairn.server.etcd.concurrency.LockService;
import io.cairn.server.etcd.kv.BatchService;
import io.cairn.server.etcd.kv.KvService;
import io.cairn.server.etcd.kv.SessionService;
import io.cairn.server.etcd.lease.LeaseService;
import io.cairn.server.etcd.lease.LeaseTimes;
import io.cairn.server.etcd.maintenance.AuthorizedMembers;
import io.cairn.server.etcd.maintenance.ClusterService;
import io.cairn.server.etcd.maintenance.HealthService;
import io.cairn.server.etcd.maintenance.MaintenanceService;
import io.cairn.server.etcd.maintenance.TrafficService;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.etcd.snapshotfile.SnapshotBackups;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.etcd.watch.WatchService;
import io.cairn.server.health.HealthRules;
import io.cairn.server.health.StatusGauges;
import io.cairn.server.logs.CursorGauges;
import io.cairn.server.logs.CursorLags;
import io.cairn.server.logs.LogService;
import io.cairn.server.logs.Subscriptions;
import io.cairn.server.machine.MachineAdminService;
import io.cairn.server.machine.MachineHost;
import io.cairn.server.machine.MachineService;
import io.cairn.server.metrics.BudgetGauges;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.metrics.PeerGauges;
import io.cairn.server.metrics.ProcessGauges;
import io.cairn.server.overview.ConnectivityWarnings;
import io.cairn.server.overview.Reachability;
import io.cairn.server.overview.SharedProbe;
import io.cairn.server.port.GrpcServices;
import io.cairn.server.rpc.EtcdVersion;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.rpc.Workers;
import io.cairn.server.space.SpaceMaintenance;
import io.cairn.server.trace.Traces;
import io.cairn.server.traffic.TrafficMonitor;
import io.cairn.store.command.BatchResult;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Assembles the gRPC services on top of a {@link Backend}. */
final class Services {
    private final Backend backend;
    private final ApiOptions options;
    private final MachineHost machineHost;
    private final PortBudgets budgets;
    private final ServiceContext context;
    private final MemberControl members;
    private final BackupSource backups;
    private final StatusReport status;
    private final GrpcServices grpc;
    private final Subscriptions subscriptions;
    private final CursorLags cursorLags = new CursorLags(Clock.SYSTEM);

    /**
     * Creates the services.
     *
     * @param resources the stack that receives everything that has to be closed
     */
    Services(Backend backend, PeerInfo peer, ApiOptions options, ApiServer.Host host, CloseStack resources)
            throws IOException {
        this.backend = backend;
        this.options = options;
        this.machineHost = host.machineHost();
        ReplicatedStore replicated = backend.replicated();
        Traces traces = options.tracing() == null ? null : resources.push(new Traces(options.tracing()));
        KvCounts counts = new KvCounts(host.metrics());
        replicated.consensus().register(new Observer(counts, traces));
        subscriptions = new Subscriptions(host.consensus().memory());
        replicated.store().listenToLogs(subscriptions);
        budgets = PortBudgets.ofClientPort(host.consensus().memory(), SpoolDisk.of(host.consensus()));
        Failures failures = new Failures(backend.checks()::requestFailed);
        Replies replies = new Replies(
                resources.push(new Workers()),
                failures,
                new SlowRequests(host.consensus().slowRequest(), Clock.SYSTEM),
                budgets.spools());
        context = new ServiceContext(
                peer, WritePath.ofCalls(backend, host, replies), replicated, options.limits(), replies);
        members = new AuthorizedMembers(context, replicated.consensus().members());
        backups = new SnapshotBackups(
                replicated.consensus().replica().snapshotFiles(),
                replicated.consensus().snapshots(),
                replicated::local,
                replicated.store()::verifyFile);
        EntrySender entries = new EntrySender(replicated.consensus().replica().committed(), peer::clusterId);
        ArchiveProgress archives = ArchiveProgress.sharedWith(replicated.network());
        PeerGauges.registerArchive(host.metrics(), peer, replicated, archives::worstAgeMillis);

        var probes = new SharedProbe(reachability(host.consensus(), resources));
        UpgradeWarnings warnings = new UpgradeWarnings(probes, machineHost::loadFailures);
        status = new StatusReport(
                context,
                backend.spaceMaintenance().size(),
                archives,
                warnings,
                backend.checks(),
                machineHost::health,
                new HealthRules(host.metrics()));
        AdminService admin = new AdminService(
                context,
                replicated.consensus().snapshots(),
                new DiskPurge(
                        context,
                        replicated.store(),
                        backend.spaceMaintenance().defragmentation(),
                        replicated.consensus().snapshots(),
                        host.consensus().dataDir()),
                backups,
                entries,
                archives,
                members,
                replicated.consensus().upgrades(),
                probes,
                warnings,
                backend.checks(),
                status);
        StatusGauges.register(host.metrics(), status::get);
        registerGauges(host.metrics());
        resources.push(new CursorGauges(host.metrics(), replicated, cursorLags)).start();

        Passwords passwords =
                resources.push(new Passwords(options.authentication().bcryptCost()));
        Tokens tokens = Tokens.of(options.authentication());
        TrafficMonitor traffic = new TrafficMonitor(Clock.SYSTEM);
        grpc = resources.push(new GrpcServices(
                context,
                all(admin, counts, passwords, tokens, traffic),
                tokens,
                budgets,
                new GrpcServices.Telemetry(host.metrics(), traffic, traces),
                host.consensus().electionTimeout(),
                replicated.consensus().backgroundScheduler("leader-check")));
    }

    private List<BindableService> all(
            AdminService admin, KvCounts counts, Passwords passwords, Tokens tokens, TrafficMonitor traffic) {
        ReplicatedStore replicated = backend.replicated();
        SpaceMaintenance space = backend.spaceMaintenance();
        LeaseTimes leases = backend.leases().times();
        SessionService session = new SessionService(context, space.compaction(), counts);
        return List.of(
                new KvService(context, space.compaction(), counts),
                session,
                new LogService(session.optionalSessions(), subscriptions, cursorLags),
                new LeaseService(context, leases, budgets.renewals()),
                new LockService(context, leases, backend.watches()),
                new ElectionService(context, leases, backend.watches()),
                new WatchService(context, backend.watches()),
                new MaintenanceService(
                        context,
                        space.size(),
                        options.quotaBytes(),
                        replicated.consensus().leadership(),
                        space.defragmentation(),
                        backups),
                new ClusterService(context, members),
                new AuthService(context, passwords, tokens),
                new MachineService(session.optionalSessions(), machineHost::query),
                new BatchService(session.optionalSessions(), machineHost::query, counts),
                new MachineAdminService(context, machineHost),
                new HealthService(),
                new TrafficService(context, traffic),
                admin);
    }

    private Reachability reachability(ConsensusOptions options, CloseStack resources) {
        Replica replica = backend.replicated().consensus().replica();
        Reachability reachability = new Reachability(
                backend.replicated().network(), options.address().expected().url());
        resources.push(new ConnectivityWarnings(
                options.name(), reachability, () -> replica.raft().leader() != 0));
        return reachability;
    }

    private void registerGauges(MetricRegistry registry) {
        PeerGauges.registerVersions(registry, EtcdVersion.SERVER, EtcdVersion.CLUSTER, Version.current());
        PeerGauges.register(
                registry,
                context.peer(),
                context.reads(),
                backend.spaceMaintenance().size(),
                options.quotaBytes());
        PeerGauges.registerChecks(
                registry, context.peer(), context.reads(), backend.checks().interval());
        registry.<Gauge<?>>register(
                MetricFamily.STORE_DAMAGED.series(),
                () -> backend.checks().corruption().isEmpty() ? 0L : 1L);
        ProcessGauges.register(registry);
        WatchPump watches = backend.watches();
        registry.<Gauge<?>>register(
                MetricFamily.ETCD_DEBUGGING_MVCC_WATCH_STREAM_TOTAL.series(), () -> (long) watches.streams());
        registry.<Gauge<?>>register(
                MetricFamily.ETCD_DEBUGGING_MVCC_WATCHER_TOTAL.series(), () -> (long) watches.watches());
        registry.<Gauge<?>>register(
                MetricFamily.ETCD_DEBUGGING_MVCC_SLOW_WATCHER_TOTAL.series(), () -> (long) watches.slowWatches());
        registry.register(MetricFamily.ETCD_DEBUGGING_MVCC_EVENTS_TOTAL.series(), new ComputedCounter(watches::events));
        registry.<Gauge<?>>register(MetricFamily.LOG_FOLLOWERS.series(), subscriptions::count);
        BudgetGauges.register(registry, budgets);
    }

    ServiceContext context() {
        return context;
    }

    /** Returns the memory and disk budgets of the client port. */
    PortBudgets budgets() {
        return budgets;
    }

    StatusReport status() {
        return status;
    }

    GrpcServices grpc() {
        return grpc;
    }

    private record Observer(KvCounts counts, @Nullable Traces traces) implements Consensus.Listener {
        @Override
        public void applied(long index, List<BatchResult> batches) {
            batches.forEach(counts::add);
        }

        @Override
        public @Nullable WriteTrace trace(LongSupplier applyBegan) {
            return traces == null ? null : traces.begin(applyBegan);
        }
    }
}

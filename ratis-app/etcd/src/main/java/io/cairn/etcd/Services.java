package io.cairn.etcd;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.Version;
import io.cairn.common.concurrent.Clock;
import io.cairn.etcd.admin.AdminService;
import io.cairn.etcd.admin.EntrySender;
import io.cairn.etcd.auth.AuthService;
import io.cairn.etcd.auth.Passwords;
import io.cairn.etcd.auth.Tokens;
import io.cairn.etcd.budget.PortBudgets;
import io.cairn.etcd.budget.SpoolDisk;
import io.cairn.etcd.concurrency.ElectionService;
import io.cairn.etcd.concurrency.LockService;
import io.cairn.etcd.kv.KvService;
import io.cairn.etcd.kv.SessionService;
import io.cairn.etcd.lease.LeaseService;
import io.cairn.etcd.lease.LeaseTimes;
import io.cairn.etcd.logs.Arrivals;
import io.cairn.etcd.logs.LogService;
import io.cairn.etcd.machine.MachineService;
import io.cairn.etcd.maintenance.AuthorizedMembers;
import io.cairn.etcd.maintenance.ClusterService;
import io.cairn.etcd.maintenance.HealthService;
import io.cairn.etcd.maintenance.MaintenanceService;
import io.cairn.etcd.maintenance.TrafficService;
import io.cairn.etcd.metrics.BudgetGauges;
import io.cairn.etcd.metrics.KvCounts;
import io.cairn.etcd.metrics.MeteredProposals;
import io.cairn.etcd.metrics.PeerGauges;
import io.cairn.etcd.metrics.ProcessGauges;
import io.cairn.etcd.overview.ConnectivityWarnings;
import io.cairn.etcd.overview.Reachability;
import io.cairn.etcd.port.GrpcServices;
import io.cairn.etcd.rpc.EtcdVersion;
import io.cairn.etcd.rpc.Failures;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.ServiceContext;
import io.cairn.etcd.rpc.Workers;
import io.cairn.etcd.snapshotfile.BackupSource;
import io.cairn.etcd.snapshotfile.SnapshotBackups;
import io.cairn.etcd.space.Housekeeping;
import io.cairn.etcd.trace.Traces;
import io.cairn.etcd.traffic.TrafficMonitor;
import io.cairn.etcd.watch.WatchPump;
import io.cairn.etcd.watch.WatchService;
import io.cairn.log.LogOptions;
import io.cairn.log.MemberControl;
import io.cairn.log.Proposals;
import io.cairn.log.Replica;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.WriteTrace;
import io.cairn.log.application.Application;
import io.cairn.log.metrics.ComputedCounter;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.statemachine.store.BatchResult;
import io.grpc.BindableService;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Assembles the gRPC services on top of a {@link Backend}. */
final class Services {
    private final Backend backend;
    private final EtcdOptions options;
    private final Application application;
    private final PortBudgets budgets;
    private final ServiceContext context;
    private final MemberControl members;
    private final BackupSource backups;
    private final AdminService admin;
    private final GrpcServices grpc;
    private final Arrivals arrivals = new Arrivals();

    /** @param resources receives everything that has to be closed */
    Services(Backend backend, PeerInfo peer, EtcdOptions options, EtcdServer.Host host, CloseStack resources)
            throws IOException {
        this.backend = backend;
        this.options = options;
        this.application = host.application();
        ReplicatedLog log = backend.log();
        Traces traces = options.tracing() == null ? null : resources.push(new Traces(options.tracing()));
        KvCounts counts = new KvCounts(host.metrics());
        log.register(new Observer(counts, traces));
        log.store().listenToAppends(arrivals);
        budgets = PortBudgets.ofClientPort(host.log().memory(), SpoolDisk.of(host.log()));
        Failures failures = new Failures(backend.checks()::requestFailed);
        Replies replies = new Replies(
                resources.push(new Workers()),
                failures,
                new SlowRequests(host.log().slowRequest(), Clock.SYSTEM),
                budgets.spools());
        Proposals proposals = application.explaining(
                new MeteredProposals(backend.housekeeping().proposals(), host.metrics()));
        context = new ServiceContext(peer, proposals, log, options.limits(), replies);
        members = new AuthorizedMembers(context, log.members());
        backups = new SnapshotBackups(log.replica().snapshotFiles(), log.snapshots(), log::local);
        EntrySender entries = new EntrySender(log.replica().committed(), peer::clusterId, Clock.SYSTEM);
        PeerGauges.registerShippedLog(host.metrics(), peer, log, entries::shippedAgeMillis);
        admin = new AdminService(
                context,
                log.snapshots(),
                backups,
                entries,
                backend.housekeeping().size(),
                members,
                log.upgrades(),
                reachability(host.log(), resources),
                backend.checks());
        registerGauges(host.metrics());

        Passwords passwords =
                resources.push(new Passwords(options.authentication().bcryptCost()));
        Tokens tokens = Tokens.of(options.authentication());
        TrafficMonitor traffic = new TrafficMonitor(Clock.SYSTEM);
        grpc = resources.push(new GrpcServices(
                context,
                all(counts, passwords, tokens, traffic),
                tokens,
                budgets,
                new GrpcServices.Telemetry(host.metrics(), traffic, traces),
                host.log().electionTimeout()));
    }

    private List<BindableService> all(KvCounts counts, Passwords passwords, Tokens tokens, TrafficMonitor traffic) {
        ReplicatedLog log = backend.log();
        Housekeeping space = backend.housekeeping();
        LeaseTimes leases = backend.leases().times();
        SessionService session = new SessionService(context, space.compaction(), counts);
        return List.of(
                new KvService(context, space.compaction(), counts),
                session,
                new LogService(session.optionalSessions(), arrivals),
                new LeaseService(context, leases, budgets.renewals()),
                new LockService(context, leases, backend.watches()),
                new ElectionService(context, leases, backend.watches()),
                new WatchService(context, backend.watches()),
                new MaintenanceService(
                        context,
                        space.size(),
                        options.quotaBytes(),
                        log.leadership(),
                        space.defragmentation(),
                        backups),
                new ClusterService(context, members),
                new AuthService(context, passwords, tokens),
                new MachineService(session.optionalSessions(), application::query),
                new HealthService(),
                new TrafficService(context, traffic),
                admin);
    }

    private Reachability reachability(LogOptions log, CloseStack resources) {
        Replica replica = backend.log().replica();
        Reachability reachability =
                new Reachability(replica.network(), log.address().expected().url());
        resources.push(new ConnectivityWarnings(
                log.name(), reachability, () -> replica.raft().leader() != 0));
        return reachability;
    }

    private void registerGauges(MetricRegistry registry) {
        PeerGauges.registerVersions(registry, EtcdVersion.SERVER, EtcdVersion.CLUSTER, Version.current());
        PeerGauges.register(
                registry,
                context.peer(),
                context.reads(),
                backend.housekeeping().size(),
                options.quotaBytes());
        PeerGauges.registerChecks(
                registry, context.peer(), context.reads(), backend.checks().interval());
        registry.<Gauge<?>>register(
                "cairn_store_damaged", () -> backend.checks().damage().isEmpty() ? 0L : 1L);
        ProcessGauges.register(registry);
        WatchPump watches = backend.watches();
        registry.<Gauge<?>>register("etcd_debugging_mvcc_watch_stream_total", () -> (long) watches.streams());
        registry.<Gauge<?>>register("etcd_debugging_mvcc_watcher_total", () -> (long) watches.watches());
        registry.<Gauge<?>>register("etcd_debugging_mvcc_slow_watcher_total", () -> (long) watches.slowWatches());
        registry.register("etcd_debugging_mvcc_events_total", new ComputedCounter(watches::events));
        registry.<Gauge<?>>register("cairn_logs_waiting_readers", arrivals::count);
        BudgetGauges.register(registry, budgets);
    }

    ServiceContext context() {
        return context;
    }

    /** Of the client port. */
    PortBudgets budgets() {
        return budgets;
    }

    AdminService admin() {
        return admin;
    }

    GrpcServices grpc() {
        return grpc;
    }

    private record Observer(KvCounts counts, @Nullable Traces traces) implements ReplicatedLog.Listener {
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

package io.cairn.etcd;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.etcd.admin.ReplicaInfo;
import io.cairn.etcd.corruption.CorruptionCheck;
import io.cairn.etcd.corruption.HashService;
import io.cairn.etcd.kv.SessionSupport;
import io.cairn.etcd.lease.PeerLeases;
import io.cairn.etcd.maintenance.MaintenanceService;
import io.cairn.etcd.metrics.KvCounts;
import io.cairn.etcd.overview.ConnectivityWarnings;
import io.cairn.etcd.overview.Reachability;
import io.cairn.etcd.port.ClientConnections;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.etcd.snapshotfile.SnapshotBackups;
import io.cairn.etcd.space.Housekeeping;
import io.cairn.etcd.trace.Traces;
import io.cairn.etcd.watch.WatchPump;
import io.cairn.log.FailStop;
import io.cairn.log.LogOptions;
import io.cairn.log.Proposals;
import io.cairn.log.Replica;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.StartRefusedException;
import io.cairn.log.WriteTrace;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.transport.EventLoops;
import io.cairn.statemachine.store.Applied;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsProtocols;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's API from a {@link ReplicatedLog}. Its owner calls {@link #open} before the log starts, {@link #start}
 * once the log has joined its cluster, {@link #serve} once it has caught up, and at the end {@link #stop} and {@link #close}.
 */
public final class EtcdServer implements AutoCloseable {
    /**
     * What the process provides, and closes after the server.
     *
     * @param tls for the client port; null for plaintext
     */
    public record Host(
            LogOptions log,
            EventLoops loops,
            @Nullable LiveCredentials tls,
            TlsProtocols tlsProtocols,
            MetricRegistry metrics,
            FailStop failStop) {}

    private final CloseStack resources;
    private final PeerInfo info;
    private final WatchPump watches;
    private final PeerLeases leases;
    private final Housekeeping housekeeping;
    private final HashService hashes;
    private final CorruptionCheck corruption;
    private final @Nullable Traces traces;
    private final Services services;
    private volatile boolean serves;

    /** Opens the HTTP port, for health and metrics. */
    public static EtcdServer open(ReplicatedLog log, EtcdOptions options, Host host) throws IOException {
        CloseStack resources = new CloseStack();
        try {
            return new EtcdServer(log, options, host, resources);
        } catch (IOException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private EtcdServer(ReplicatedLog log, EtcdOptions options, Host host, CloseStack resources) throws IOException {
        this.resources = resources;
        Replica replica = log.replica();
        FailStop failStop = host.failStop();
        info = new ReplicaInfo(replica, host.log(), () -> serves);
        leases = resources.push(new PeerLeases(log, host.log(), failStop));
        log.register(leases);
        watches = resources.push(new WatchPump(
                log::local, options.watchProgressInterval(), host.log().memory(), failStop));
        log.store().listen(watches);
        watches.start();
        housekeeping = resources.push(new Housekeeping(
                log, leases.proposals(), options.quotaBytes(), options.autoCompaction(), watches::told, failStop));
        hashes = resources.push(new HashService(log::local, replica.appliedIndex(), failStop));
        replica.network().service().serve(CallCase.HISTORY_HASH, hashes);
        corruption = resources.push(new CorruptionCheck(
                options.corruptionChecks(), log::local, replica.network(), replica.raft()::leadsReady, log, failStop));
        traces = options.tracing() == null ? null : resources.push(new Traces(options.tracing()));
        services = resources.push(Services.start(options, host, parts(log, options, host)));
    }

    private Services.Parts parts(ReplicatedLog log, EtcdOptions options, Host host) {
        Replica replica = log.replica();
        PeerNetwork network = replica.network();
        KvCounts counts = new KvCounts(host.metrics());
        log.register(new Observer(counts, traces));
        Reachability reachability =
                new Reachability(network, host.log().address().expected().url());
        resources.push(new ConnectivityWarnings(
                host.log().name(), reachability, () -> replica.raft().leader() != 0));
        return new Services.Parts(
                host.loops(),
                info,
                proposals(),
                log,
                leases.times(),
                log.snapshots(),
                housekeeping.compaction(),
                housekeeping.size(),
                counts,
                watches,
                log.members(),
                new SessionSupport(network.ownId(), network.configuration(), network.calls(), log.store()::hasSessions),
                new MaintenanceService.Parts(
                        info,
                        log,
                        proposals(),
                        housekeeping.size(),
                        options.quotaBytes(),
                        log.leadership(),
                        housekeeping.defragmentation(),
                        new SnapshotBackups(replica.snapshotFiles(), log.snapshots(), log::local)),
                new SlowRequests(host.log().slowRequest(), Clock.SYSTEM),
                network,
                reachability,
                traces);
    }

    private record Observer(KvCounts counts, @Nullable Traces traces) implements ReplicatedLog.Listener {
        @Override
        public void applied(long index, List<Applied> batches) {
            batches.forEach(counts::add);
        }

        @Override
        public @Nullable WriteTrace trace(LongSupplier applyBegan) {
            return traces == null ? null : traces.begin(applyBegan);
        }
    }

    /** Starts the background work that needs a cluster. */
    public void start() {
        housekeeping.start();
        leases.start();
    }

    /**
     * Opens the client port. Blocks.
     *
     * @throws StartRefusedException if the initial corruption check fails
     */
    public void serve() throws IOException, StartRefusedException {
        corruption.start();
        services.open();
        serves = true;
    }

    /** Whether the client port is open. */
    public boolean serves() {
        return serves;
    }

    public PeerInfo info() {
        return info;
    }

    /** The way into the log that enforces the quotas. */
    public Proposals proposals() {
        return housekeeping.proposals();
    }

    /** For tests. */
    public ClientConnections connections() {
        return services.connections();
    }

    /** For tests. */
    public PeerLeases leases() {
        return leases;
    }

    /** Closes the ports, after waiting up to the timeout for the calls in progress. */
    public void stop(Duration timeout) {
        serves = false;
        CloseStack.inOrder(housekeeping::stop, corruption, hashes, () -> services.close(timeout));
        if (traces != null) {
            traces.close();
        }
    }

    @Override
    public void close() {
        resources.close();
    }
}

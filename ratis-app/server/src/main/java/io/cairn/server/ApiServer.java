package io.cairn.server;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.admin.ReplicaInfo;
import io.cairn.server.config.ApiOptions;
import io.cairn.server.etcd.lease.PeerLeases;
import io.cairn.server.integrity.IndependentMajority;
import io.cairn.server.machine.MachineHost;
import io.cairn.server.port.ClientConnections;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.server.space.SpaceMaintenance;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsProtocols;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Serves etcd's API from a {@link Consensus}. During startup, the Raft node calls {@link #start} once it has joined its
 * cluster, and then {@link #serve}.
 */
public final class ApiServer implements AutoCloseable {
    /**
     * The dependencies that the hosting process provides, and closes after it has closed the server.
     *
     * @param tls the credentials for the client port; null for plaintext
     */
    public record Host(
            ConsensusOptions consensus,
            MachineHost machineHost,
            IndependentMajority independentMajority,
            EventLoops loops,
            @Nullable LiveCredentials tls,
            TlsProtocols tlsProtocols,
            MetricRegistry metrics,
            FailStop failStop) {}

    private final CloseStack resources;

    /** The resources that {@link #stop} closes. */
    private final CloseStack frontend;

    private final PeerInfo info;
    private final Backend backend;
    private final Proposals proposals;
    private final ServerPorts ports;
    private final long quotaBytes;
    private volatile boolean started;
    private volatile boolean serves;

    /** Opens the HTTP port, for health and metrics. */
    public static ApiServer open(ReplicatedStore replicated, ApiOptions options, Host host) throws IOException {
        CloseStack resources = new CloseStack();
        try {
            return new ApiServer(replicated, options, host, resources);
        } catch (IOException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private ApiServer(ReplicatedStore replicated, ApiOptions options, Host host, CloseStack resources)
            throws IOException {
        this.resources = resources;
        quotaBytes = options.quotaBytes();
        info = new ReplicaInfo(
                replicated.consensus().replica(), host.consensus(), () -> serves, replicated.store()::cluster);
        backend = Backend.open(replicated, options, host, resources);
        proposals = WritePath.withinQuotas(backend);
        frontend = resources.push(new CloseStack());
        Services services = new Services(backend, info, options, host, frontend);
        ports = new ServerPorts(services, replicated.network(), options, host, frontend);
    }

    /** Starts the background work that needs a cluster. */
    public void start() {
        backend.start();
        started = true;
    }

    /** Opens the client port, after the initial corruption check if that is enabled. Blocks. */
    public void serve() throws IOException, InterruptedException {
        backend.checks().checkInitially();
        ports.client().open();
        serves = true;
    }

    /** Returns whether the client port is open. */
    public boolean serves() {
        return serves;
    }

    public PeerInfo info() {
        return info;
    }

    /** Returns the entry point for proposals to the Raft log, which enforces the quotas. */
    public Proposals proposals() {
        return proposals;
    }

    /**
     * Returns whether the store exceeds its quota. The periodic measurements begin only after a join, so the store is
     * measured here until then. The leader relies on the result when it promotes a joiner.
     */
    boolean exceedsQuota() {
        SpaceMaintenance space = backend.spaceMaintenance();
        return started ? space.exceedsQuota() : space.size().bytes() >= quotaBytes;
    }

    /** Returns the client connections. Used only by tests. */
    public ClientConnections connections() {
        return ports.client().connections();
    }

    /** Returns this peer's leases. Used only by tests. */
    public PeerLeases leases() {
        return backend.leases();
    }

    /** Closes the ports, after waiting up to the timeout for the calls in progress. */
    public void stop(Duration timeout) {
        serves = false;
        CloseStack.inOrder(backend::stop, () -> ports.drain(timeout), frontend);
    }

    /** Releases everything, whether or not the server was started or stopped. */
    @Override
    public void close() {
        serves = false;
        resources.close();
    }
}

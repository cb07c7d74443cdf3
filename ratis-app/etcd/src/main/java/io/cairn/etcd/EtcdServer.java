package io.cairn.etcd;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.etcd.admin.ReplicaInfo;
import io.cairn.etcd.lease.PeerLeases;
import io.cairn.etcd.port.ClientConnections;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.log.FailStop;
import io.cairn.log.LogOptions;
import io.cairn.log.Proposals;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.application.Application;
import io.cairn.log.transport.EventLoops;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsProtocols;
import java.io.IOException;
import java.time.Duration;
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
            Application application,
            EventLoops loops,
            @Nullable LiveCredentials tls,
            TlsProtocols tlsProtocols,
            MetricRegistry metrics,
            FailStop failStop) {}

    private final CloseStack resources;

    /** What {@link #stop} closes. */
    private final CloseStack frontend;

    private final PeerInfo info;
    private final Backend backend;
    private final ServerPorts ports;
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
        info = new ReplicaInfo(log.replica(), host.log(), () -> serves);
        backend = Backend.open(log, options, host, resources);
        frontend = resources.push(new CloseStack());
        Services services = new Services(backend, info, options, host, frontend);
        ports = new ServerPorts(services, log.replica().network(), options, host, frontend);
    }

    /** Starts the background work that needs a cluster. */
    public void start() {
        backend.start();
    }

    /** Opens the client port, after the initial corruption check if that is enabled. Blocks. */
    public void serve() throws IOException, InterruptedException {
        backend.checks().checkInitially();
        ports.client().open();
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
        return backend.housekeeping().proposals();
    }

    /** For tests. */
    public ClientConnections connections() {
        return ports.client().connections();
    }

    /** For tests. */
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

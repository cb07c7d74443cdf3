package io.cairn.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.SharedScheduler;
import io.cairn.etcd.EtcdServer;
import io.cairn.etcd.port.ClientConnections;
import io.cairn.etcd.rpc.ClientAddresses;
import io.cairn.etcd.rpc.PeerInfo;
import io.cairn.log.ClientId;
import io.cairn.log.FailStop;
import io.cairn.log.LocalMachine;
import io.cairn.log.LogOptions;
import io.cairn.log.Reads;
import io.cairn.log.StartRefusedException;
import io.cairn.log.UnavailableException;
import io.cairn.log.application.Application;
import io.cairn.log.application.MachineFile;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.FirstStart;
import io.cairn.log.bootstrap.RepairEvidence;
import io.cairn.log.bootstrap.StopReason;
import io.cairn.log.integrity.DivergenceCheck;
import io.cairn.log.node.RaftNode;
import io.cairn.log.raft.LogState;
import io.cairn.log.ratis.repair.RatisInternals;
import io.cairn.log.transport.EventLoops;
import io.cairn.server.config.PeerConfig;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.RocksVersion;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running peer: the log, and what is served from it. Started once, stopped once. */
public final class Peer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    /** Time for in-flight requests to finish at shutdown; after that, their outcome is unknown. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final PeerConfig config;
    private final CloseStack resources;
    private final FailStop failStop;
    private final RaftNode log;
    private final EtcdServer etcd;
    private final Application application;
    private final Thread startup = DaemonThreads.of("startup", this::joinAndServe);
    private final AtomicBoolean stopped = new AtomicBoolean();

    /** Starts a peer with the state machine that its settings name, if any. */
    public static Peer start(PeerConfig config, FailStop failStop) throws StartRefusedException {
        return start(config, null, new MetricRegistry(), failStop);
    }

    /**
     * Opens the data directory, the peer port and the HTTP port. The peer joins its cluster as soon as it can and opens
     * the client port once it has caught up.
     *
     * @param machine of an embedding program; null to use the one that the settings name, if any
     * @param failStop called on a fatal error; must not let the peer keep running
     * @throws StartRefusedException with a one-line message for the operator; everything is released again
     */
    public static Peer start(
            PeerConfig config, @Nullable StateMachine machine, MetricRegistry metrics, FailStop failStop)
            throws StartRefusedException {
        RatisInternals.resolve();
        FirstStart.check(config.log());
        PortCheck.require(config);
        LocalMachine local = localMachine(config, machine);
        CloseStack resources = new CloseStack();
        try {
            RocksVersion.loaded().requireSupported();
            Peer peer = new Peer(config, local, metrics, failStop, resources);
            peer.log.start();
            peer.startup.start();
            return peer;
        } catch (IOException | RuntimeException e) {
            // Ratis reports unreadable files with arbitrary exceptions.
            resources.close();
            throw new StartRefusedException("cannot start: " + e.getMessage(), e);
        } catch (StartRefusedException | Error e) {
            resources.close();
            throw e;
        }
    }

    private static @Nullable LocalMachine localMachine(PeerConfig config, @Nullable StateMachine embedded)
            throws StartRefusedException {
        Path file = config.stateMachine();
        if (file == null) {
            return embedded == null ? null : new LocalMachine(embedded, "");
        }
        if (embedded != null) {
            throw new StartRefusedException("a peer has one state machine: either the program's or " + file);
        }
        return MachineFile.load(file);
    }

    private Peer(
            PeerConfig config,
            @Nullable LocalMachine machine,
            MetricRegistry metrics,
            FailStop onFault,
            CloseStack resources)
            throws IOException, StartRefusedException {
        this.config = config;
        this.resources = resources;
        LogOptions options = config.log();

        // Lock the directory first: another peer that uses it also owns the certificate in it.
        DataDirectory directory = resources.push(DataDirectory.open(
                options.dataDir().toAbsolutePath(),
                options.name(),
                options.cluster().token()));
        failStop = new StopReason(directory, onFault);
        RepairEvidence evidence = RepairEvidence.in(options.dataDir());
        metrics.register("cairn_repair_age_seconds", (Gauge<Long>) () -> evidence.time()
                .map(time -> Math.max(0, Duration.between(time, Instant.now()).toSeconds()))
                .orElse(-1L));
        PortCredentials tls = resources.push(PortCredentials.open(config));
        tls.register(metrics);
        EventLoops loops = resources.push(new EventLoops());

        var logHost = new RaftNode.Host(directory, loops, tls.peerTls(), metrics, machine, failStop);
        log = resources.push(RaftNode.open(options, logHost));
        application = resources.push(new Application(
                options.name(),
                machine,
                config.skipped(),
                log,
                log.features(),
                config.etcd().limits().bytes(),
                failStop));
        resources
                .push(new DivergenceCheck(
                        log.store(),
                        log.replica().network(),
                        log.replica().witnesses(),
                        log,
                        application::isDisputed,
                        failStop,
                        SharedScheduler.newScheduler()))
                .start();
        var etcdHost = new EtcdServer.Host(
                options, application, loops, tls.client(), config.tlsProtocols(), metrics, failStop);
        etcd = resources.push(EtcdServer.open(log, config.etcd(), etcdHost));
    }

    private void joinAndServe() {
        try {
            log.join();
            etcd.start();
            if (log.catchUp()) {
                application.start();
            } else {
                LOG.warn("no majority reachable: serving this peer's own last state");
            }
            etcd.serve();
            ClientAddresses clients = config.etcd().clients();
            if (clients.listenUrls().isEmpty()) {
                LOG.info("{} is ready, without a client port", config.log().name());
            } else {
                LOG.info("{} serves clients on {}", config.log().name(), String.join(", ", clients.listenUrls()));
            }
            application.start();
            log.publish(clients.advertisedUrls());
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (IOException | StartRefusedException | RuntimeException | Error e) {
            if (!stopped.get()) {
                failStop.stop(Objects.requireNonNullElse(e.getMessage(), "joining the cluster"), e);
            }
        }
    }

    /** Whether its client port is open. */
    boolean serves() {
        return etcd.serves();
    }

    public PeerInfo info() {
        return etcd.info();
    }

    /** The term in which this peer leads, once it has applied the entries of earlier terms; otherwise 0. */
    public long leadingTerm() {
        LogState raft = log.replica().raft();
        // In this order, so that a leader who just learned of a newer term does not claim it.
        long term = raft.term();
        return raft.leadsReady() ? term : 0;
    }

    public PeerFaults faults() {
        return new PeerFaults(log, etcd);
    }

    /** See {@link Application#submit}. */
    public CompletableFuture<Outcome> submit(Bytes command) {
        return application.submit(command, etcd.proposals());
    }

    /** A linearizable query; see {@link Application#query}. */
    public CompletableFuture<Outcome> query(Bytes query) {
        return query(query, log.linearizable());
    }

    /**
     * A query of this peer's local state.
     *
     * @param maxStaleness as in {@link Reads#fresh}; null for no bound
     */
    public CompletableFuture<Outcome> querySerializable(Bytes query, @Nullable Duration maxStaleness) {
        return query(query, maxStaleness == null ? local() : log.fresh(maxStaleness));
    }

    private CompletableFuture<View> local() {
        return log.hasReplayed()
                ? CompletableFuture.completedFuture(log.local())
                : CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY));
    }

    private CompletableFuture<Outcome> query(Bytes query, CompletableFuture<View> after) {
        return application.query(query, after, ClientId.LOCAL, view -> {}).whenComplete((outcome, failure) -> {
            if (failure != null && failure.getCause() instanceof FaultException fault) {
                failStop.stop("running a query", fault);
            }
        });
    }

    /**
     * Transfers leadership while still serving, drains in-flight requests and takes a final snapshot. The remaining
     * resources can be left to process exit. Blocks, with timeouts.
     */
    public void stop() {
        if (stopped.compareAndSet(false, true)) {
            startup.interrupt();
            CloseStack.inOrder(() -> log.leave(true), () -> etcd.stop(DRAIN_TIMEOUT), log::stop);
        }
    }

    /** Like {@link #close}, but as in a crash: no leadership transfer, no further responses, no final snapshot or flush. */
    public void halt() {
        if (stopped.compareAndSet(false, true)) {
            startup.interrupt();
            etcd.connections().set(ClientConnections.State.CLOSED);
            CloseStack.inOrder(() -> log.leave(false), log.store()::skipLastFlush);
        }
        close();
    }

    /** Call after {@link #close}. Whether nothing touches the files of its store any more. */
    boolean isReleased() {
        return log.store().isReleased();
    }

    /** Stops the peer and releases its resources. */
    @Override
    public void close() {
        stop();
        resources.close();
    }
}

package io.cairn.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.FirstStart;
import io.cairn.consensus.directory.RecordingFailStop;
import io.cairn.consensus.directory.RepairEvidence;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.node.Application;
import io.cairn.consensus.node.RaftNode;
import io.cairn.consensus.raft.RaftState;
import io.cairn.consensus.ratis.workaround.RatisInternals;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.integrity.DivergenceCheck;
import io.cairn.server.integrity.IndependentMajority;
import io.cairn.server.machine.ConfiguredMachine;
import io.cairn.server.machine.MachineHost;
import io.cairn.server.port.ClientConnections;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ClientAddresses;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.Reads;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.View;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.RocksVersion;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running peer: its Raft node and the services on top of it. It can be started once and stopped once. */
public final class Peer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    /**
     * The time that in-flight requests have to finish at shutdown. The outcome of a request that takes longer is
     * unknown.
     */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(5);

    private final PeerConfig config;
    private final CloseStack resources;
    private final FailStop failStop;
    private final RaftNode node;
    private final ReplicatedStore replicated;
    private final ApiServer api;
    private final MachineHost machineHost;

    private final AtomicBoolean stopped = new AtomicBoolean();

    /**
     * Starts a peer that the caller will restart after a {@link FailStop.RepairableException}, as {@link RepairLoop}
     * does.
     */
    public static Peer start(PeerConfig config, FailStop failStop) throws StartRefusedException {
        return start(config, new StartupTimer(null, Clock.SYSTEM), failStop);
    }

    /**
     * Starts a peer and measures its startup. The caller must restart the peer if it stops for a repair.
     *
     * @param timer measures this startup, possibly including the startup of the JVM
     */
    static Peer start(PeerConfig config, StartupTimer timer, FailStop failStop) throws StartRefusedException {
        return start(
                config,
                new ConfiguredMachine(null, config.stateMachine()),
                true,
                timer,
                new MetricRegistry(),
                failStop);
    }

    /**
     * Opens the data directory, the peer port and the HTTP port. The peer joins its cluster as soon as it can and opens
     * the client port once it has caught up.
     *
     * @param machine the state machine of an embedding application, or null to use the one in the settings, if any
     * @param failStop called on a fatal error; must not let the peer keep running
     * @throws StartRefusedException with a one-line message for the operator, after all resources have been released
     */
    public static Peer start(
            PeerConfig config, @Nullable StateMachine machine, MetricRegistry metrics, FailStop failStop)
            throws StartRefusedException {
        return start(
                config,
                new ConfiguredMachine(machine, config.stateMachine()),
                false,
                new StartupTimer(null, Clock.SYSTEM),
                metrics,
                failStop);
    }

    private static Peer start(
            PeerConfig config,
            ConfiguredMachine machine,
            boolean restartsItself,
            StartupTimer timer,
            MetricRegistry metrics,
            FailStop failStop)
            throws StartRefusedException {
        RatisInternals.resolve();
        FirstStart.check(config.consensus());
        PortCheck.require(config);
        warnOfExposure(config);

        CloseStack resources = new CloseStack();
        try {
            RocksVersion.loaded().requireSupported();
            Peer peer = new Peer(config, machine, restartsItself, timer, metrics, failStop, resources);
            peer.node.start(peer.new PeerApplication());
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

    private static void warnOfExposure(PeerConfig config) {
        for (HostPort endpoint : config.exposedWithoutTls()) {
            boolean peerPort = endpoint.equals(config.consensus().address().listen());
            LOG.warn(
                    "!!! {} can be reached from other machines and there is no TLS: anyone who can connect can read"
                            + " and change all data{} !!!",
                    endpoint.hostPort(),
                    peerPort ? ", even if authentication is enabled" : "");
        }
    }

    private Peer(
            PeerConfig config,
            ConfiguredMachine machine,
            boolean restartsItself,
            StartupTimer timer,
            MetricRegistry metrics,
            FailStop onFault,
            CloseStack resources)
            throws IOException, StartRefusedException {
        this.config = config;
        this.resources = resources;
        ConsensusOptions options = config.consensus();

        // Lock the directory before loading the certificates. If another peer is using the directory, this peer must
        // not replace the auto-TLS certificate in it.
        DataDirectory directory = resources.push(DataDirectory.open(
                options.dataDir().toAbsolutePath(),
                options.name(),
                options.cluster().token()));
        failStop = new RecordingFailStop(directory, onFault);
        RepairEvidence evidence = RepairEvidence.in(options.dataDir());
        metrics.register(MetricFamily.REPAIR_AGE_SECONDS.series(), (Gauge<Long>) () -> evidence.time()
                .map(time -> Math.max(0, Duration.between(time, Instant.now()).toSeconds()))
                .orElse(-1L));
        PortCredentials tls = resources.push(PortCredentials.open(config));
        tls.register(metrics);
        EventLoops loops = resources.push(new EventLoops());

        LiveStore store = new LiveStore(options.memory());
        var nodeHost =
                new RaftNode.Host(timer, directory, store, loops, tls.peerTls(), metrics, machine::offer, failStop);
        CloseStack afterNode = resources.push(new CloseStack());
        node = resources.push(RaftNode.open(options, nodeHost));
        replicated = new ReplicatedStore(node, node.network(), store.get());
        var machineOptions = new MachineHost.Options(
                options.name(),
                options.dataDir(),
                config.api().limits().bytes(),
                restartsItself,
                options.cluster().joining()
                        || options.cluster().members().size() > 1
                        || directory.identity().initialMembers().size() > 1);
        machineHost = afterNode.push(
                new MachineHost(machineOptions, machine, replicated, node.features(), failStop, metrics));
        resources.push(machineHost::stop);
        IndependentMajority independentMajority = new IndependentMajority(node.copySources(), node.network());
        resources
                .push(new DivergenceCheck(
                        replicated.store(),
                        node.network(),
                        independentMajority,
                        node,
                        machineHost.results(),
                        () -> restartsItself && evidence.recentTime().isEmpty(),
                        failStop,
                        node.backgroundScheduler("divergence-check")))
                .start();
        var etcdHost = new ApiServer.Host(
                options,
                machineHost,
                independentMajority,
                loops,
                tls.client(),
                config.tlsProtocols(),
                metrics,
                failStop);
        api = resources.push(ApiServer.open(replicated, config.api(), etcdHost));
    }

    /** Starts the services as the node goes through the phases of its startup. */
    private final class PeerApplication implements Application {
        @Override
        public void joined() {
            api.start();
        }

        @Override
        public boolean exceedsQuota() {
            return api.exceedsQuota();
        }

        @Override
        public boolean awaitsOperator() {
            return machineHost.awaitsOperator();
        }

        @Override
        public List<String> serve(boolean caughtUp) throws IOException, StartRefusedException, InterruptedException {
            if (caughtUp) {
                machineHost.start();
            } else if (!awaitsOperator()) {
                LOG.warn("no majority is reachable; serving this peer's local state, which may be stale");
            }
            api.serve();
            ClientAddresses clients = config.api().clients();
            if (clients.listenUrls().isEmpty()) {
                LOG.info(
                        "{} is ready, without a client port", config.consensus().name());
            } else {
                LOG.info("{} serves clients on {}", config.consensus().name(), String.join(", ", clients.listenUrls()));
            }
            machineHost.start();
            return clients.advertisedUrls();
        }
    }

    /** Returns whether this peer's client port is open. */
    boolean serves() {
        return api.serves();
    }

    public PeerInfo info() {
        return api.info();
    }

    /**
     * Returns the current term if this peer is the leader and has applied the entries of earlier terms, or 0 otherwise.
     */
    public long leadingTerm() {
        RaftState raft = node.replica().raft();
        // Read the term first, so that a leader that has just learned of a newer term does not claim to lead in it.
        long term = raft.term();
        return raft.leadsReady() ? term : 0;
    }

    public PeerFaults faults() {
        return new PeerFaults(node, replicated, api, machineHost);
    }

    /** Submits a command to the state machine. See {@link MachineHost#submit}. */
    public CompletableFuture<Outcome> submit(Bytes command) {
        return machineHost.submit(command, api.proposals());
    }

    /** Runs a linearizable query. See {@link MachineHost#query}. */
    public CompletableFuture<Outcome> query(Bytes query) {
        return query(query, replicated.linearizable());
    }

    /**
     * Runs a query on this peer's local state.
     *
     * @param maxStaleness the staleness bound as defined by {@link Reads#fresh}, or null for no bound
     */
    public CompletableFuture<Outcome> querySerializable(Bytes query, @Nullable Duration maxStaleness) {
        return query(query, maxStaleness == null ? local() : replicated.fresh(maxStaleness));
    }

    private CompletableFuture<View> local() {
        return node.hasReplayed()
                ? CompletableFuture.completedFuture(replicated.local())
                : CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY));
    }

    private CompletableFuture<Outcome> query(Bytes query, CompletableFuture<View> after) {
        return machineHost.query(query, after, Caller.ANONYMOUS, view -> {}).whenComplete((outcome, failure) -> {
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
            node.stop(() -> CloseStack.inOrder(() -> api.stop(DRAIN_TIMEOUT), machineHost::stop));
        }
    }

    /**
     * Stops the peer as if it had crashed, and releases its resources. Unlike {@link #close}, this method does not
     * transfer leadership, send further responses, take a final snapshot or flush the store.
     */
    public void halt() {
        if (stopped.compareAndSet(false, true)) {
            api.connections().set(ClientConnections.State.CLOSED);
            CloseStack.inOrder(node::halt, machineHost::stop, replicated.store()::skipLastFlush);
        }
        close();
    }

    /** Returns whether the store's files are no longer in use. Call after {@link #close}. */
    boolean isReleased() {
        return replicated.store().isReleased();
    }

    /** Stops the peer and releases its resources. */
    @Override
    public void close() {
        stop();
        resources.close();
    }
}

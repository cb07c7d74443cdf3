package io.cairn.consensus.node;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.Replica;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.StartupPhase;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.UpgradeControl;
import io.cairn.consensus.apply.Applier;
import io.cairn.consensus.bootstrap.Bootstrap;
import io.cairn.consensus.bootstrap.MemberWatch;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.disk.DiskProbe;
import io.cairn.consensus.disk.DiskWatch;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.membership.RemovalListener;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.ratis.RatisServer;
import io.cairn.consensus.ratis.metrics.RatisRegistries;
import io.cairn.consensus.ratis.workaround.RatisInternals;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.consensus.version.UpgradeFinalizer;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.ReplicatedState;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One peer's {@link Consensus}. {@link #open} loads the data directory, and {@link #start} runs the remaining
 * {@linkplain StartupPhase phases} of startup. {@link #stop} or {@link #halt} stops the peer's participation in its
 * cluster, and {@link #close} releases its resources.
 */
public final class RaftNode implements Consensus, AutoCloseable {

    /**
     * The resources that the process provides, and that it closes after the node.
     *
     * @param timer the startup timer, which the process has already started
     * @param states the factory that opens the store; the node closes the store
     * @param tls the credentials for the peer port; null for plaintext
     * @param machine supplies the state machine that this peer offers, or null if there is none
     */
    public record Host(
            StartupTimer timer,
            DataDirectory directory,
            ReplicatedState.Factory states,
            EventLoops loops,
            @Nullable TlsEndpoint tls,
            MetricRegistry metrics,
            Supplier<@Nullable LocalMachine> machine,
            FailStop failStop) {}

    private final CloseStack resources;
    private final NodeContext context;
    private final StorageComponents storage;
    private final MemberFeatures features;
    private final ConsensusListeners listeners;
    private final RequestPath requests;
    private final Applier applier;
    private final ControlComponents control;
    private final RatisServer ratis;
    private final StartupSequence startup;
    private final LocalReplica replica;
    private volatile BooleanSupplier exceedsQuota = () -> false;

    /** Loads the data directory, and repairs it from other peers if it has to. Opens no port. Blocks. */
    public static RaftNode open(ConsensusOptions options, Host host) throws IOException, StartRefusedException {
        RatisInternals.resolve();
        CloseStack resources = new CloseStack();
        try {
            return new RaftNode(NodeContext.open(options, host, resources), host, resources);
        } catch (IOException | StartRefusedException | RuntimeException | Error e) {
            resources.close();
            throw e;
        }
    }

    private RaftNode(NodeContext context, Host host, CloseStack resources) throws IOException {
        this.context = context;
        this.resources = resources;
        storage = StorageComponents.open(context, this, this::isInSync, this::health, resources);
        features = new MemberFeatures(context.id(), context.raft()::configuration, context.calls(), host.machine());
        context.serve(CallCase.FEATURES, features);
        listeners = new ConsensusListeners(context.raft(), context.metrics(), context.proposerLoop());
        requests = RequestPath.open(context, storage, listeners, this::hasJoined, resources);
        var notified = new Applier.Listeners(requests.proposer(), listeners, context.raft()::commit);
        applier = new Applier(context.store(), context.identity(), context.progress(), notified, context.failStop());
        DiskProbe probe = resources.push(new DiskProbe(
                DiskProbe.touching(context.directory().raft(), context.clock()),
                context.clock(),
                new PooledScheduler("disk-probe")));
        control = ControlComponents.open(
                context,
                new NodeSignals(context, storage, requests, applier, probe, () -> exceedsQuota.getAsBoolean()));
        resources.push(RatisRegistries.export(context.id(), host.metrics()));
        ratis = resources.push(ratis(host.tls()));
        // The applier must be notified before Ratis closes, or it treats the close as a fault.
        resources.push(applier::stopping);
        Bootstrap bootstrap = StartupSequence.bootstrap(context, storage, ratis, resources);
        startup = new StartupSequence(context, ratis, bootstrap, requests.readIndex(), requests.proposer(), features);
        replica = new LocalReplica(
                context,
                storage,
                requests,
                control.monitor(),
                control.loop(),
                features.supported(),
                bootstrap::waitingFor);
        context.serve(CallCase.REMOVED, new RemovalListener(this::removed, context.tasks()));
    }

    private boolean hasJoined() {
        return startup.hasJoined();
    }

    private ClusterHealth health() {
        return control.monitor().current();
    }

    private boolean isInSync(long member) {
        return control.monitor().latest().member(member).replication().isInSync();
    }

    private RatisServer ratis(@Nullable TlsEndpoint tls) throws IOException {
        ConsensusOptions options = context.options();
        HostPort listen = options.address().listen();
        Identity identity = context.directory().identity();

        return RatisServer.open(
                new RatisServer.Options(
                        context.directory().raft(),
                        context.id(),
                        options.address().open() ? new InetSocketAddress(listen.host(), listen.port()) : null,
                        options.electionTimeout(),
                        tls,
                        options.memory()),
                new RatisServer.Connections(
                        context.raft(),
                        applier,
                        storage.transfers().fetcher(),
                        context.network().service(),
                        peer -> storage.pressure().rejectsEntries(peer)
                                || (peer == context.id() && storage.snapshots().rejectsEntries()),
                        storage.snapshots().costs(),
                        context.threads().timer()),
                identity.clusterId(),
                identity.initialConfiguration());
    }

    /** Stops this peer on a new thread, because stopping involves a disk write that the callers must not wait for. */
    private void removed(RemovedException cause) {
        DaemonThreads.start("removed", () -> applier.removed(cause));
    }

    /**
     * Opens the peer port and the Raft log. The peer then joins its cluster and catches up in the background, and
     * notifies the application after each of these steps. Commands are queued until this peer has joined or they time
     * out.
     */
    public void start(Application application) throws IOException {
        startup.openRaftLog();
        exceedsQuota = application::exceedsQuota;
        requests.proposer().start();
        control.start();
        long storedIndex = context.raft().lastIndex();
        startup.proceed(() -> startAsMember(storedIndex), application);
    }

    private void startAsMember(long storedIndex) {
        storage.start();
        requests.clock().start();
        requests.learnerLag().start();
        Identity identity = context.directory().identity();
        HelloClient hello = identity.helloClient(
                context.controlCalls(), context.options().address().advertised());
        new MemberWatch(
                        hello,
                        context.raft(),
                        this::health,
                        context.store(),
                        context.options().electionTimeout(),
                        this::removed,
                        context.tasks())
                .start(identity, storedIndex);
    }

    /**
     * Returns whether this peer has recovered the state that it had before it stopped. Until then, its state must not
     * be served.
     */
    public boolean hasReplayed() {
        return startup.hasReplayed();
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        return requests.gate().propose(sent, requester);
    }

    @Override
    public CompletableFuture<Long> linearizable() {
        return requests.reads().linearizable();
    }

    @Override
    public CompletableFuture<Long> heartbeat(List<String> logPrefixes) {
        return requests.reads().heartbeat(logPrefixes);
    }

    @Override
    public CompletableFuture<Long> fresh(Duration atMost) {
        return requests.reads().fresh(atMost);
    }

    @Override
    public SnapshotControl snapshots() {
        return storage.snapshots().control();
    }

    @Override
    public MemberControl members() {
        return control.members();
    }

    @Override
    public LeaderTransfer leadership() {
        return control.transfers();
    }

    @Override
    public UpgradeControl upgrades() {
        return new UpgradeFinalizer(
                () -> linearizable().thenApply(index -> context.store().cluster()),
                features::query,
                requests.proposer());
    }

    /** Returns the client and the service for calls between this peer and the other members. */
    public PeerNetwork network() {
        return context.network();
    }

    /** Returns the members from which this peer has copied its data. */
    public CopySources copySources() throws IOException {
        return context.directory().copySources();
    }

    @Override
    public Replica replica() {
        return replica;
    }

    @Override
    public Scheduler backgroundScheduler(String name) {
        return context.backgroundScheduler(name);
    }

    @Override
    public void register(Listener listener) {
        listeners.add(listener);
    }

    /** Returns the component that queries which commands the members can apply. */
    public MemberFeatures features() {
        return features;
    }

    /** For tests: rejects the messages of these members. The predicate runs on network threads. */
    public void refuse(LongPredicate senders) {
        ratis.rejectCallsFrom(senders);
        context.network().service().refuse(senders);
    }

    /** Returns the disk monitor, with which tests simulate a full disk. */
    public DiskWatch disk() {
        return storage.disk();
    }

    /**
     * Transfers leadership, lets the requests in progress complete, and takes a last snapshot, so that the next startup
     * has nothing to replay. Blocks, with timeouts.
     *
     * @param drain stops the application; runs while this peer can still replicate its requests
     */
    public void stop(Runnable drain) {
        CloseStack.inOrder(
                () -> leave(() -> control.transfers().handOver(health())),
                drain::run,
                storage.disk(),
                requests.proposer(),
                storage.transfers().fetcher(),
                storage.snapshots()::stop);
    }

    /** Disconnects this peer as a crash would, without a leadership transfer or a last snapshot. */
    public void halt() {
        leave(() -> refuse(sender -> true));
    }

    private void leave(Runnable departure) {
        startup.close();
        applier.stopping();
        departure.run();
        if (!startup.hasJoined()) {
            // Queued commands were never sent and never will be, so fail them now.
            requests.proposer().close();
        }
    }

    /**
     * Closes the node without taking a snapshot. Stops the components that use the Raft log first. If Ratis closed
     * before them, a purge in progress would wait until it timed out.
     */
    @Override
    public void close() {
        CloseStack.inOrder(
                startup,
                applier::stopping,
                storage.disk(),
                requests.proposer(),
                storage.transfers(),
                storage.snapshots(),
                resources);
    }
}

package io.cairn.consensus.node;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.AppliedRaftLog;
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
import io.cairn.consensus.WriteTrace;
import io.cairn.consensus.apply.Applier;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.bootstrap.Bootstrap;
import io.cairn.consensus.bootstrap.JoinProgress;
import io.cairn.consensus.bootstrap.MemberWatch;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.disk.DiskWatch;
import io.cairn.consensus.leadership.LeaderWatchdog;
import io.cairn.consensus.leadership.LeadershipLimits;
import io.cairn.consensus.membership.JoinService;
import io.cairn.consensus.membership.LeaderHandover;
import io.cairn.consensus.membership.LeaderTransfers;
import io.cairn.consensus.membership.MemberCalls;
import io.cairn.consensus.membership.MemberService;
import io.cairn.consensus.membership.RemovalListener;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.propose.Forwarder;
import io.cairn.consensus.propose.GroupCommit;
import io.cairn.consensus.propose.ProposeService;
import io.cairn.consensus.propose.Proposer;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.RatisServer;
import io.cairn.consensus.ratis.metrics.RatisRegistries;
import io.cairn.consensus.ratis.storage.SegmentReader;
import io.cairn.consensus.ratis.workaround.RatisInternals;
import io.cairn.consensus.read.LinearizableReads;
import io.cairn.consensus.read.ReadIndex;
import io.cairn.consensus.read.ReadIndexService;
import io.cairn.consensus.restore.RestoredBootstrap;
import io.cairn.consensus.snapshot.SnapshotFetcher;
import io.cairn.consensus.time.ClusterClock;
import io.cairn.consensus.time.Ticker;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.consensus.version.UpgradeFinalizer;
import io.cairn.consensus.version.VersionGate;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.ReplicatedState;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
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
    private final ClusterClock clock;
    private final Scheduler timer;
    private final GroupCommit groupCommit;
    private final LeaderWatchdog watchdog;
    private final Proposer proposer;
    private final VersionGate gate;
    private final ReadIndex readIndex;
    private final LinearizableReads reads;
    private final ConsensusListeners listeners;
    private final Applier applier;
    private final RatisServer ratis;
    private final MemberCalls members;
    private final StartupSequence startup;
    private final MemberWatch memberWatch;
    private final StallWatch stalls;
    private final LocalReplica replica;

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
        storage = StorageComponents.open(context, this, resources);
        features = new MemberFeatures(context.id(), context.raft()::configuration, context.calls(), host.machine());
        context.serve(CallCase.FEATURES, features);

        SlowRequests slow = new SlowRequests(context.options().slowRequest(), context.clock());
        ReplicaLag lag = new ReplicaLag(
                context.raft()::clusterCommit,
                () -> context.progress().delivered().index(),
                storage::isCutOff,
                context.clock());
        listeners = new ConsensusListeners(context.raft(), context.metrics(), context.proposerLoop());
        clock = resources.push(new ClusterClock(
                context.id(),
                context.raft()::configuration,
                context.calls(),
                context.clock(),
                backgroundScheduler("cluster-clock")));
        context.serve(CallCase.CLOCK, clock);
        timer = resources.push(new TimerScheduler());
        groupCommit = openGroupCommit();
        Forwarder forwarder =
                new Forwarder(context.id(), groupCommit, context.calls(), timer, context.proposerLoop()::wake);
        proposer = resources.push(proposer(forwarder, lag, slow));
        readIndex = new ReadIndex(context.id(), context.raft(), context.progress(), context.calls());
        reads = resources.push(reads(slow));

        gate = new VersionGate(this::clusterVersion, reads::linearizable, proposer);
        listeners.add(resources.push(ticker()));
        applier = applier();
        stalls = resources.push(new StallWatch(context));
        new ReadIndexService(
                        context.raft(), readIndex, applier::isStopping, stalls::isApplyStalled, stalls::syncLatency)
                .register(context.network().service());
        resources.push(RatisRegistries.export(context.id(), host.metrics()));
        ratis = resources.push(ratis(host.tls()));
        // The applier must be notified before Ratis closes, or it treats the close as a fault.
        resources.push(applier::stopping);

        members = memberCalls();
        Bootstrap bootstrap = bootstrap();
        startup = new StartupSequence(context, ratis, bootstrap, readIndex, proposer, features);
        memberWatch = resources.push(memberWatch());
        watchdog = resources.push(watchdog(new NodeProgress(context, storage, groupCommit, forwarder)));

        replica = new LocalReplica(
                context,
                storage,
                readIndex,
                lag,
                stalls,
                clock,
                features.supported(),
                bootstrap::waitingFor,
                committedRaftLog(context));
    }

    private GroupCommit openGroupCommit() {
        GroupCommit created = new GroupCommit(
                context.raft(),
                clock::millis,
                context.options().memory(),
                storage.snapshots().schedule()::writeDelayNanos,
                context.clock(),
                timer,
                context.proposerLoop()::wake);
        context.serve(CallCase.PROPOSE, new ProposeService(created));
        return created;
    }

    private Proposer proposer(Forwarder forwarder, ReplicaLag lag, SlowRequests slow) {
        return new Proposer(
                context.identity(),
                forwarder,
                new WriteAdmission(
                        () -> startup.hasJoined(),
                        storage.snapshots().schedule()::isRaftLogFull,
                        lag::entries,
                        context.clock()),
                slow,
                traces(),
                context.options().memory(),
                context.clock(),
                context.proposerLoop());
    }

    private LeaderWatchdog watchdog(NodeProgress progress) {
        return new LeaderWatchdog(
                context.raft(),
                progress,
                context.network(),
                context.options().electionTimeout(),
                context.clock(),
                backgroundScheduler("leader-watchdog"));
    }

    private int clusterVersion() {
        return context.store().cluster().versions().cluster();
    }

    private Ticker ticker() {
        ReplicatedState store = context.store();
        LongSupplier now =
                () -> Math.max(store.cluster().timeMillis(), clock.millis().orElse(0));
        return new Ticker(context.raft()::leads, store::nextDueMillis, now, proposer, new PooledScheduler("ticker"));
    }

    private WriteTrace.Source traces() {
        LongSupplier applyBegan = context.progress().meter()::begunAt;
        return () -> listeners.trace(applyBegan);
    }

    private LinearizableReads reads(SlowRequests slow) {
        return new LinearizableReads(
                context.progress().appliedIndex(),
                readIndex,
                storage.pressure()::rejectsEntries,
                slow,
                context.clock(),
                new PooledScheduler("read-timer"),
                EventLoops::afterReading);
    }

    private Applier applier() {
        var notified =
                new Applier.Listeners(proposer, storage.snapshots().fetcher(), listeners, context.raft()::commit);
        return new Applier(context.store(), context.identity(), context.progress(), notified, context.failStop());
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
                        context.network().service(),
                        storage.pressure()::rejectsEntries,
                        storage.snapshots().costs()),
                identity.clusterId(),
                identity.initialConfiguration());
    }

    private MemberCalls memberCalls() {
        Duration silenceMax = context.options().electionTimeoutMax();
        MemberService service = resources.push(new MemberService(
                context.raft(),
                context.store(),
                proposer,
                context.calls(),
                context.options().maxLearners(),
                silenceMax,
                applier::isStopping,
                context.clock()));
        service.watchVoters(resources.push(backgroundScheduler("spare-takeover")));
        context.serve(CallCase.MEMBER_CHANGE, service);
        context.serve(CallCase.JOIN, new JoinService(context.raft(), context.store(), proposer, silenceMax));
        context.serve(CallCase.REMOVED, new RemovalListener(this::removed, new PooledScheduler("removal")));
        return new MemberCalls(
                context.id(),
                context.raft(),
                service,
                context.calls(),
                context.progress().appliedIndex(),
                context.store(),
                context.clock(),
                new PooledScheduler("member-calls"));
    }

    /** Stops this peer on a new thread, because stopping involves a disk write that the callers must not wait for. */
    private void removed(RemovedException cause) {
        DaemonThreads.start("removed", () -> applier.removed(cause));
    }

    private MemberWatch memberWatch() {
        HelloClient hello = context.directory()
                .identity()
                .helloClient(context.calls(), context.options().address().advertised());
        return new MemberWatch(
                hello,
                context.raft(),
                context.store(),
                context.options().electionTimeout(),
                this::removed,
                backgroundScheduler("member-watch"));
    }

    private Bootstrap bootstrap() throws IOException {
        DataDirectory directory = context.directory();
        SnapshotFetcher fetcher = storage.snapshots().fetcher();
        JoinProgress catchUp = new JoinProgress(
                context.progress().appliedIndex(),
                fetcher::fetchedBytes,
                () -> !fetcher.noSpace().isEmpty(),
                context.clock());
        RestoredBootstrap restored = resources.push(new RestoredBootstrap(
                directory,
                context.state().snapshots(),
                snapshot -> context.progress().startFrom(context.install().of(snapshot)),
                context.clock()));
        Bootstrap created = new Bootstrap(
                context.options(),
                directory,
                ratis,
                context.calls(),
                context.store(),
                catchUp,
                restored,
                context.failStop(),
                context.clock());
        context.serve(CallCase.HELLO, created.hello());
        return created;
    }

    /**
     * Opens the peer port and the Raft log. The peer then joins its cluster and catches up in the background, and
     * notifies the application after each of these steps. Commands are queued until this peer has joined or they time
     * out.
     */
    public void start(Application application) throws IOException {
        startup.openRaftLog();
        proposer.start();
        stalls.start();
        watchdog.start();
        long storedIndex = context.raft().lastIndex();
        startup.proceed(() -> startAsMember(storedIndex), application);
    }

    private void startAsMember(long storedIndex) {
        storage.start();
        clock.start();
        memberWatch.start(context.directory().identity(), storedIndex);
        IdleDetector idle =
                new IdleDetector(context.raft()::flushIndex, this::isHealthy, context.backoff(), context.clock());
        timer.every(IdleDetector.pollInterval(context.options().electionTimeout()), idle::poll);
    }

    /**
     * Returns whether this peer has applied its entries and is in contact with its cluster. Runs on the timer thread,
     * so it must not query the last index of the Raft log, whose lock can wait for the disk.
     */
    private boolean isHealthy() {
        RatisLog raft = context.raft();
        return context.progress().delivered().index() >= raft.flushIndex()
                && (raft.leads() ? groupCommit.bytesInFlight() == 0 && watchdog.isHealthy() : raft.hearsLeader());
    }

    /**
     * Returns whether this peer has recovered the state that it had before it stopped. Until then, its state must not
     * be served.
     */
    public boolean hasReplayed() {
        return startup.hasReplayed();
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        return gate.propose(command, requester);
    }

    @Override
    public CompletableFuture<Long> linearizable() {
        return reads.linearizable();
    }

    @Override
    public CompletableFuture<Long> heartbeat(List<String> logPrefixes) {
        return reads.heartbeat(logPrefixes);
    }

    @Override
    public CompletableFuture<Long> fresh(Duration atMost) {
        return reads.fresh(atMost);
    }

    @Override
    public SnapshotControl snapshots() {
        return storage.snapshots().control();
    }

    @Override
    public MemberControl members() {
        return members;
    }

    @Override
    public LeaderTransfer leadership() {
        return new LeaderTransfers(
                context.id(),
                context.raft(),
                context.calls(),
                context.store()::cluster,
                new LeadershipLimits(context.options().electionTimeout()),
                stalls::syncLatency,
                context.clock(),
                new PooledScheduler("leader-transfer"),
                task -> DaemonThreads.start("transfer", task));
    }

    @Override
    public UpgradeControl upgrades() {
        return new UpgradeFinalizer(
                () -> reads.linearizable().thenApply(index -> context.store().cluster()), features::query, proposer);
    }

    private static AppliedRaftLog committedRaftLog(NodeContext context) {
        ApplyProgress progress = context.progress();
        return new SegmentReader(
                context.raft()::files, () -> progress.delivered().index());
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
                () -> leave(this::handOver), drain::run, storage.disk(), proposer, storage.snapshots()::stop);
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
            proposer.close();
        }
    }

    private void handOver() {
        Duration timeout = context.options().electionTimeout();
        new LeaderHandover(context.id(), context.raft(), storage.pressure()::hasSpace, timeout).run();
    }

    /**
     * Closes the node without taking a snapshot. Stops the components that use the Raft log first. If Ratis closed
     * before them, a purge in progress would wait until it timed out.
     */
    @Override
    public void close() {
        CloseStack.inOrder(startup, applier::stopping, storage.disk(), proposer, storage.snapshots(), resources);
    }
}

package io.cairn.server;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.peer.PeerRequest.CallCase;
import io.cairn.server.apply.Applier;
import io.cairn.server.apply.ApplyMeter;
import io.cairn.server.apply.OwnIdentity;
import io.cairn.server.boot.Boot;
import io.cairn.server.boot.DataDirectory;
import io.cairn.server.boot.FirstStart;
import io.cairn.server.boot.Identity;
import io.cairn.server.boot.JoinProgress;
import io.cairn.server.boot.JoinService;
import io.cairn.server.boot.Joining;
import io.cairn.server.boot.OpenedState;
import io.cairn.server.boot.RestoredFounding;
import io.cairn.server.boot.StartBarrier;
import io.cairn.server.boot.StartRefused;
import io.cairn.server.checkpoint.CheckpointFetcher;
import io.cairn.server.checkpoint.CheckpointPolicy;
import io.cairn.server.checkpoint.Checkpointer;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfig.Tracing;
import io.cairn.server.contract.FailStop;
import io.cairn.server.contract.FailStop.Removed;
import io.cairn.server.contract.PeerInfo;
import io.cairn.server.contract.Proposals;
import io.cairn.server.contract.SlowRequests;
import io.cairn.server.determinism.CorruptionCheck;
import io.cairn.server.determinism.DeterminismCheck;
import io.cairn.server.determinism.HashService;
import io.cairn.server.lease.FormerLeader;
import io.cairn.server.lease.LeaseCallService;
import io.cairn.server.lease.LeaseQuota;
import io.cairn.server.lease.LeaseRouter;
import io.cairn.server.lease.Lessor;
import io.cairn.server.members.HandOver;
import io.cairn.server.members.MemberCalls;
import io.cairn.server.members.MemberService;
import io.cairn.server.members.Removal;
import io.cairn.server.metrics.KvCounts;
import io.cairn.server.metrics.PeerMeters;
import io.cairn.server.overview.ConnectivityWarnings;
import io.cairn.server.overview.Neighbours;
import io.cairn.server.overview.Reachability;
import io.cairn.server.peer.MemberFeatures;
import io.cairn.server.peer.PeerCalls;
import io.cairn.server.peer.PeerService;
import io.cairn.server.peer.SessionSupport;
import io.cairn.server.propose.Forwarder;
import io.cairn.server.propose.GroupCommit;
import io.cairn.server.propose.ProposeService;
import io.cairn.server.propose.Proposer;
import io.cairn.server.raft.ConsensusLog;
import io.cairn.server.read.BarrierService;
import io.cairn.server.read.LeaderBarrier;
import io.cairn.server.read.QuorumProbe;
import io.cairn.server.read.ReadBarrier;
import io.cairn.server.thread.DaemonThreads;
import io.cairn.server.tls.PortCredentials;
import io.cairn.server.trace.Traces;
import io.cairn.server.transport.EventLoops;
import io.cairn.server.transport.PeerTransport;
import io.cairn.server.watch.WatchPump;
import io.cairn.statemachine.Bytes;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.command.Command.PublishEntryLimit;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Applied;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One running peer. Started once, stopped once. */
public final class Peer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

    /** Time for in-flight requests to finish at shutdown; after that, their outcome is unknown. */
    private static final Duration DRAIN_WITHIN = Duration.ofSeconds(5);

    private final CloseStack resources;
    private final PeerConfig config;
    private final PortCredentials credentials;
    private final FailStop failStop;
    private final MemberService memberService;
    private final MemberCalls members;
    private final DataDirectory directory;
    private final Store store;
    private final Housekeeping housekeeping;
    private final HashService hashes;
    private final CorruptionCheck corruption;
    private final Applier applier;
    private final MetricRegistry metrics = new MetricRegistry();
    private final PeerMeters meters = new PeerMeters(metrics);
    private final KvCounts counts = new KvCounts(metrics);
    private final EventLoops loops;
    private final PeerTransport transport;
    private final Neighbours neighbours;
    private final SessionSupport sessions;
    private final MemberFeatures features;
    private final ConsensusLog log;
    private final SlowRequests slow;
    private final GroupCommit groupCommit;
    private final Proposer proposer;
    private final ReadBarrier reads;
    private final Lessor lessor;
    private final LeaseRouter leases;
    private final LeaseQuota leaseQuota;
    private final Checkpointer checkpointer;
    private final Transfers transfers;
    private final CheckpointFetcher fetcher;
    private final WatchPump watches;
    private final GarbageCollector garbage;
    private final Lag lag;
    private final OwnStatus status;
    private final Boot boot;
    private final Thread bootThread;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final StartBarrier startBarrier;
    private volatile boolean takesPart;
    private volatile boolean serves;
    private @Nullable Services services;
    private @Nullable Traces traces;
    private volatile @Nullable DeterminismCheck determinism;
    private volatile @Nullable Submissions submissions;

    private Peer(
            PeerConfig config,
            PortCredentials credentials,
            DataDirectory directory,
            OpenedState state,
            boolean hasStateMachine,
            FailStop failStop,
            CloseStack resources)
            throws IOException {
        this.config = config;
        this.credentials = credentials;
        this.resources = resources;
        this.loops = resources.push(new EventLoops());
        this.transport = resources.push(loops.transport(credentials.peerTls()));
        this.failStop = new StopReason(directory, failStop);
        this.directory = directory;
        this.store = state.store();
        Identity identity = directory.identity();
        OwnIdentity own = new OwnIdentity(identity.id(), identity.incarnation(), new SecureRandom().nextLong());
        applier = new Applier(store, own, state.from(), new ApplyMeter(meters), this.failStop);
        PeerService service =
                new PeerService(own.id(), () -> directory.identity().clusterId());
        log = resources.push(ConsensusLog.open(
                new ConsensusLog.Options(
                        directory.raft(),
                        own.id(),
                        config.listenPeer().host(),
                        config.listenPeer().port(),
                        config.electionTimeout(),
                        credentials.peerTls(),
                        config.memory()),
                applier,
                service,
                identity.clusterId(),
                startMembers(identity)));
        // A log that closes unannounced counts as a fault.
        resources.push(applier::stopping);
        PeerCalls calls = new PeerCalls(transport::call, own.id(), this::address);
        calls.belongTo(identity.clusterId());
        neighbours = new Neighbours(own.id(), log::configuration, calls, service);
        sessions = new SessionSupport(own.id(), log::configuration, calls, store::hasSessions);
        features = new MemberFeatures(own.id(), log::configuration, calls, hasStateMachine);
        transfers = resources.push(new Transfers(config, own.id(), log, state.checkpoints(), calls));
        transfers.register(service);
        groupCommit = new GroupCommit(log, config.memory(), transfers::holdNanos);
        slow = new SlowRequests(config.slowRequest());
        proposer = new Proposer(
                own,
                new Forwarder(own.id(), groupCommit, calls),
                new WriteAdmission(() -> takesPart, this::logFull, this::lag),
                slow,
                config.memory());
        groupCommit.pumpedBy(proposer::wake);
        LeaderBarrier leaderBarrier = new LeaderBarrier(own.id(), log, applier, calls);
        reads = resources.push(new ReadBarrier(
                own.id(), log, store, applier.appliedIndex(), leaderBarrier, calls, this::takesNoEntries, slow));
        startBarrier = new StartBarrier(
                reads::index, new QuorumProbe(own.id(), log, calls)::reachesMajority, applier.appliedIndex()::get);
        lessor = resources.push(new Lessor(
                log,
                store::view,
                leaderBarrier::index,
                applier::termBefore,
                new FormerLeader(own.id(), log, calls),
                proposer,
                config.electionTimeout(),
                this.failStop));
        Duration minTtl = config.electionTimeout().multipliedBy(3).dividedBy(2);
        leases = resources.push(new LeaseRouter(own.id(), log, applier.appliedIndex(), lessor, calls, minTtl));
        checkpointer = new Checkpointer(
                state.checkpoints(),
                store,
                applier,
                log,
                new CheckpointPolicy(
                        config.logMaxBytes(),
                        config.memory().logEntries(),
                        config.snapshotLogBytes(),
                        config.snapshotEntries(),
                        config.snapshotAge(),
                        config.snapshotKeep()),
                () -> directory.identity().clusterId(),
                this.failStop,
                transfers.coordination(meters::checkpointTaken));
        fetcher = transfers.fetcher(directory, checkpointer, metrics);
        lag = new Lag(log::clusterCommit, () -> applier.delivered().index(), this::isCutOff);
        applier.listen(new Applier.Listeners(proposer, fetcher, new LeadershipChanges(), this::applied, log::commit));
        watches = resources.push(
                new WatchPump(store::view, config.watchProgressInterval(), config.memory(), this.failStop));
        store.listen(watches);
        garbage = resources.push(new GarbageCollector(store, watches::told, this.failStop));
        JoinProgress catchUp = new JoinProgress(
                applier.appliedIndex(),
                fetcher::fetchedBytes,
                () -> !fetcher.noRoom().isEmpty());
        boot = new Boot(
                config,
                directory,
                log,
                calls,
                new Joining(directory, log, calls, catchUp, store),
                resources.push(new RestoredFounding(
                        directory, state.checkpoints(), config.memory().store(), applier::startFrom)));
        memberService = resources.push(
                new MemberService(log, store, proposer, calls, config.maxLearners(), config.electionTimeoutMax()));
        leaseQuota = new LeaseQuota(config.memory().leases(), store::view, proposer);
        housekeeping = resources.push(new Housekeeping(
                config, own.id(), log, store, state.checkpoints(), checkpointer, leaseQuota, calls, this.failStop));
        housekeeping.register(service);
        hashes = new HashService(store::view, applier.appliedIndex(), this.failStop);
        service.serve(CallCase.HISTORY_HASH, hashes);
        corruption = new CorruptionCheck(
                config.corruptionChecks(), store::view, neighbours, log::leadsReady, proposer, this.failStop);
        members = new MemberCalls(own.id(), log, memberService, calls, applier.appliedIndex(), store);
        status = new OwnStatus(
                config,
                directory,
                log,
                applier,
                checkpointer,
                boot,
                lag,
                housekeeping::disk,
                transfers,
                fetcher,
                () -> serves);
        bootThread = DaemonThreads.of("boot", this::takePart);
        register(service, leaderBarrier);
    }

    private void applied(long index, List<Applied> applied) {
        lessor.applied(index, applied);
        leaseQuota.applied(index, applied);
        applied.forEach(counts::add);
        if (determinism != null) {
            determinism.applied(index);
        }
    }

    private void removed(Removed cause) {
        if (!closed.get()) {
            failStop.stop(String.valueOf(cause.getMessage()), cause);
        }
    }

    private void register(PeerService service, LeaderBarrier leaderBarrier) {
        service.serve(CallCase.HELLO, boot.hello(store));
        service.serve(CallCase.PROPOSE, new ProposeService(groupCommit));
        service.serve(CallCase.JOIN, new JoinService(log, store, proposer, config.electionTimeoutMax()));
        service.serve(CallCase.FEATURES, features);
        service.serve(CallCase.MEMBER_CHANGE, memberService);
        service.serve(CallCase.REMOVED, new Removal(this::removed));
        service.serve(CallCase.LEASE, new LeaseCallService(lessor, log));
        new BarrierService(log, leaderBarrier).register(service);
    }

    /** Starts a peer without an application state machine. */
    public static Peer start(PeerConfig config, FailStop failStop) throws StartRefused {
        return start(config, null, failStop);
    }

    /**
     * Opens the data directory, the peer port and the HTTP port. The peer joins its cluster as soon as it can and opens
     * the client port once it has caught up.
     *
     * @param application executes the commands passed to {@link #submit}; null if there are none
     * @param failStop called on a fatal error; must not let the peer keep running
     * @throws StartRefused with a one-line message for the operator
     */
    public static Peer start(PeerConfig config, @Nullable StateMachine application, FailStop failStop)
            throws StartRefused {
        FirstStart.check(config);
        FreePorts.require(config);
        CloseStack resources = new CloseStack();
        try {
            return start(config, application, failStop, resources);
        } catch (IOException | RuntimeException e) {
            // Ratis reports unreadable files with arbitrary exceptions.
            resources.close();
            throw new StartRefused("cannot start: " + e.getMessage(), e);
        } catch (StartRefused | Error e) {
            resources.close();
            throw e;
        }
    }

    /** A program that embeds the peer may try again, so everything that a failed start must release goes on the stack. */
    private static Peer start(
            PeerConfig config, @Nullable StateMachine application, FailStop failStop, CloseStack resources)
            throws IOException, StartRefused {
        // Lock the directory first: another peer that uses it also owns the certificate in it.
        DataDirectory directory =
                resources.push(DataDirectory.open(config.dataDir().toAbsolutePath(), config.name(), config.token()));
        PortCredentials credentials = resources.push(PortCredentials.open(config));
        OpenedState state = StateLoader.open(config, directory, credentials.peerTls());
        resources.push(state.store());
        Peer peer = new Peer(config, credentials, directory, state, application != null, failStop, resources);
        if (application != null) {
            peer.use(application);
        }
        peer.open();
        return peer;
    }

    private void use(StateMachine application) {
        DeterminismCheck check = resources.push(new DeterminismCheck(application, neighbours, failStop));
        store.use(check.machine());
        determinism = check;
        submissions = resources.push(new Submissions(
                features::ask,
                housekeeping.proposals(),
                () -> !store.entryLimits().isEmpty(),
                config.maxRequestBytes()));
    }

    private void open() throws IOException {
        // Releases what follows if the start fails. A running peer has been stopped before its resources are closed.
        resources.push(this::abortStart);
        log.start(directory.identity().clusterId());
        garbage.start();
        watches.start();
        credentials.register(metrics);
        startTraces();
        Reachability reachability =
                new Reachability(neighbours, config.ownPeer().url());
        resources.push(new ConnectivityWarnings(config.name(), reachability, () -> log.leader() != 0));
        services = Services.start(
                config,
                new Services.Parts(
                        loops,
                        status,
                        housekeeping.proposals(),
                        reads,
                        leases,
                        checkpointer,
                        garbage,
                        housekeeping.size(),
                        counts,
                        watches,
                        members,
                        sessions,
                        housekeeping.served(status, reads),
                        slow,
                        neighbours,
                        reachability,
                        traces),
                metrics,
                failStop,
                credentials.client());
        // The proposer queues client commands until this peer has joined its cluster or they time out.
        proposer.start();
        bootThread.start();
        if (determinism != null) {
            determinism.start();
        }
    }

    private void abortStart() {
        if (closed.compareAndSet(false, true)) {
            applier.stopping();
            bootThread.interrupt();
            CloseStack.inOrder(() -> stopServing(false), checkpointer::halt, this::closeTraces);
        }
    }

    private void closeTraces() {
        if (traces != null) {
            traces.close();
        }
    }

    private void startTraces() {
        Tracing tracing = config.tracing();
        if (tracing != null) {
            traces = new Traces(tracing, applier.meter()::begunAt);
            proposer.tracedBy(traces);
        }
    }

    private void takePart() {
        try {
            boot.run();
            checkpointer.start();
            takesPart = true;
            proposer.wake();
            housekeeping.start();
            lessor.start();
            // Keeps clients on other peers until this one has applied everything acknowledged before it started.
            boolean hasMajority = startBarrier.await();
            corruption.start();
            if (submissions != null) {
                submissions.start();
            }
            EntryLimitPublisher entryLimit = new EntryLimitPublisher(
                    new PublishEntryLimit(status.memberId(), config.memory().entryBytes()),
                    store::entryLimits,
                    features,
                    proposer);
            if (hasMajority) {
                // Before this peer's clients can send a command that it has no memory for.
                entryLimit.tryPublish();
            } else {
                LOG.warn("no majority reachable: serving this peer's own last state");
            }
            openClientPort();
            new Announcement(config, status.memberId(), proposer, store).make();
            entryLimit.publish();
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (IOException | StartRefused | RuntimeException | Error e) {
            if (!closed.get()) {
                failStop.stop(Objects.requireNonNullElse(e.getMessage(), "joining the cluster"), e);
            }
        }
    }

    private void openClientPort() throws IOException {
        services.open();
        serves = true;
        String urls = String.join(", ", config.listenClientUrls());
        LOG.info("{} serves clients on {}", config.name(), urls);
    }

    /** Whether its client port is open. */
    boolean serves() {
        return serves;
    }

    /** The log's initial configuration comes from the store, never from flags. */
    private Configuration startMembers(Identity identity) {
        try (View view = store.view()) {
            return identity.begin(view.configuration());
        }
    }

    private @Nullable String address(long id) {
        Configuration configuration = log.configuration();
        for (Participant p : configuration.current()) {
            if (p.id() == id) {
                return p.address();
            }
        }
        for (Participant p : configuration.previous()) {
            if (p.id() == id) {
                return p.address();
            }
        }
        return null;
    }

    private boolean logFull() {
        return checkpointer.logFull();
    }

    /** Whether replication to this peer is suspended for a checkpoint transfer or for lack of disk space. */
    private boolean isCutOff() {
        return fetcher.underWay() || takesNoEntries();
    }

    private boolean takesNoEntries() {
        return housekeeping.takesNoEntries();
    }

    private long lag() {
        return lag.entries();
    }

    public PeerFaults faults() {
        return new PeerFaults(
                log,
                neighbours.service(),
                Objects.requireNonNull(services).connections(),
                housekeeping.diskWatch(),
                lessor);
    }

    public PeerInfo info() {
        return status;
    }

    /**
     * Executes an application command on every peer, exactly once and in log order.
     *
     * @return {@link Outcome.Answered}, {@link Outcome.Failed} or {@link Outcome.Rejected}. Fails as in
     *     {@link Proposals#propose}, or with a {@link NoStateMachineException}
     */
    public CompletableFuture<Outcome> submit(Bytes command) {
        return submissions == null
                ? CompletableFuture.failedFuture(new NoStateMachineException(config.name()))
                : submissions.submit(command);
    }

    private final class LeadershipChanges implements Applier.Leadership {
        private final AtomicLong leader = new AtomicLong();

        @Override
        public void changed() {
            long now = log.leader();
            if (now != 0 && leader.getAndSet(now) != now) {
                meters.leaderChanged();
            }
            proposer.wake();
            lessor.wake();
        }
    }

    /**
     * Transfers leadership while still serving, drains in-flight requests and takes a final checkpoint. The remaining
     * resources can be left to process exit. Blocks, with timeouts.
     */
    public void stop() {
        stop(true);
    }

    private void stop(boolean orderly) {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        applier.stopping();
        bootThread.interrupt();
        CloseStack.inOrder(
                () -> leave(orderly),
                housekeeping::stop,
                corruption,
                hashes,
                () -> stopServing(orderly),
                proposer,
                fetcher::close,
                checkpointer,
                this::closeTraces);
    }

    private void leave(boolean orderly) {
        if (orderly) {
            new HandOver(status.memberId(), log, housekeeping::hasRoom, config.electionTimeout()).run();
        } else {
            faults().disconnect();
        }
    }

    private void stopServing(boolean orderly) {
        if (!takesPart) {
            // Queued commands were never sent and never will be, so fail them now.
            proposer.close();
        }
        serves = false;
        if (services != null) {
            services.close(orderly ? DRAIN_WITHIN : Duration.ZERO);
        }
    }

    /** Like {@link #close}, but looks like a crash from outside: no leadership transfer and no further responses. */
    public void halt() {
        stop(false);
        close();
    }

    /** Stops the peer and releases its resources. */
    @Override
    public void close() {
        stop();
        resources.close();
    }
}

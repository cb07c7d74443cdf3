package io.cairn.consensus.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.StartupPhase;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.bootstrap.Bootstrap;
import io.cairn.consensus.bootstrap.JoinProgress;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.ratis.RatisServer;
import io.cairn.consensus.read.QuorumProbe;
import io.cairn.consensus.read.ReadIndex;
import io.cairn.consensus.recovery.StartupBarrier;
import io.cairn.consensus.restore.RestoredBootstrap;
import io.cairn.consensus.transfer.SnapshotFetcher;
import io.cairn.consensus.version.InitialVersion;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.cluster.PublishEntryLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node from {@link StartupPhase#RAFT_LOG} to serving clients. The phases that wait for other peers run on a thread of their
 * own, and a failure in one of them stops the peer.
 */
final class StartupSequence implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StartupSequence.class);

    private final NodeContext context;
    private final RatisServer ratis;
    private final Bootstrap bootstrap;
    private final ReadIndex readIndex;
    private final Proposals proposals;
    private final MemberFeatures features;
    private volatile @Nullable Thread thread;
    private volatile boolean joined;
    private volatile boolean closed;

    /** The highest index that this peer knew to be committed when it started. */
    private volatile long storedCommit;

    StartupSequence(
            NodeContext context,
            RatisServer ratis,
            Bootstrap bootstrap,
            ReadIndex readIndex,
            Proposals proposals,
            MemberFeatures features) {
        this.context = context;
        this.ratis = ratis;
        this.bootstrap = bootstrap;
        this.readIndex = readIndex;
        this.proposals = proposals;
        this.features = features;
        for (StartupPhase phase : StartupPhase.values()) {
            context.metrics()
                    .duration(
                            MetricFamily.STARTUP_PHASE_SECONDS.series(phase.label()),
                            () -> context.timer().phases().getOrDefault(phase, Duration.ZERO));
        }
    }

    /** Assembles the components with which a peer bootstraps or joins its cluster. */
    static Bootstrap bootstrap(NodeContext context, StorageComponents storage, RatisServer ratis, CloseStack resources)
            throws IOException {
        DataDirectory directory = context.directory();
        SnapshotFetcher fetcher = storage.transfers().fetcher();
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

    /** Opens the peer port and, if this peer has a cluster, the Raft log. Blocks. */
    void openRaftLog() throws IOException {
        context.timer().enter(StartupPhase.RAFT_LOG);
        ratis.start(context.calls().clusterId());
        storedCommit = context.raft().commit();
        if (!context.options().address().open()
                && context.raft().configuration().current().size() > 1) {
            throw new IOException("this peer has no peer port, but is not the only member; set listen-peer-urls");
        }
    }

    /**
     * Runs the remaining phases in the background.
     *
     * @param afterJoin starts the parts of the node that need a cluster
     */
    void proceed(Runnable afterJoin, Application application) {
        Thread started = DaemonThreads.of("startup", () -> runOrStop(afterJoin, application));
        thread = started;
        started.start();
    }

    private void runOrStop(Runnable afterJoin, Application application) {
        try {
            run(afterJoin, application);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (IOException | StartRefusedException | RuntimeException | Error e) {
            if (!closed) {
                context.failStop().stop(Objects.requireNonNullElse(e.getMessage(), "joining the cluster"), e);
            }
        }
    }

    private void run(Runnable afterJoin, Application application)
            throws IOException, StartRefusedException, InterruptedException {
        StartupTimer timer = context.timer();
        timer.enter(StartupPhase.JOIN);
        bootstrap.run();
        afterJoin.run();
        joined = true;
        context.proposerLoop().wake();
        application.joined();

        timer.enter(StartupPhase.LEADER);
        boolean caughtUp = catchUp(application);

        timer.enter(StartupPhase.CLIENT_PORT);
        List<String> clientUrls = application.serve(caughtUp);
        timer.finish();
        LOG.info("startup took {}", timer);

        new MemberPublisher(context.options(), clientUrls, context.id(), proposals, context.store()).publish();
        entryLimit().publish();
    }

    /** Blocks until this peer has applied everything that was acknowledged before it started. Returns false if it cannot. */
    private boolean catchUp(Application application) throws InterruptedException {
        QuorumProbe probe = new QuorumProbe(context.id(), context.raft(), context.calls());
        StartupBarrier barrier = new StartupBarrier(
                this::leaderCommit,
                probe::reachesMajority,
                context.raft()::hearsLeader,
                context.progress().appliedIndex()::get,
                context.clock());
        boolean caughtUp = barrier.await(storedCommit, application::awaitsOperator);
        LOG.info(
                "{}",
                context.progress().recovered(Duration.ofNanos(context.clock().nanoTime() - context.openedNanos())));
        if (caughtUp) {
            // Publish the entry limit before serving clients. Otherwise, a client could send a command that needs more
            // memory than this peer has.
            entryLimit().tryPublish();
        }
        if (caughtUp && bootstrap.hasBootstrapped()) {
            new InitialVersion(() -> context.store().cluster().versions(), features::query, proposals).raise();
        }
        return caughtUp;
    }

    private CompletableFuture<Long> leaderCommit() {
        return readIndex.fromLeader().thenApply(index -> {
            context.timer().enter(StartupPhase.CATCH_UP);
            return index;
        });
    }

    private EntryLimitPublisher entryLimit() {
        PublishEntryLimit own =
                new PublishEntryLimit(context.id(), context.options().memory().entryBytes());
        return new EntryLimitPublisher(own, context.store()::entryLimits, proposals);
    }

    /** Returns whether this peer has bootstrapped or joined its cluster. Thread-safe. */
    boolean hasJoined() {
        return joined;
    }

    /** Returns whether this peer has recovered the state that it had before it stopped. Thread-safe. */
    boolean hasReplayed() {
        return context.progress().appliedIndex().get() >= storedCommit;
    }

    /** Interrupts the sequence, without waiting for it. */
    @Override
    public void close() {
        closed = true;
        Thread started = thread;
        if (started != null) {
            started.interrupt();
        }
    }
}

package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.disk.TransferSpace;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.store.cluster.Tick;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Assembles the components that take a peer's snapshots and purge the Raft log up to them.
 */
public final class SnapshotComponents implements AutoCloseable {
    private final LocalState state;

    private final SnapshotSchedule schedule;
    private final Scheduler scheduler;
    private final Snapshotter snapshotter;
    private final Flusher flusher;
    private final SnapshotControl control;

    /**
     * Creates the components.
     *
     * @param transfers the retention holds of the transfers to other peers
     * @param scheduler takes the snapshots, which blocks. It is closed with these components.
     */
    public SnapshotComponents(
            ConsensusOptions options,
            LocalState state,
            RaftLogHolds transfers,
            RatisLog raft,
            long ownId,
            Supplier<ClusterHealth> health,
            Proposals proposals,
            ConsensusMetrics metrics,
            FailStop failStop,
            Clock clock,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.state = state;

        Peers peers = new Peers(raft, health, proposals, new HealthLimits(options.electionTimeout()));
        Stagger turns = new Stagger(ownId, raft::configuration, raft::leader, clock);
        ArchiveHolds holds = new ArchiveHolds(
                transfers, () -> state.store().cluster().backups().stream().anyMatch(BackupStatus::continuous), clock);
        Snapshot newest = state.snapshots().newest();
        schedule = new SnapshotSchedule(
                policy(options), newest == null ? EntryId.START : newest.lastIncluded(), turns, holds, clock);
        snapshotter = new Snapshotter(state, raft, schedule, metrics::snapshotTaken, failStop, clock, scheduler);
        control = new SnapshotAdmin(state, raft, schedule, snapshotter, holds, peers, clock);

        TransferSpace space = TransferSpace.of(options.disk(), options.dataDir());
        flusher = new Flusher(state.store(), state.progress().meter()::replayTime, () -> space.bytes() > 0, failStop);
    }

    private static SnapshotPolicy policy(ConsensusOptions options) {
        ConsensusOptions.SnapshotOptions snapshots = options.snapshots();
        return new SnapshotPolicy(
                snapshots.raftLogMaxBytes(),
                RatisLog.SEGMENT_BYTES,
                options.memory().logEntries(),
                snapshots.everyBytes(),
                snapshots.everyEntries(),
                snapshots.maxAge());
    }

    /** Starts the periodic tasks. Call once the Raft log exists. */
    public void start() {
        snapshotter.start();
        flusher.start(scheduler);
    }

    public SnapshotSchedule schedule() {
        return schedule;
    }

    /** See {@link SnapshotSchedule#isRaftLogFull}. */
    public boolean isRaftLogFull() {
        return schedule.isRaftLogFull(state.progress().meter().bytes());
    }

    /** Returns whether this peer's Raft log has no room for a leader's entries. Thread-safe. */
    public boolean rejectsEntries() {
        return schedule.rejectsEntries(state.progress().meter().bytes());
    }

    /** Returns whether the Raft log is full, and stays so. Thread-safe. */
    public boolean isStuck() {
        return isRaftLogFull() && snapshotter.failure().isPresent();
    }

    public CatchUpCosts costs() {
        return state;
    }

    public SnapshotControl control() {
        return control;
    }

    public Snapshotter snapshotter() {
        return snapshotter;
    }

    /** Takes a final snapshot, so that the next startup has nothing to replay. Blocks. */
    public void stop() {
        snapshotter.stop();
    }

    /** Stops without a final snapshot; see {@link #stop}. */
    @Override
    public void close() {
        snapshotter.halt();
    }

    private record Peers(RatisLog raft, Supplier<ClusterHealth> view, Proposals proposals, HealthLimits limits)
            implements SnapshotAdmin.Cluster {
        @Override
        public CompletableFuture<?> tick() {
            return proposals.propose(new Tick(), Requester.CLUSTER);
        }

        @Override
        public boolean isReplicated(long index) {
            ClusterHealth health = view.get();
            return health.configuration().memberIds().stream()
                    .noneMatch(peer -> peer != health.ownId()
                            && health.member(peer).hasResponded(limits.silenceMax())
                            && raft.commitOf(peer) < index);
        }
    }
}

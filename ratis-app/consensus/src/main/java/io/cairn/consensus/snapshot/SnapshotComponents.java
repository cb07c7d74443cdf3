package io.cairn.consensus.snapshot;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.disk.TransferSpace;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.command.Command;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Assembles the components that take a peer's snapshots, purge the Raft log up to them, and transfer them between
 * peers.
 */
public final class SnapshotComponents implements AutoCloseable {
    private final LocalState state;
    private final OutgoingTransfers outgoing;
    private final SnapshotSchedule schedule;
    private final Scheduler scheduler;
    private final Snapshotter snapshotter;
    private final Flusher flusher;
    private final SnapshotControl control;
    private final SnapshotService sender;
    private final SnapshotFetcher fetcher;

    /**
     * Creates the components and registers their services with the network.
     *
     * @param incoming the directory for a snapshot that is being received
     * @param scheduler takes the snapshots, which blocks. It is closed with these components.
     */
    public SnapshotComponents(
            ConsensusOptions options,
            LocalState state,
            Path incoming,
            RatisLog raft,
            PeerNetwork network,
            Proposals proposals,
            ConsensusMetrics metrics,
            FailStop failStop,
            Clock clock,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.state = state;
        outgoing = new OutgoingTransfers(
                state.snapshots()::newestIndex,
                raft::commitOf,
                peer -> raft.leads()
                        && FutureVoters.includes(peer, raft, state.store().cluster()),
                clock);
        Peers peers = new Peers(network.ownId(), raft, proposals, options.electionTimeoutMax());
        Stagger turns = new Stagger(network.ownId(), raft::configuration, raft::leader, clock);
        ArchiveHolds holds = new ArchiveHolds(
                outgoing, () -> state.store().cluster().backups().stream().anyMatch(BackupStatus::continuous), clock);
        Snapshot newest = state.snapshots().newest();
        schedule = new SnapshotSchedule(
                policy(options), newest == null ? EntryId.START : newest.lastIncluded(), turns, holds, clock);
        snapshotter = new Snapshotter(state, raft, schedule, metrics::snapshotTaken, failStop, clock, scheduler);
        control = new SnapshotAdmin(state, raft, schedule, snapshotter, holds, peers, clock);

        var source = new SnapshotService.Source(
                options.name(),
                state.snapshots(),
                raft::term,
                options.snapshots().transferMaxRate(),
                state.copySources()::sources,
                // While the peers disagree about the data, only the leader sends snapshots. The operator thus chooses
                // whose data is copied by choosing the leader.
                () -> !raft.leads() && state.store().cluster().alarms().contains(CheckStatus.DISPUTE));
        sender = new SnapshotService(source, outgoing, snapshotter, clock, new PooledScheduler("snapshot-sender"));
        TransferSpace space = TransferSpace.of(options.disk(), options.dataDir());
        flusher = new Flusher(state.store(), state.progress().meter()::replayTime, () -> space.bytes() > 0, failStop);
        var receiver = new SnapshotFetcher.Receiver(
                network.ownId(), options.name(), raft, incoming, space::bytes, BlockCheck.STORE, failStop);
        fetcher = new SnapshotFetcher(
                receiver, state, network.calls(), snapshotter, clock, new PooledScheduler("snapshot-fetcher"));

        sender.register(network.service());

        network.service()
                .serve(CallCase.HOLD, new HoldService(raft, () -> raft.files().firstIndex(), outgoing));
        metrics.counter(MetricFamily.TRANSFER_FETCHED_BYTES_TOTAL.series(), fetcher::fetchedBytes);
        metrics.counter(MetricFamily.TRANSFER_REUSED_BYTES_TOTAL.series(), fetcher::reusedBytes);
        metrics.counter(MetricFamily.TRANSFER_SENT_BYTES_TOTAL.series(), outgoing::sentBytes);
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
        fetcher.start();
    }

    public SnapshotSchedule schedule() {
        return schedule;
    }

    public CatchUpCosts costs() {
        return state;
    }

    public SnapshotControl control() {
        return control;
    }

    public SnapshotFetcher fetcher() {
        return fetcher;
    }

    /** Returns the transfers in progress. Thread-safe. */
    public List<TransferStatus> transfers() {
        return Stream.concat(Stream.ofNullable(fetcher.transfer()), outgoing.transfers().stream())
                .toList();
    }

    /** Stops fetching and takes a final snapshot, so that the next startup has nothing to replay. Blocks. */
    public void stop() {
        CloseStack.inOrder(fetcher, snapshotter::stop);
    }

    /** Stops without a final snapshot; see {@link #stop}. */
    @Override
    public void close() {
        CloseStack.inOrder(fetcher, snapshotter::halt, sender);
    }

    /** @param silenceMax how long a follower may be unresponsive before it is no longer waited for */
    private record Peers(long self, RatisLog raft, Proposals proposals, Duration silenceMax)
            implements SnapshotAdmin.Cluster {
        @Override
        public CompletableFuture<?> tick() {
            return proposals.propose(new Command.Tick(), Requester.CLUSTER);
        }

        @Override
        public boolean isReplicated(long index) {
            return !raft.leads()
                    || raft.configuration().current().stream()
                            .map(Participant::id)
                            .noneMatch(peer -> peer != self && isResponsive(peer) && raft.commitOf(peer) < index);
        }

        private boolean isResponsive(long peer) {
            return raft.silentMillis(peer) <= silenceMax.toMillis();
        }
    }
}

package io.cairn.consensus.transfer;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.disk.TransferSpace;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.snapshot.LocalState;
import io.cairn.consensus.snapshot.Snapshotter;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.model.CheckStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Assembles the components that send snapshots to other peers and fetch snapshots from them. */
public final class TransferComponents implements AutoCloseable {
    private final OutgoingTransfers outgoing;
    private final SnapshotService sender;
    private final SnapshotFetcher fetcher;

    /**
     * Creates the components and registers their services with the network.
     *
     * @param incoming the directory for a snapshot that is being received
     */
    public TransferComponents(
            ConsensusOptions options,
            LocalState state,
            Path incoming,
            RatisLog raft,
            PeerNetwork network,
            OutgoingTransfers outgoing,
            Snapshotter snapshotter,
            ConsensusMetrics metrics,
            FailStop failStop,
            Clock clock) {
        this.outgoing = outgoing;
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
        var receiver = new SnapshotFetcher.Receiver(
                network.ownId(),
                options.name(),
                options.placement().zone(),
                raft,
                incoming,
                space::bytes,
                BlockCheck.STORE,
                failStop);
        fetcher = new SnapshotFetcher(
                receiver, state, network.calls(), snapshotter, clock, new PooledScheduler("snapshot-fetcher"));
        sender.register(network.service());
        network.service()
                .serve(CallCase.HOLD, new HoldService(raft, () -> raft.files().firstIndex(), outgoing));
        metrics.counter(MetricFamily.TRANSFER_FETCHED_BYTES_TOTAL.series(), fetcher::fetchedBytes);
        metrics.counter(MetricFamily.TRANSFER_REUSED_BYTES_TOTAL.series(), fetcher::reusedBytes);
        metrics.counter(MetricFamily.TRANSFER_SENT_BYTES_TOTAL.series(), outgoing::sentBytes);
    }

    /** Returns a new record of the transfers to other peers. The snapshot schedule needs their holds first. */
    public static OutgoingTransfers outgoing(LocalState state, RatisLog raft, Clock clock) {
        return new OutgoingTransfers(
                state.snapshots()::newestIndex,
                raft::commitOf,
                peer -> raft.leads()
                        && FutureVoters.includes(peer, raft, state.store().cluster()),
                clock);
    }

    public SnapshotFetcher fetcher() {
        return fetcher;
    }

    /** Returns the transfers in progress. Thread-safe. */
    public List<TransferStatus> inProgress() {
        return Stream.concat(Stream.ofNullable(fetcher.transfer()), outgoing.transfers().stream())
                .toList();
    }

    @Override
    public void close() {
        CloseStack.inOrder(fetcher, sender);
    }
}

package io.cairn.log.snapshot;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.log.FailStop;
import io.cairn.log.LogOptions;
import io.cairn.log.TransferStatus;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.metrics.LogMetrics;
import io.cairn.log.metrics.TransferGauges;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.ratis.RatisLog;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** A peer's snapshots: taking them, purging the log behind them, and sending them to and from other peers. */
public final class Snapshotting implements AutoCloseable {
    private final SnapshotSchedule schedule;
    private final OutgoingTransfers outgoing;
    private final Snapshotter snapshotter;
    private final SnapshotService sender;
    private final SnapshotFetcher fetcher;

    /**
     * What snapshots are made of, and where they are kept.
     *
     * @param incoming the directory for a snapshot that is being received
     * @param spaceBytes how much disk space such a snapshot may still take
     */
    public record Storage(
            Store store, ApplyProgress progress, SnapshotStore files, Path incoming, LongSupplier spaceBytes) {}

    public Snapshotting(
            LogOptions options,
            Storage storage,
            RatisLog log,
            PeerNetwork network,
            LogMetrics metrics,
            FailStop failStop,
            Clock clock) {
        outgoing = new OutgoingTransfers(storage.files()::newestIndex, log::commitOf, log::leads, clock);
        TurnService turns = new TurnService(
                network.ownId(), new TurnCluster(log, options.electionTimeoutMax()), network.calls(), clock);
        schedule = new SnapshotSchedule(policy(options), storage.progress().lastIncluded(), turns, outgoing, clock);
        snapshotter = new Snapshotter(
                storage.files(),
                storage.store(),
                storage.progress(),
                log,
                schedule,
                network.calls()::clusterId,
                failStop,
                metrics::snapshotTaken);
        sender = new SnapshotService(
                storage.files(),
                outgoing,
                options.name(),
                options.snapshots().transferMaxRate(),
                log::term,
                snapshotter);
        fetcher = new SnapshotFetcher(
                storage.incoming(),
                new SnapshotFetcher.Receiver(network.ownId(), options.name(), log, storage.spaceBytes()),
                network.calls(),
                snapshotter);
        sender.register(network.service());
        turns.register(network.service());
        network.service()
                .serve(CallCase.HOLD, new HoldService(log, () -> log.files().firstIndex(), outgoing));
        TransferGauges.register(metrics.registry(), fetcher::fetchedBytes, fetcher::reusedBytes, outgoing::sentBytes);
    }

    private static SnapshotPolicy policy(LogOptions options) {
        LogOptions.SnapshotOptions snapshots = options.snapshots();
        return new SnapshotPolicy(
                snapshots.logMaxBytes(),
                RatisLog.SEGMENT_BYTES,
                options.memory().logEntries(),
                snapshots.everyBytes(),
                snapshots.everyEntries(),
                snapshots.maxAge());
    }

    public SnapshotSchedule schedule() {
        return schedule;
    }

    public Snapshotter snapshotter() {
        return snapshotter;
    }

    public SnapshotFetcher fetcher() {
        return fetcher;
    }

    /** The transfers in progress. Thread-safe. */
    public List<TransferStatus> transfers() {
        return Stream.concat(Stream.ofNullable(fetcher.transfer()), outgoing.transfers().stream())
                .toList();
    }

    /** Takes no last snapshot; close the {@link #snapshotter} first for that. */
    @Override
    public void close() {
        CloseStack.inOrder(fetcher::close, snapshotter::halt, sender);
    }

    /** The cluster state needed to schedule snapshot turns. */
    static final class TurnCluster implements TurnService.Cluster {
        private final RatisLog log;
        private final Duration silenceMax;

        /** @param silenceMax how long a follower may be unresponsive before it is no longer waited for */
        TurnCluster(RatisLog log, Duration silenceMax) {
            this.log = log;
            this.silenceMax = silenceMax;
        }

        @Override
        public boolean leads() {
            return log.leads();
        }

        @Override
        public long leader() {
            return log.leader();
        }

        @Override
        public List<Participant> participants() {
            return log.configuration().current();
        }

        @Override
        public boolean isResponsive(long peer) {
            return log.silentMillis(peer) <= silenceMax.toMillis();
        }
    }
}

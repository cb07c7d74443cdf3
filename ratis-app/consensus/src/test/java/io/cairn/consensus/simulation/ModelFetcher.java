package io.cairn.consensus.simulation;

import io.cairn.consensus.raft.SnapshotInstaller;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.HoldRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * Models the receiver of a snapshot. It requests an offer, places a retention hold on the leader if the sender is
 * another peer, and then fetches the chunks.
 */
final class ModelFetcher implements SnapshotInstaller {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SimulatedPeer peer;
    private CompletableFuture<EntryId> fetching = CompletableFuture.completedFuture(null);

    ModelFetcher(SimulatedPeer peer) {
        this.peer = peer;
    }

    boolean inProgress() {
        return !fetching.isDone();
    }

    @Override
    public CompletableFuture<EntryId> fetch(long leader, EntryId first, Configuration members) {
        int other = peer.world.anyPeer();
        int source = other == peer.id ? (int) leader : other;
        long term = peer.raft.term();
        long minIndex = first.index() - 1;
        CompletableFuture<EntryId> result = new CompletableFuture<>();
        fetching = result;
        peer.record(Event.TRANSFER, () -> "from p" + source);
        peer.call(source, TIMEOUT, "offer a snapshot", callee -> callee.snapshots.offer(peer.id, term, minIndex))
                .thenCompose(offered -> new Transfer(source, (int) leader, minIndex, offered, result).from(0))
                .whenComplete((snapshot, failure) -> {
                    if (failure != null || result.isDone()) {
                        peer.record(Event.TRANSFER_FAILED, () -> "from p" + source);
                        result.completeExceptionally(new IOException("transfer failed"));
                    } else {
                        peer.disk.incoming = snapshot;
                        result.complete(snapshot.lastIncluded());
                    }
                });
        return result;
    }

    private final class Transfer {
        private final int source;
        private final int leader;
        private final long minIndex;
        private final Disk.Snapshot snapshot;
        private final Future<?> wanted;

        Transfer(int source, int leader, long minIndex, Disk.Snapshot snapshot, Future<?> wanted) {
            this.source = source;
            this.leader = leader;
            this.minIndex = minIndex;
            this.snapshot = snapshot;
            this.wanted = wanted;
        }

        CompletableFuture<Disk.Snapshot> from(long received) {
            if (wanted.isDone() || received == peer.snapshots.snapshotBytes()) {
                return CompletableFuture.completedFuture(snapshot);
            }
            EntryId entryId = snapshot.lastIncluded();
            ChunkRequest request = ChunkRequest.newBuilder()
                    .setTerm(entryId.term())
                    .setIndex(entryId.index())
                    .setReceived(received)
                    .build();
            return hold(received)
                    .thenCompose(held ->
                            peer.call(source, TIMEOUT, request, callee -> callee.snapshots.chunk(peer.id, request)))
                    .thenCompose(chunk -> from(received + ModelSnapshots.CHUNK_BYTES));
        }

        private CompletableFuture<?> hold(long received) {
            if (source == leader) {
                return CompletableFuture.completedFuture(null);
            }
            HoldRequest.Builder hold = HoldRequest.newBuilder()
                    .setTerm(snapshot.lastIncluded().term())
                    .setIndex(snapshot.lastIncluded().index())
                    .setTotal(peer.snapshots.snapshotBytes())
                    .setReceived(received + ModelSnapshots.CHUNK_BYTES)
                    .setMinIndex(minIndex)
                    .setSource("p" + source);
            return peer.calls.call(leader, PeerRequest.newBuilder().setHold(hold), TIMEOUT);
        }
    }

    @Override
    public void install() {
        peer.snapshots.install();
    }
}

package io.cairn.consensus.simulation;

import io.cairn.common.Bytes;
import io.cairn.store.ReplicatedState;
import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.state.StoreMetadata;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Replaces the RocksDB store. It only counts writes, and skips duplicate batches with the real {@link DedupTable}. */
final class MemoryState implements ReplicatedState {
    /** @param revision the number of writes executed */
    record Contents(EntryId lastEntry, long revision, DedupTable dedup) {
        static final Contents EMPTY = new Contents(EntryId.START, 0, DedupTable.NONE);
    }

    private final SimulatedPeer peer;
    private Contents contents;

    MemoryState(SimulatedPeer peer, Contents contents) {
        this.peer = peer;
        this.contents = contents;
    }

    static Command command(long write) {
        return Put.of(Bytes.utf8(Long.toString(write)), Bytes.EMPTY);
    }

    Contents contents() {
        return contents;
    }

    @Override
    public EntryId lastEntry() {
        return contents.lastEntry();
    }

    @Override
    public ClusterState cluster() {
        return new StoreMetadata(
                contents.lastEntry(),
                0,
                contents.revision(),
                -1,
                ClusterMetadata.NONE,
                contents.dedup(),
                Versions.INITIAL,
                0);
    }

    private boolean covers(EntryId entryId) {
        return entryId.index() <= contents.lastEntry().index();
    }

    @Override
    public void apply(List<CommittedEntry> entries, BiConsumer<CommittedEntry, List<BatchResult>> applied) {
        // Like the store, this shows the whole run before it reports the first entry.
        List<List<BatchResult>> results = entries.stream()
                .map(entry -> apply(
                        entry.id(),
                        entry.contents().timeMillis(),
                        entry.contents().batches()))
                .toList();
        for (int i = 0; i < entries.size(); i++) {
            applied.accept(entries.get(i), results.get(i));
        }
    }

    private List<BatchResult> apply(EntryId entryId, long timeMillis, List<Batch> batches) {
        if (covers(entryId)) {
            return Collections.nCopies(batches.size(), new BatchResult.Skipped(BatchResult.SkipReason.COVERED));
        }
        peer.checker.timed(peer.id, entryId, timeMillis);
        List<BatchResult> results = new ArrayList<>();
        for (Batch batch : batches) {
            results.add(apply(entryId, batch));
        }
        return results;
    }

    private BatchResult apply(EntryId entryId, Batch batch) {
        long revision = contents.revision();
        BatchResult.SkipReason skip = contents.dedup().skipReason(batch);
        if (skip != null) {
            peer.record(
                    Event.REPEATED_BATCH_SKIPPED,
                    () -> "batch " + batch.sequence() + " of p" + batch.origin() + " at " + entryId + ": " + skip);
            contents = new Contents(entryId, revision, contents.dedup());
            return new BatchResult.Skipped(skip);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Envelope sent : batch.commands()) {
            Command command = sent.command();
            peer.checker.executed(peer.id, Long.parseLong(((Put) command).key().text()), ++revision);
            outcomes.add(new Outcome.Put(revision, null));
        }
        DedupEntry row = new DedupEntry(batch.origin(), batch.incarnation(), batch.nonce(), batch.sequence());
        contents = new Contents(entryId, revision, contents.dedup().with(row));
        return new BatchResult.Executed(outcomes);
    }

    @Override
    public void applyConfiguration(EntryId entryId, Configuration configuration) {
        if (covers(entryId)) {
            return;
        }
        DedupTable dedup = contents.dedup();
        for (Participant member : configuration.current()) {
            if (dedup.row(member.id()) == null) {
                dedup = dedup.with(new DedupEntry(member.id(), 0, 0, 0));
            }
        }
        contents = new Contents(entryId, contents.revision(), dedup);
    }

    @Override
    public void advance(EntryId entryId) {
        throw new UnsupportedOperationException("every entry holds batches or a configuration");
    }

    /** Ignores contents that are not newer than the current state, as the real store does. */
    void install(Contents incoming) {
        if (!covers(incoming.lastEntry())) {
            contents = incoming;
        }
    }

    @Override
    public long nextDueMillis() {
        return Long.MAX_VALUE;
    }

    @Override
    public long restoredMillis() {
        return 0;
    }

    @Override
    public Map<Long, Long> entryLimits() {
        return Map.of();
    }

    @Override
    public void updateCheckpoint(Checkpoint checkpoint, EntryId included) {
        throw new UnsupportedOperationException("a simulated snapshot has no files");
    }

    @Override
    public boolean install(Path files) {
        throw new UnsupportedOperationException("a simulated snapshot has no files");
    }

    @Override
    public void verifyFile(String name) {}

    @Override
    public boolean hasFile(Path link) {
        return false;
    }

    @Override
    public void close() {}

    @Override
    public boolean requestFlush() {
        throw new UnsupportedOperationException("the simulation flushes its model of the disk itself");
    }
}

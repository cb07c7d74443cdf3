package io.cairn.log.simulation;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.TokenKey;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Operation.Put;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.BatchResult;
import io.cairn.statemachine.store.DedupEntry;
import io.cairn.statemachine.store.DedupTable;
import io.cairn.statemachine.store.ReplicatedState;
import io.cairn.statemachine.store.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Stands in for the RocksDB store. It only counts writes, and skips batches by the real {@link DedupTable}. */
final class MemoryState implements ReplicatedState {
    /** @param revision the number of writes executed */
    record Contents(Position position, long revision, DedupTable dedup) {
        static final Contents EMPTY = new Contents(Position.START, 0, DedupTable.NONE);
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
    public Position position() {
        return contents.position();
    }

    @Override
    public Position published() {
        return contents.position();
    }

    private boolean covers(Position position) {
        return position.index() <= contents.position().index();
    }

    @Override
    public List<BatchResult> apply(Position position, long timeMillis, List<Batch> batches) {
        if (covers(position)) {
            return Collections.nCopies(batches.size(), new BatchResult.Skipped(BatchResult.SkipReason.COVERED));
        }
        peer.checker.timed(peer.id, position, timeMillis);
        List<BatchResult> results = new ArrayList<>();
        for (Batch batch : batches) {
            results.add(apply(position, batch));
        }
        return results;
    }

    private BatchResult apply(Position position, Batch batch) {
        long revision = contents.revision();
        BatchResult.SkipReason skip = contents.dedup().skipReason(batch);
        if (skip != null) {
            peer.record(
                    Event.REPEATED_BATCH_SKIPPED,
                    () -> "batch " + batch.sequence() + " of p" + batch.origin() + " at " + position + ": " + skip);
            contents = new Contents(position, revision, contents.dedup());
            return new BatchResult.Skipped(skip);
        }
        List<Outcome> outcomes = new ArrayList<>();
        for (Command command : batch.commands()) {
            peer.checker.executed(peer.id, Long.parseLong(((Put) command).key().text()), ++revision);
            outcomes.add(new Outcome.Put(revision, null));
        }
        DedupEntry row = new DedupEntry(batch.origin(), batch.incarnation(), batch.nonce(), batch.sequence());
        contents = new Contents(position, revision, contents.dedup().with(row));
        return new BatchResult.Executed(outcomes);
    }

    @Override
    public void applyConfiguration(Position position, Configuration configuration) {
        if (covers(position)) {
            return;
        }
        DedupTable dedup = contents.dedup();
        for (Participant member : configuration.current()) {
            if (dedup.row(member.id()) == null) {
                dedup = dedup.with(new DedupEntry(member.id(), 0, 0, 0));
            }
        }
        contents = new Contents(position, contents.revision(), dedup);
    }

    @Override
    public void advance(Position position) {
        throw new UnsupportedOperationException("every entry holds batches or a configuration");
    }

    /** Like the store, never goes back. */
    void install(Contents incoming) {
        if (!covers(incoming.position())) {
            contents = incoming;
        }
    }

    @Override
    public DedupEntry dedupEntry(long id) {
        return contents.dedup().row(id);
    }

    @Override
    public View view() {
        long revision = contents.revision();
        return Stub.of(View.class, (method, arguments) -> switch (method) {
            case "revision" -> revision;
            case "close" -> null;
            default -> Stub.unknown(method);
        });
    }

    @Override
    public TokenKey tokenKey() {
        return null;
    }
}

package io.cairn.consensus.apply;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.apply.Applier.OwnBatches;
import io.cairn.store.Store;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A real applier over a real store, fed by a test instead of a log. All entries are in term 1. */
public final class AppliedEntries implements OwnBatches, Consensus.Listener, AutoCloseable {
    public static final ProposerIdentity ME = new ProposerIdentity(1, 7, 99);
    private static final int BATCH_BYTES = 100;

    static final ApplyTimes UNTOLD = new ApplyTimes() {
        @Override
        public void applied(long nanos) {}

        @Override
        public void gap(long nanos, boolean snapshot) {}
    };

    public final List<String> told = new ArrayList<>();
    public final List<String> stops = new ArrayList<>();

    /** The files of the snapshot to install, and the entry after which the Raft log then continues. */
    public volatile @Nullable Path fetchedFiles;

    public volatile EntryId fetchedPosition = EntryId.START;

    /** The commit index that the Raft log reports. */
    public volatile long committed;

    final SimulatedTime time = new SimulatedTime();
    private final Store store;
    private final ApplyProgress progress;
    private final Applier applier;
    private long last;
    private long sequence;

    public AppliedEntries(Path directory) throws IOException {
        this(Store.open(directory.resolve("store"), new StoreOptions(1 << 20, 1 << 20)), EntryId.START);
    }

    public AppliedEntries(Store store, EntryId from) {
        this.store = store;
        this.progress = new ApplyProgress(store, from, new ApplyMeter(UNTOLD, time));
        Applier.Listeners listeners = new Applier.Listeners(this, this, () -> committed);
        this.applier = new Applier(store, ME, progress, listeners, (what, cause) -> stops.add(what));
        this.last = from.index();
        DedupEntry row = store.status().dedupEntry(2);
        this.sequence = row == null ? 0 : row.sequence();
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        told.add("leases " + index);
    }

    public ApplyProgress progress() {
        return progress;
    }

    public Applier applier() {
        return applier;
    }

    public Store store() {
        return store;
    }

    /** Index of the last entry. */
    public long last() {
        return last;
    }

    public EntryId next() {
        return new EntryId(1, ++last);
    }

    public void configuration(List<Participant> participants) {
        applier.configuration(next(), new Configuration(participants, List.of()));
    }

    /** A put proposed by peer 2, which must be in the configuration. */
    public void put() {
        put("k" + last);
    }

    public void put(String key) {
        put(key, "v");
    }

    public void put(String key, String value) {
        List<Command> commands = List.of(Put.of(Bytes.utf8(key), Bytes.utf8(value)));
        applier.apply(
                next(),
                new Entry(
                        0,
                        List.of(new Batch(
                                2,
                                1,
                                1,
                                ++sequence,
                                commands.stream().map(Envelope::of).toList()))),
                BATCH_BYTES);
    }

    public void advance() {
        applier.advance(next());
    }

    @Override
    public void applied(Batch batch, BatchResult applied) {
        told.add("own " + batch.sequence() + " " + applied.getClass().getSimpleName());
    }

    @Override
    public void reachedTerm(long term) {
        told.add("term " + term);
    }

    @Override
    public void installed(@Nullable DedupEntry row) {
        told.add("installed");
    }

    public void install() throws IOException {
        store.install(Objects.requireNonNull(fetchedFiles));
        progress.installed(fetchedPosition);
        applier.installed();
    }

    @Override
    public void leadershipChanged() {
        told.add("leadership");
    }

    @Override
    public void close() {
        store.close();
    }
}

package io.cairn.store;

import io.cairn.common.DurableFiles;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.batch.Entry;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.cluster.EntryLimitRow;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Trait;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RecentChecksums;
import io.cairn.store.engine.RowBatch;
import io.cairn.store.engine.RowCache;
import io.cairn.store.engine.RowChanges;
import io.cairn.store.engine.Rows;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.keys.ClockStalls;
import io.cairn.store.keys.KeyCaches;
import io.cairn.store.keys.KeyRows;
import io.cairn.store.keys.RevisionTimes;
import io.cairn.store.logs.LogListener;
import io.cairn.store.logs.Sequences;
import io.cairn.store.logs.ShardIndex;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Restore;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.state.BatchWriter;
import io.cairn.store.state.MetaRows;
import io.cairn.store.state.Overlay;
import io.cairn.store.state.State;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.state.UsageRow;
import io.cairn.store.users.Access;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicated state, in one RocksDB database. Each write holds whole entries and the ID of the last one,
 * so recovery after a crash always yields a consistent state at a known entry.
 *
 * <p>Methods that run on the apply thread must not run concurrently with each other. All other methods are thread-safe.
 * If any method throws a {@link io.cairn.store.model.FaultException}, the process must stop.
 */
public final class Store implements ReplicatedState {
    private static final Logger LOG = LoggerFactory.getLogger(Store.class);

    /** The part of the row cache that goes to the {@link ShardIndex}. */
    private static final int SHARD_INDEX_DIVISOR = 8;

    private final LiveDatabase database;
    private final long entryBytesMax;
    private final StatePublisher publisher = new StatePublisher();

    private final RecentChecksums checksums = new RecentChecksums();
    private final RecentChecksums machineChecksums = new RecentChecksums();
    private final ReadOptions lookups = new ReadOptions();

    // These belong to the live database, and are replaced with it.
    private BatchWriter writer;
    private KeyCaches caches;
    private ShardIndex shardIndex;
    private volatile RowCache rowCache;

    /** The metadata in the database. It differs from the published metadata only in the ID of the last entry. */
    private StoreMetadata metadata;

    private Access access;
    // The memory limit of the next entry. This field and the next four cache stored values, because every entry needs
    // them and few entries change them.
    private volatile EntryLimit entryLimit;
    private volatile long nextDueMillis;
    private MachineState machine;
    private int machineChecksum;
    private boolean clockStalled;

    /** The entries that were executed but not written yet. It is null between calls. */
    private @Nullable PendingWrite pending;

    private volatile MachineDriver driver = MachineDriver.of(null);
    private volatile LogListener logListener = LogListener.NONE;
    private @Nullable Consumer<List<AppliedStep>> tracer;

    private Store(LiveDatabase database, long entryBytesMax) throws IOException {
        this.database = database;
        this.entryBytesMax = entryBytesMax;
        reload(load(database.get(), database.directory()));
        publish(new ReadSnapshot(database.get()), metadata);
    }

    /**
     * Opens the store in a directory, creating it if necessary.
     *
     * @throws IOException if another process has the store open, it is unreadable, or this build does not support its
     *     format
     */
    public static Store open(Path directory, StoreOptions options) throws IOException {
        return open(directory, options, EntryLimit.BYTES_MIN);
    }

    /**
     * Opens the store for a test, with {@code entryBytesMax} as the {@link EntryLimit} of members that have not
     * published a limit.
     */
    static Store open(Path directory, StoreOptions options, long entryBytesMax) throws IOException {
        LiveDatabase database = LiveDatabase.open(directory, options);
        try {
            return new Store(database, entryBytesMax);
        } catch (IOException | RuntimeException | Error e) {
            database.get().release();
            throw e;
        }
    }

    /** Reloads the in-memory values from the live database, given its metadata. */
    private void reload(StoreMetadata loaded) {
        writer = new BatchWriter(database.get());
        caches = new KeyCaches(database.options());
        shardIndex = new ShardIndex(database.options().rowCacheBytes() / SHARD_INDEX_DIVISOR);
        rowCache = new RowCache(
                database.options().rowCacheBytes() - database.options().rowCacheBytes() / SHARD_INDEX_DIVISOR);
        metadata = loaded;
        access = Access.of(stored().meta(), metadata.versions());
        entryLimit = readEntryLimit();
        machine = storedMachine().state();
        machineChecksum = storedMachine().checksum();
        clockStalled = ClockStalls.isOngoing(stored().meta());
        nextDueMillis = readNextDue();
        recordChecksums(loaded);
    }

    private StoreMetadata load(Database from, Path where) throws IOException {
        Rows rows = new Rows(from, lookups, null);
        MetaRows.checkFormat(rows, where.toString());
        StoreMetadata read = MetaRows.read(rows);
        if (read.equals(StoreMetadata.EMPTY)) {
            try (RowBatch batch = new RowBatch(from)) {
                MetaRows.writeFormat(batch);
                batch.write();
            }
        }
        return read;
    }

    private EntryLimit readEntryLimit() {
        return EntryLimitRow.smallest(
                stored().meta(), metadata.clusterMetadata().configuration(), entryBytesMax);
    }

    private long readNextDue() {
        return TimerExecution.nextDueMillis(stored().userData(), metadata.clusterMetadata(), machine);
    }

    private MachineRows storedMachine() {
        return new MachineRows(stored().userData());
    }

    private Rows stored() {
        return new Rows(database.get(), lookups, null);
    }

    /** Registers an instance of the state machine, to be called on the apply thread. */
    public void use(StateMachine instance) {
        drive(MachineDriver.of(instance));
    }

    /** Registers the driver that runs the application's state machine. Call before the first entry is applied. */
    public void drive(MachineDriver machineDriver) {
        driver = machineDriver;
    }

    @Override
    public EntryId lastEntry() {
        return metadata.lastEntry();
    }

    /** For tests: applies an entry with a single batch and no time. */
    public BatchResult apply(EntryId entryId, Batch batch) {
        return apply(entryId, 0, List.of(batch)).get(0);
    }

    /** Applies one entry, and returns the results of its batches. Runs on the apply thread. */
    public List<BatchResult> apply(EntryId entryId, long timeMillis, List<Batch> batches) {
        List<BatchResult> results = new ArrayList<>();
        apply(
                List.of(new CommittedEntry(entryId, new Entry(timeMillis, batches), 0)),
                (entry, all) -> results.addAll(all));
        return results;
    }

    @Override
    public void apply(List<CommittedEntry> entries, BiConsumer<CommittedEntry, List<BatchResult>> applied) {
        for (CommittedEntry entry : entries) {
            apply(entry.id(), entry.contents(), state -> false, results -> applied.accept(entry, results));
        }
        writePending();
    }

    /**
     * Applies an entry, but stops after the timer or command that reaches the target. The rest of the entry is never
     * applied. Afterwards the store can be the initial state of a new cluster, but it cannot apply further entries of
     * this Raft log. Runs on the apply thread.
     */
    public void applyUpTo(ReplayTarget target, EntryId entryId, long timeMillis, List<Batch> batches) {
        apply(entryId, new Entry(timeMillis, batches), target::isReachedBy, results -> {});
        writePending();
    }

    /** Returns whether the applied entries have reached the target. Runs on the apply thread. */
    public boolean hasReached(ReplayTarget target) {
        return target.isReachedBy(latest());
    }

    private void apply(EntryId entryId, Entry entry, Predicate<State> isLast, Consumer<List<BatchResult>> applied) {
        if (covers(entryId)) {
            applied.accept(Collections.nCopies(
                    entry.batches().size(), new BatchResult.Skipped(BatchResult.SkipReason.COVERED)));
            return;
        }
        StoreMetadata before = pending == null ? metadata : pending.metadata();
        Execution execution =
                execute(context(before.at(entryId, entry.timeMillis()), entry, driver, isLast), entry.batches());
        if (tracer != null) {
            tracer.accept(execution.steps());
        }
        StoreMetadata after = complete(execution, before, entryId, entry.timeMillis());
        recordChecksums(after);
        Runnable notification = () -> applied.accept(execution.results());
        if (pending == null) {
            pending = new PendingWrite(execution, after, notification);
        } else {
            pending.add(execution, after, notification);
        }
        if (pending.isFull() || changesMoreThanRows(execution)) {
            writePending(execution.access(), execution.machineState());
        }
    }

    private Execution.Context context(StoreMetadata at, Entry entry, MachineDriver code, Predicate<State> isLast) {
        return new Execution.Context(at, entry.timeMillis(), access, entryLimit, machine, code, isLast, tracer != null);
    }

    /** Passes the steps of each further entry to a tool, on the apply thread. */
    public void trace(Consumer<List<AppliedStep>> steps) {
        tracer = steps;
    }

    /**
     * Executes the next entry with other code, and discards its changes. Runs on the apply thread, after {@link #trace}.
     *
     * @return empty if the entry cannot call the state machine
     */
    public Optional<List<AppliedStep>> tryOut(EntryId entryId, Entry entry, MachineDriver other) {
        Execution.Context context = context(metadata.at(entryId, entry.timeMillis()), entry, other, _ -> false);
        return covers(entryId) || !mayCallMachine(context, entry.batches())
                ? Optional.empty()
                : Optional.of(other.execute(entryId.index(), () -> attempt(context, entry.batches()))
                        .result()
                        .steps());
    }

    /** Adds the rows that the store derives from an executed entry, and returns the metadata after the entry. */
    private StoreMetadata complete(Execution execution, StoreMetadata before, EntryId entryId, long timeMillis) {
        Overlay overlay = execution.state();
        UsageRow.update(overlay.rows().userData(), latest().rows().userData());
        StoreMetadata after = before.at(entryId, timeMillis)
                .withRevisions(overlay.keys().revision(), overlay.keys().compactedRevision())
                .with(execution.clusterMetadata(), execution.origins())
                .with(execution.versions());
        RevisionTimes.record(overlay.rows().meta(), before, after);
        if (clockStalled || ClockStalls.isBehind(timeMillis, before)) {
            clockStalled = ClockStalls.record(overlay.rows().meta(), timeMillis, before, after);
        }
        return writer.add(overlay, after);
    }

    /** Returns the state that the next entry reads. */
    private State latest() {
        if (pending != null) {
            return pending.state().state();
        }
        KeyRows keys = publisher.current().keys();
        return new State(rowCache.over(keys.stored()), keys);
    }

    /**
     * Returns whether the next entry would not see all of this entry's effects in the pending rows. The fields of this
     * class change only with a write, and so do discarded ranges.
     */
    @SuppressWarnings("ReferenceEquality") // Unchanged values are the same objects.
    private boolean changesMoreThanRows(Execution entry) {
        RowOverlay state = entry.state().rows();
        return entry.clusterMetadata() != metadata.clusterMetadata()
                || entry.versions() != metadata.versions()
                || entry.access() != access
                || entry.machineState() != machine
                || EntryLimitRow.isChangedBy(state.meta())
                || TimerExecution.isNextDueChangedBy(state.userData())
                || state.discards();
    }

    private void writePending() {
        writePending(access, machine);
    }

    @SuppressWarnings("ReferenceEquality") // Unchanged users and roles are the same object.
    private void writePending(Access accessAfter, MachineState machineAfter) {
        PendingWrite entries = pending;
        if (entries == null) {
            return;
        }
        pending = null;
        boolean accessChanged = access != accessAfter;
        access = accessAfter;
        // This is read before the write, which releases the state that the overlay reads from.
        long lastSequence = entries.changedLogs().isEmpty()
                ? 0
                : Sequences.last(entries.state().rows().userData());
        write(entries.state(), entries.metadata(), machineAfter);
        if (accessChanged) {
            logListener.changedAll();
        } else if (!entries.changedLogs().isEmpty()) {
            logListener.changed(entries.changedLogs(), lastSequence);
        }
        entries.notifyWritten();
    }

    private Execution execute(Execution.Context entry, List<Batch> batches) {
        if (!mayCallMachine(entry, batches)) {
            EntryAttempt<Execution> only = attempt(entry, batches);
            only.run();
            return only.result();
        }
        // The call may stall, and its thread may then be abandoned. Earlier entries must neither wait for that thread
        // nor share mutable state with it.
        writePending();
        EntryAttempt<Execution> last =
                driver.execute(entry.metadata().lastEntry().index(), () -> attempt(entry, batches));
        EntryAttempt.Effects effects = last.effects();
        machineChecksum = effects == null ? machineChecksum : effects.after();
        return last.result();
    }

    private boolean hasDueTimers(Execution.Context entry) {
        return nextDueMillis <= entry.metadata().timeMillis();
    }

    private boolean mayCallMachine(Execution.Context entry, List<Batch> batches) {
        for (Batch batch : batches) {
            if (batch.has(Trait.CALLS_MACHINE)) {
                return true;
            }
        }
        return hasDueTimers(entry) && entry.metadata().versions().machine() != null;
    }

    /**
     * Creates an attempt to execute the entry. The attempt has its own reference to the state, because the thread of an
     * abandoned attempt may still be running after the entry has been applied.
     */
    private EntryAttempt<Execution> attempt(Execution.Context entry, List<Batch> batches) {
        boolean timersDue = hasDueTimers(entry);
        ReadSnapshot pin = publisher.current().pin();
        pin.retain();
        State stored = latest();
        return new EntryAttempt<>(
                attempt -> new Execution(new Overlay(stored), entry, attempt).run(batches, timersDue), pin::release);
    }

    @Override
    public void applyConfiguration(EntryId entryId, Configuration configuration) {
        if (covers(entryId)) {
            return;
        }
        ClusterMetadata clusterMetadata = metadata.clusterMetadata().with(configuration);
        DedupTable origins = metadata.origins().with(clusterMetadata);
        StoreMetadata after = metadata.at(entryId).with(clusterMetadata, origins);
        recordChecksums(after);
        write(null, after, machine);
    }

    private boolean covers(EntryId entryId) {
        return entryId.index() <= metadata.lastEntry().index();
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged membership is the same object.
    private void write(@Nullable Overlay state, StoreMetadata after, MachineState machineAfter) {
        writer.commit(state, metadata, after);
        if (state != null) {
            caches.apply(state.keys());
            rowCache.follow(state.rows());
        }
        CrashPoint.ENTRY_WRITTEN.reached();
        if (machineAfter.isDiverged() && !machine.isDiverged()) {
            // The peers have diverged, and an operator may choose to keep this peer's copy of the data. Flush it now,
            // because a replay after a crash would rerun the nondeterministic commands and might produce different
            // data.
            database.flush();
        }
        boolean membershipChanged = after.clusterMetadata() != metadata.clusterMetadata();
        boolean machineChanged = machineAfter != machine;
        metadata = after;
        machine = machineAfter;
        if (membershipChanged
                || (state != null && EntryLimitRow.isChangedBy(state.rows().meta()))) {
            entryLimit = readEntryLimit();
        }
        if (membershipChanged
                || machineChanged
                || (state != null
                        && TimerExecution.isNextDueChangedBy(state.rows().userData()))) {
            nextDueMillis = readNextDue();
        }
        ReadSnapshot before = publisher.current().pin();
        publish(state == null ? before.next(null, new RowChanges(null)) : state.after(before), metadata);
    }

    @Override
    public void advance(EntryId entryId) {
        publisher.advance(entryId);
    }

    private void recordChecksums(StoreMetadata after) {
        machineChecksums.add(after.lastEntry().index(), machineChecksum);
        checksums.add(after.lastEntry().index(), after.checksum());
    }

    private void publish(ReadSnapshot snapshot, StoreMetadata visible) {
        publisher.publish(new PublishedState(snapshot, caches, shardIndex, visible, access, machine));
    }

    /** Sets the listener for new revisions and compactions, replacing any previous one. */
    public void listen(PublishListener listener) {
        publisher.listen(listener);
    }

    /** Sets the listener for changes of logs, replacing any previous one. */
    public void listenToLogs(LogListener listener) {
        this.logListener = listener;
    }

    /** Returns a view of the newest published state. The caller must close the view. */
    public View view() {
        return pinned();
    }

    /** Like {@link #view}, but it denies nobody anything. It is for a tool whose user has the store's files. */
    public View unrestrictedView() {
        return pinned().unrestricted();
    }

    PinnedView pinned() {
        return publisher.pinned();
    }

    /** Returns the in-memory values of the newest published state. Does not access the disk. */
    public StoreStatus status() {
        return publisher.current();
    }

    @Override
    public ClusterState cluster() {
        return publisher.current().metadata();
    }

    @Override
    public long nextDueMillis() {
        return nextDueMillis;
    }

    @Override
    public long restoredMillis() {
        try (View view = view()) {
            return view.lineage().stream().mapToLong(Restore::millis).max().orElse(0);
        }
    }

    @Override
    public Map<Long, Long> entryLimits() {
        try (PinnedView view = pinned()) {
            return EntryLimitRow.byMember(view.rows().meta());
        }
    }

    /**
     * Returns the running checksums. The checksum of an entry is equal on all peers that applied this entry and all
     * earlier entries identically.
     */
    public RecentChecksums checksums() {
        return checksums;
    }

    /** Returns the {@link MachineRows#checksum} after each entry that has a running checksum. */
    public RecentChecksums machineChecksums() {
        return machineChecksums;
    }

    /** Returns how many rows the entries have looked up in RocksDB since the database was opened, other than keys and records. */
    public long rowLookups() {
        return rowCache.misses();
    }

    /** See {@link MachineDriver#isStalled}. This call is cheap. */
    public boolean isStalled() {
        return driver.isStalled();
    }

    /** Returns the limit that applies to the next entry. This call is cheap. */
    public EntryLimit entryLimit() {
        return entryLimit;
    }

    @Override
    public boolean requestFlush() {
        try (PinnedView view = pinned()) {
            return view.database().flushInBackground();
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    @Override
    public void updateCheckpoint(Checkpoint checkpoint, EntryId included) throws IOException {
        try (PinnedView view = pinned()) {
            view.database().writeCheckpoint(checkpoint, included);
        } catch (RocksDBException e) {
            throw new IOException("cannot write a snapshot to " + checkpoint.directory() + ": " + e.getMessage(), e);
        }
    }

    @Override
    public boolean hasFile(Path link) throws IOException {
        try (PinnedView view = pinned()) {
            return DurableFiles.areLinked(
                    link, Path.of(view.database().rocks().getName()).resolve(link.getFileName()));
        }
    }

    @Override
    public boolean install(Path files) throws IOException {
        EntryId offered = Inspection.of(files).state().lastEntry();
        if (offered.index() <= metadata.lastEntry().index()) {
            LOG.info(
                    "not installing the snapshot at entry {}, because the store is already at entry {}",
                    offered,
                    metadata.lastEntry());
            return false;
        }
        database.replace(files, this::load, this::installed);
        return true;
    }

    private void installed(StoreMetadata loaded) {
        EntryId visible = status().lastEntry();
        writer.close();
        reload(loaded);
        // Entries that changed nothing may have advanced the visible entry ID beyond the snapshot, and readers must not
        // see that ID decrease.
        publish(
                new ReadSnapshot(database.get()),
                visible.compareTo(loaded.lastEntry()) > 0 ? loaded.at(visible) : loaded);
        logListener.changedAll();
    }

    /** Gives access to the store's size on disk and to its maintenance operations. */
    public Tables tables() {
        return new Tables(this);
    }

    /**
     * Returns the amount of data in the logs and the state machine, in the newest published state. Costs one lookup.
     */
    public UserDataUsage usage() {
        try (PinnedView view = pinned()) {
            return view.usage();
        }
    }

    @Override
    public void verifyFile(String name) {
        tables().verifyFile(name);
    }

    /** See {@link Tables#verify}. */
    public void verify() {
        tables().verify(bytes -> {});
    }

    /** Makes {@link #close} discard unflushed writes, as a crash would. */
    public void skipLastFlush() {
        try (PinnedView view = pinned()) {
            view.database().skipLastFlush();
        }
    }

    /** Flushes and closes the store. Open views keep the database open. Runs on the apply thread. */
    @Override
    public void close() {
        if (publisher.close()) {
            database.get().release();
            writer.close();
            lookups.close();
        }
    }

    /** Returns whether all views are closed, so that nothing uses the directory any more. Call after {@link #close}. */
    public boolean isReleased() {
        return database.isReleased();
    }

    /** Notified when a published state changes the revision, the compacted revision, or users and roles. */
    @FunctionalInterface
    public interface PublishListener {
        /**
         * Called on the apply thread once the state is visible to readers. Must be fast and must not throw.
         *
         * @param revision the revision of the state
         * @param compactedRevision the compacted revision of the state, or -1 if it was never compacted
         */
        void published(long revision, long compactedRevision);
    }
}

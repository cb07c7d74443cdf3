package io.cairn.store.engine;

import io.cairn.store.model.CrashPoint;
import io.cairn.store.recordfile.RecordFileConversion;
import io.cairn.store.recordfile.RecordFiles;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.rocksdb.LiveFiles;
import io.cairn.store.rocksdb.NativeLibrary;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.RocksManifest;
import io.cairn.store.rocksdb.RocksTuning;
import io.cairn.store.rocksdb.RocksVersion;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** An open RocksDB and its column families. Reference-counted, since a native call after close crashes. */
public final class Database {
    static {
        NativeLibrary.load();
    }

    /**
     * The maximum number of flush attempts. Each attempt waits for at least one flush, and writes stall long before
     * this many flushes are pending.
     */
    private static final int FLUSH_ATTEMPTS_MAX = 32;

    /**
     * The number of tables in level 0 at which an optional flush is postponed. RocksDB slows down writes at 20 tables.
     */
    private static final int LEVEL_0_TABLES_MAX = 10;

    private final RocksDB rocks;
    private final List<ColumnFamilyHandle> handles;
    private final ReferenceCount references = new ReferenceCount();

    private final RecordFiles recordFiles;

    private volatile @Nullable Runnable afterClose;
    private volatile boolean closed;
    private volatile boolean flushOnClose = true;
    private @Nullable Boolean compactionsPaused = false;

    private Database(Path directory, RocksDB rocks, List<ColumnFamilyHandle> handles)
            throws IOException, RocksDBException {

        this.rocks = rocks;
        this.handles = handles;
        this.recordFiles = new RecordFileConversion(directory, rocks, handle(Family.META), handle(Family.RECORDS))
                .run(directory.toFile().getUsableSpace(), this::flush);
    }

    /**
     * Opens the database in a directory.
     *
     * @param create whether to create the database if it is missing
     * @throws IOException if the database is locked by another process, unreadable, or written by a newer build
     */
    public static Database open(Path directory, StoreOptions options, boolean create) throws IOException {
        RocksVersion.loaded().requireReadable(directory);
        boolean exists = requireKnownFamilies(directory);
        try (RocksTuning tuning = new RocksTuning(options, create && !exists)) {
            return open(directory, tuning);
        } catch (RocksDBException e) {
            throw create ? RocksFailures.creating(directory, e) : RocksFailures.opening(directory, e);
        }
    }

    private static Database open(Path directory, RocksTuning tuning) throws IOException, RocksDBException {
        List<ColumnFamilyDescriptor> families = new ArrayList<>();
        for (Family family : Family.values()) {
            families.add(new ColumnFamilyDescriptor(family.label(), tuning.of(family)));
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        RocksDB rocks = RocksDB.open(tuning.database(), directory.toString(), families, handles);
        try {
            return new Database(directory, rocks, List.copyOf(handles));
        } catch (IOException | RocksDBException | RuntimeException e) {
            handles.forEach(ColumnFamilyHandle::close);
            rocks.close();
            throw e;
        }
    }

    private static boolean requireKnownFamilies(Path directory) throws IOException {
        try (Options options = new Options()) {
            List<byte[]> labels = RocksDB.listColumnFamilies(options, directory.toString());
            for (byte[] label : labels) {
                if (!Family.isKnown(label)) {
                    throw new IOException(
                            "the store in " + directory + " was written by a newer build; use that one or newer");
                }
            }
            return !labels.isEmpty();
        } catch (RocksDBException e) {
            return false;
        }
    }

    public RocksDB rocks() {
        return rocks;
    }

    public ColumnFamilyHandle handle(Family family) {
        return handles.get(family.ordinal());
    }

    public RecordFiles recordFiles() {
        return recordFiles;
    }

    /** Converts a value as RocksDB stores it to the row that was written. */
    byte[] resolve(Family family, byte[] value) {
        return family == Family.RECORDS ? recordFiles.resolve(value, rocks, handle(family)) : value;
    }

    List<ColumnFamilyHandle> handles() {
        return handles;
    }

    /**
     * Blocks until everything that was written before the call is in the tables. Writes may continue meanwhile. Closing also
     * flushes, but does not report failures.
     *
     * <p>RocksDB 11.8.1 can return from a flush of several families when only an earlier flush has ended. This method
     * therefore flushes again until no immutable memtable is left. Under continuous writes that may never happen, so
     * the method also returns once an entry that was applied after the call has reached the tables. That is sufficient
     * because flushes end in order.
     */
    public void flush() throws RocksDBException {
        requestFlush(true);
        if (!hasImmutableMemtable()) {
            return;
        }
        long applied = appliedIndex(ReadTier.READ_ALL_TIER);
        for (int attempt = 0; attempt < FLUSH_ATTEMPTS_MAX; attempt++) {
            requestFlush(true);
            if (!hasImmutableMemtable() || appliedIndex(ReadTier.PERSISTED_TIER) > applied) {
                return;
            }
        }
        throw new RocksDBException("a memtable is still unwritten after " + FLUSH_ATTEMPTS_MAX + " flushes");
    }

    /** See {@code ReplicatedState.requestFlush}. */
    public boolean flushInBackground() throws RocksDBException {
        if (hasImmutableMemtable() || hasCompactionBacklog()) {
            return false;
        }
        requestFlush(false);
        CrashPoint.FLUSH_BEGUN.reached();
        return true;
    }

    private boolean hasCompactionBacklog() throws RocksDBException {
        for (ColumnFamilyHandle family : handles) {
            if (Integer.parseInt(rocks.getProperty(family, "rocksdb.num-files-at-level0")) >= LEVEL_0_TABLES_MAX) {
                return true;
            }
        }
        return false;
    }

    private void requestFlush(boolean wait) throws RocksDBException {
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true).setWaitForFlush(wait)) {
            rocks.flush(flush, handles);
        }
    }

    private boolean hasImmutableMemtable() throws RocksDBException {
        return sum("rocksdb.num-immutable-mem-table", EnumSet.allOf(Family.class)) > 0;
    }

    private long appliedIndex(ReadTier tier) throws RocksDBException {
        try (ReadOptions options = new ReadOptions().setReadTier(tier)) {
            return AppliedRow.decode(rocks.get(handle(Family.META), options, AppliedRow.KEY))
                    .lastEntry()
                    .index();
        }
    }

    /**
     * Links or copies the files into a new directory. Corruption that would make every later checkpoint fail causes a
     * {@link io.cairn.store.model.FaultException}.
     */
    public void writeCheckpoint(Path directory) throws IOException, RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            // The checkpoint's own flush waits until it would not stall writes, which may never happen under load.
            flush();
            checkpoint.createCheckpoint(directory.toAbsolutePath().toString());
        } catch (RocksDBException e) {
            LiveFiles.verify(rocks);
            throw e;
        }
        RocksManifest.verify(directory);
        recordFiles.linkInto(directory);
    }

    public BlobFiles blobFiles() {
        try {
            return BlobFiles.of(rocks, handle(Family.RECORDS));
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /** Sums a numeric RocksDB property over the given families. */
    public long sum(String property, Set<Family> families) throws RocksDBException {
        long sum = 0;
        for (Family family : families) {
            sum += rocks.getLongProperty(handle(family), property);
        }
        return sum;
    }

    public boolean retain() {
        return references.retain();
    }

    public void release() {
        if (references.release()) {
            if (flushOnClose) {
                flushBeforeClose();
            }
            handles.forEach(ColumnFamilyHandle::close);
            rocks.close();
            closed = true;
            Runnable action = afterClose;
            if (action != null) {
                action.run();
            }
        }
    }

    /** Flushes explicitly, because RocksDB's own flush on close can skip a memtable, as {@link #flush} describes. */
    private void flushBeforeClose() {
        try {
            flush();
        } catch (RocksDBException e) {
            // As after a crash, the next startup replays the Raft log from the last flush.
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /**
     * Releases a database that was replaced, without flushing its memtables.
     *
     * @param action run after the database closes, by the thread that releases the last reference
     */
    public void retire(Runnable action) throws RocksDBException {
        skipLastFlush();
        afterClose = action;
        release();
    }

    /** Makes closing discard the memtables. */
    public void skipLastFlush() throws RocksDBException {
        flushOnClose = false;
        rocks.setDBOptions(
                MutableDBOptions.builder().setAvoidFlushDuringShutdown(true).build());
    }

    /** Pauses or resumes RocksDB's own compactions. Only one thread may call this method. */
    public void pauseCompactions(boolean paused) throws RocksDBException {
        if (!Boolean.valueOf(paused).equals(compactionsPaused)) {
            // After a failure, the families may have different settings.
            compactionsPaused = null;
            for (Family family : Family.values()) {
                rocks().setOptions(
                                handle(family),
                                MutableColumnFamilyOptions.builder()
                                        .setDisableAutoCompactions(paused)
                                        .build());
            }
            compactionsPaused = paused;
        }
    }
}

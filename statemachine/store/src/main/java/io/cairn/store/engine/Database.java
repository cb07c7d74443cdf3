package io.cairn.store.engine;

import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.EntryId;
import io.cairn.store.recordfile.RecordFileConversion;
import io.cairn.store.recordfile.RecordFiles;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.LiveFiles;
import io.cairn.store.rocksdb.NativeLibrary;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.RocksVersion;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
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
    private final Families families;
    private final Checkpoint.Origin origin = new Checkpoint.Origin();
    private final ReferenceCount references = new ReferenceCount();

    private final RecordFiles recordFiles;

    private volatile @Nullable Runnable afterClose;
    private volatile boolean closed;
    private volatile boolean flushOnClose = true;

    private Database(Path directory, Families families) throws IOException, RocksDBException {
        this.rocks = families.rocks();
        this.families = families;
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
        try {
            Families families = Families.open(directory, options, create);
            try {
                return new Database(directory, families);
            } catch (IOException | RocksDBException | RuntimeException e) {
                families.close();
                throw e;
            }
        } catch (RocksDBException e) {
            throw create ? RocksFailures.creating(directory, e) : RocksFailures.opening(directory, e);
        }
    }

    public RocksDB rocks() {
        return rocks;
    }

    public ColumnFamilyHandle handle(Family family) {
        return families.handle(family);
    }

    public Families families() {
        return families;
    }

    public RecordFiles recordFiles() {
        return recordFiles;
    }

    /** Converts a value as RocksDB stores it to the row that was written. */
    byte[] resolve(Family family, byte[] value) {
        return family == Family.RECORDS ? recordFiles.resolve(value, rocks, handle(family)) : value;
    }

    /**
     * Blocks until everything that was written before the call is in the tables. Writes may continue meanwhile. Closing also
     * flushes, but does not report failures.
     *
     * <p>RocksDB 11.8.1, which an embedding application may bring, can return from a flush of several families when only an earlier flush has ended. This method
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
        for (Family family : families.existing()) {
            if (Integer.parseInt(rocks.getProperty(handle(family), "rocksdb.num-files-at-level0"))
                    >= LEVEL_0_TABLES_MAX) {
                return true;
            }
        }
        return false;
    }

    private void requestFlush(boolean wait) throws RocksDBException {
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true).setWaitForFlush(wait)) {
            families.flush(flush);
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
     * Flushes, and brings a checkpoint up to date. Fails unless its files include the given entry. Corruption that would make every later checkpoint fail causes a
     * {@link io.cairn.store.model.FaultException}.
     */
    public void writeCheckpoint(Checkpoint checkpoint, EntryId included) throws IOException, RocksDBException {
        try {
            flush();
        } catch (RocksDBException e) {
            LiveFiles.verify(rocks);
            throw e;
        }
        // The Raft log will be purged up to this entry, so a missing entry could not be replayed.
        long flushed = appliedIndex(ReadTier.PERSISTED_TIER);
        if (flushed < included.index()) {
            throw new IOException("the flushed files end at entry " + flushed + " instead of " + included);
        }
        checkpoint.update(rocks, origin, recordFiles.names());
    }

    public BlobFiles blobFiles(Family family) {
        try {
            return families.has(family) ? BlobFiles.of(rocks, handle(family)) : new BlobFiles(0, 0, 0);
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /** Sums a numeric RocksDB property over the given families. */
    public long sum(String property, Set<Family> summed) throws RocksDBException {
        long sum = 0;
        for (Family family : families.existing()) {
            sum += summed.contains(family) ? rocks.getLongProperty(handle(family), property) : 0;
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
            families.close();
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
    public void retire(Runnable action) {
        skipLastFlush();
        afterClose = action;
        release();
    }

    /** Makes closing discard the memtables. */
    public void skipLastFlush() {
        flushOnClose = false;
    }
}

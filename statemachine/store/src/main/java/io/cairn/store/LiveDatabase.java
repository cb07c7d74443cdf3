package io.cairn.store;

import io.cairn.common.DurableFiles;
import io.cairn.store.engine.Database;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.rocksdb.Generations;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.state.StoreMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the database that a store writes to, and replaces it atomically when a snapshot is installed. Only the apply
 * thread may call its methods, except for {@link #isReleased}.
 */
final class LiveDatabase {
    private static final Logger LOG = LoggerFactory.getLogger(LiveDatabase.class);

    /** Reads the metadata of a newly opened database, and rejects a format that this build does not support. */
    @FunctionalInterface
    interface Loader {
        StoreMetadata load(Database database, Path directory) throws IOException;
    }

    private final StoreOptions options;
    private final Generations generations;

    /** The number of databases that a snapshot install has replaced and that are not deleted yet. */
    private final AtomicInteger retiring = new AtomicInteger();

    private Database database;

    private LiveDatabase(StoreOptions options, Generations generations, Database database) {
        this.options = options;
        this.generations = generations;
        this.database = database;
    }

    /**
     * Opens or creates the live database, and deletes the files that an interrupted snapshot install has left behind.
     */
    static LiveDatabase open(Path directory, StoreOptions options) throws IOException {
        Generations generations = Generations.open(directory);
        boolean create = !Generations.hasTables(generations.live());
        Database database = Database.open(generations.live(), options, create);
        try {
            generations.removeOthers();
            return new LiveDatabase(options, generations, database);
        } catch (IOException | RuntimeException | Error e) {
            database.release();
            throw e;
        }
    }

    Database get() {
        return database;
    }

    StoreOptions options() {
        return options;
    }

    Path directory() {
        return generations.live();
    }

    /**
     * Switches to a copy of these files. If the copy cannot be opened or loaded, the previous database stays live.
     *
     * @param switched receives the metadata of the new database once it is live, before the previous one is retired
     */
    void replace(Path files, Loader loader, Consumer<StoreMetadata> switched) throws IOException {
        Path next = generations.next();
        DurableFiles.delete(next);
        Generations.copyFiles(files, Files.createDirectory(next));
        CrashPoint.INSTALL_CLONED.reached();
        DurableFiles.sync(DurableFiles.parent(next));
        Database replacement = Database.open(next, options, false);
        Path previousDirectory = generations.live();
        StoreMetadata metadata;
        try {
            metadata = loader.load(replacement, next);
            CrashPoint.INSTALL_OPENED.reached();
            generations.advance();
            CrashPoint.INSTALL_IN_CHARGE.reached();
        } catch (IOException | RuntimeException e) {
            replacement.release();
            throw e;
        }
        Database previous = database;
        database = replacement;
        switched.accept(metadata);
        retire(previous, previousDirectory);
    }

    /** Deletes a database once its last view is closed. */
    private void retire(Database previous, Path directory) {
        retiring.incrementAndGet();
        previous.retire(() -> {
            delete(directory);
            retiring.decrementAndGet();
        });
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.delete(directory);
        } catch (IOException e) {
            LOG.warn("cannot delete {}; the next startup will retry", directory, e);
        }
    }

    void flush() {
        try {
            database.flush();
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /** Returns whether the live database and all replaced ones are closed. */
    boolean isReleased() {
        return database.isClosed() && retiring.get() == 0;
    }
}

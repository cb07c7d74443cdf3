package io.cairn.store.offline;

import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.BatchWriter;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.MetaRows;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.logs.OldLogs;
import io.cairn.store.model.ByteReader;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts a copy of a backup that an unreleased build made, at a cluster version below {@link ClusterVersion#OLDEST}.
 * Only this class and {@link OldLogs} know the old formats. They also differ in up to three rows of {@link MetaRows}:
 *
 * <pre>
 * applied      may end before the time or before the checksum, which then are 0
 * machine      begins with a byte that is 1 if the state machine's keys were those of the key-value store
 * membership   has other fields. It is deleted, since a restore names new members
 * </pre>
 */
public final class FormatConverter {
    private static final Logger LOG = LoggerFactory.getLogger(FormatConverter.class);
    /** The first version whose "applied" and "machine" rows are the current ones. */
    private static final int CURRENT_META = 5;

    private static final int APPLIED_BYTES = 6 * Long.BYTES;

    private FormatConverter() {}

    /**
     * Whether the files of a database must be converted. Changes nothing.
     *
     * @throws io.cairn.store.model.FaultException if the files are corrupt
     */
    public static boolean isNeeded(Path files) throws IOException {
        return Inspection.format(files) < ClusterVersion.OLDEST;
    }

    /**
     * Converts a store if that is needed. It is durable on return, and unusable after a failure.
     *
     * @param directory the directory of a store that {@link StoreSeeder} has made, and that is not open
     * @throws io.cairn.store.model.FaultException if its files are corrupt
     */
    public static void convert(Path directory) throws IOException {
        Path files = Inspection.live(directory);
        if (!isNeeded(files)) {
            return;
        }
        Database database = Database.open(files, StoreOptions.DEFAULTS, false);
        try {
            rewrite(database.rocks(), database.handle(Family.META));
            convertLogs(database);
            database.flush();
        } catch (RocksDBException e) {
            throw new IOException("cannot convert the store in " + files + ": " + e.getMessage(), e);
        } finally {
            database.release();
        }
    }

    private static void rewrite(RocksDB rocks, ColumnFamilyHandle meta) throws RocksDBException {
        byte[] applied = rocks.get(meta, MetaRows.APPLIED);
        byte[] machine = rocks.get(meta, MetaRows.MACHINE);
        try (WriteBatch batch = new WriteBatch();
                WriteOptions options = new WriteOptions().setDisableWAL(true)) {
            int format = MetaRows.format(rocks.get(meta, MetaRows.FORMAT_ROW));
            if (format < CURRENT_META && applied != null) {
                batch.put(meta, MetaRows.APPLIED, Arrays.copyOf(applied, APPLIED_BYTES));
            }
            batch.delete(meta, MetaRows.MEMBERSHIP);
            MetaRows.writeVersions(
                    batch,
                    meta,
                    machine == null ? Versions.INITIAL : MetaRows.parse(machine, in -> readVersions(format, in)));
            rocks.write(options, batch);
        }
    }

    /** Converts the logs of a database whose other rows are in the current format. The caller flushes. */
    static void convertLogs(Database database) {
        try (BatchWriter writer = new BatchWriter();
                ReadOptions lookups = new ReadOptions()) {
            Rows rows = new Rows(database, lookups, null, 0, 0);
            StoreMetadata metadata = MetaRows.read(rows);
            for (OldLogs logs = new OldLogs(); !logs.isDone(); ) {
                Overlay changes = new Overlay(rows);
                logs.step(changes.userData());
                writer.write(database, changes, metadata, metadata);
            }
        }
    }

    /** Reads a "machine" row in an old format. The header of an old {@link UserDataExport} ends with the same encoding.
     */
    static Versions readVersions(long format, ByteReader in) {
        boolean keysWereShared = format < CURRENT_META && in.readByte() != 0;
        Versions.Machine machine = Versions.Machine.read(in);
        if (keysWereShared && machine != null) {
            LOG.warn(
                    "the state machine {} kept its keys in the key-value store; it now finds them through"
                            + " Transaction.shared()",
                    machine.name());
        }
        return new Versions(ClusterVersion.OLDEST, machine);
    }
}

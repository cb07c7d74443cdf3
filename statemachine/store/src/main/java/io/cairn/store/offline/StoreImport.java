package io.cairn.store.offline;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.RowBatch;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.KeyValueRow;
import io.cairn.store.keys.RowKeys;
import io.cairn.store.keys.RowKeys.IndexValue;
import io.cairn.store.leases.LeaseKeys;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Lease;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.rocksdb.Generations;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.state.MetaRows;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.users.AuthTable;
import io.cairn.store.users.RoleRow;
import io.cairn.store.users.UserRow;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * Builds a store from etcd data. Changes are copied byte for byte, preserving revisions and hashes. The store has no
 * members until {@link StoreSeeder#initialize}, and is unusable until {@link #finish} returns. Not thread-safe.
 */
public final class StoreImport implements AutoCloseable {
    /**
     * The size of a write batch. It is large enough to amortize the cost of a write, yet small relative to any heap.
     */
    private static final long BATCH_BYTES = 1 << 20;

    /**
     * The entry ID of the imported state. The old cluster's Raft log is not imported, so the state counts as the first
     * entry of a new Raft log.
     */
    private static final EntryId POSITION = new EntryId(1, 1);

    private static final byte[] FIRST_ROW = {};

    private final Path files;
    private final Database database;
    private final RowBatch batch;
    private final ReadOptions lookups = new ReadOptions();
    private final Rows rows;
    private final TableOverlay auth;
    private final Set<Long> leases = new HashSet<>();
    private StoreMetadata metadata = StoreMetadata.EMPTY;

    private boolean hasApplicationHeader;
    private long revision = StoreMetadata.EMPTY.revision();

    private StoreImport(Path files, Database database) {
        this.files = files;
        this.database = database;
        this.batch = new RowBatch(database);
        this.rows = new Rows(database, lookups, null);
        this.auth = new TableOverlay(rows.meta());
    }

    /** @param directory the store directory; must not exist, but its parent must */
    public static StoreImport into(Path directory) throws IOException {
        Path files = Generations.open(directory).live();
        return new StoreImport(files, Database.open(files, StoreOptions.DEFAULTS, true));
    }

    /**
     * Sets the latest cluster version. Call this method for data that etcd wrote. No older build of Cairn has run on
     * such data, so the new cluster need not stay compatible with older builds.
     */
    public void useLatestVersion() {
        metadata = metadata.with(new Versions(ClusterVersion.latest(), null));
    }

    /**
     * Adds a change. Changes must be added oldest first.
     *
     * @param row the key in etcd's "key" bucket: an encoded revision
     * @param keyValue the row's value: {@code mvccpb.KeyValue}
     * @throws IllegalArgumentException if the row is not valid for that bucket
     */
    public void change(byte[] row, byte[] keyValue) {
        if (!RowKeys.isHistory(row)) {
            throw new IllegalArgumentException("not a revision: " + Bytes.unsafeWrap(row));
        }
        Bytes key = keyOf(keyValue);
        long main = RowKeys.historyMain(row);
        boolean deleted = RowKeys.isTombstone(row);
        put(Family.HISTORY, row, keyValue);
        put(Family.INDEX, RowKeys.index(key, main, RowKeys.historySub(row)), IndexValue.of(deleted));
        if (deleted) {
            batch.put(Family.LATEST, key.unsafeArray(), null);
        } else {
            put(Family.LATEST, key.unsafeArray(), keyValue);
        }
        revision = Math.max(revision, main);
    }

    private static Bytes keyOf(byte[] keyValue) {
        try {
            return KeyValueRow.decode(keyValue).key();
        } catch (FaultException e) {
            throw new IllegalArgumentException("not a key and its value: " + e.getMessage(), e);
        }
    }

    /**
     * Adds the next item of a {@link UserDataExport}. Propagates the exceptions of {@link ByteReader} if the item is
     * malformed.
     *
     * @throws IOException if this build does not know the format of the export
     */
    public void userData(byte[] item) throws IOException {
        ByteReader in = new ByteReader(item);
        if (hasApplicationHeader) {
            Bytes key = in.readBytes();
            if (key.isEmpty()) {
                throw new IllegalArgumentException("a row without a key");
            }
            put(UserDataRows.family(key), key.unsafeArray(), in.readBytes().unsafeArray());
        } else {
            metadata = UserDataExport.readHeader(in);
            hasApplicationHeader = true;
        }
    }

    /** Adds a lease, unless it is the lease of a migration that was in progress in the old cluster. */
    public void lease(long id, long ttlSeconds) {
        if (id != Lease.MIGRATION.id()) {
            add(new Lease(id, ttlSeconds, POSITION.index()));
        }
    }

    /** Suspends the expiry of leases; see {@link Lease#MIGRATION}. */
    public void beginMigration() {
        add(Lease.MIGRATION);
    }

    private void add(Lease lease) {
        leases.add(lease.id());
        put(Family.LEASE, LeaseKeys.lease(lease.id()).unsafeArray(), LeaseKeys.value(lease));
    }

    public void user(String name, boolean noPassword, PasswordHash password, List<String> roles) {
        UserRow row = new UserRow(noPassword, password, List.copyOf(new TreeSet<>(roles)));
        auth.put(AuthTable.userKey(name), row.encode());
    }

    public void role(String name, List<Permission> permissions) {
        auth.put(AuthTable.roleKey(name), new RoleRow(permissions).encode());
    }

    /** @param key the token signing key; null if authentication is off */
    public void authentication(long authRevision, @Nullable TokenKey key) {
        AuthTable.writeRevision(auth, authRevision);
        AuthTable.writeTokenKey(auth, key);
    }

    /**
     * Completes the import.
     *
     * @param compactedRevision the compacted revision; -1 if never compacted. The store's revision is raised to at
     *     least this value
     * @return the store's files, which are complete once this import is closed
     */
    public Path finish(long compactedRevision) {
        batch.write();
        attachLeases();
        renumberMachineState();
        putAll(Family.META, auth);
        long last = Math.max(revision, compactedRevision);
        StoreMetadata all = metadata.at(POSITION).withRevisions(last, compactedRevision);
        try {
            MetaRows.writeFormat(batch);
            MetaRows.write(batch, StoreMetadata.EMPTY, all);
            batch.write();
            database.flush();
            return files;
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /** Attaches each key to the lease of its newest version, and ignores the leases of older versions. */
    private void attachLeases() {
        if (leases.isEmpty()) {
            return;
        }
        try (Scan latest = rows.scan(Family.LATEST, null)) {
            for (boolean more = latest.seek(FIRST_ROW); more; more = latest.next()) {
                KeyValue kv = KeyValueRow.decode(latest.value());
                if (leases.contains(kv.lease())) {
                    put(Family.LEASE, LeaseKeys.key(kv.lease(), kv.key()).unsafeArray(), LeaseKeys.ATTACHED);
                }
            }
        }
    }

    private void renumberMachineState() {
        MachineState imported = new MachineRows(rows.userData()).state();
        if (!imported.equals(MachineState.NONE)) {
            TableOverlay userData = new TableOverlay(rows.userData());
            MachineRows.put(userData, imported.inNewRaftLog(POSITION.index()));
            putAll(Family.USER_DATA, userData);
        }
    }

    private void putAll(Family family, TableOverlay table) {
        table.changes().forEach((key, row) -> row.ifPresent(value -> put(family, key.unsafeArray(), value)));
    }

    private void put(Family family, byte[] row, byte[] value) {
        batch.put(family, row, value);
        if (batch.bytes() > BATCH_BYTES) {
            batch.write();
        }
    }

    @Override
    public void close() {
        database.release();
        lookups.close();
        batch.close();
    }
}

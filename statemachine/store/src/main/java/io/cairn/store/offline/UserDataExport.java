package io.cairn.store.offline;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.Scan;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Versions;
import io.cairn.store.row.Family;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.state.StoreMetadata;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the data that etcd's data model cannot represent (logs and the state machine's data), as items that
 * {@link StoreImport#userData} imports. There are no items if no log was ever written and no state machine is active.
 * Must be closed before its view. Not thread-safe.
 *
 * <pre>
 * first item   clusterVersion:varint timeMillis:varint machine     see {@link Versions}
 * other items  key row                                                             see {@link UserDataRows}
 * </pre>
 */
public final class UserDataExport implements AutoCloseable {
    private static final byte[] FIRST_ROW = {};

    private final StoreMetadata metadata;
    private final Scan userData;
    private final List<Scan> scans;

    /** Null before the first item. */
    private @Nullable Scan current;

    private boolean hasRow;

    public UserDataExport(Rows rows, StoreMetadata metadata) {
        this.metadata = metadata;
        this.userData = rows.scan(Family.USER_DATA, null);
        Bytes afterChunks = Objects.requireNonNull(
                UserDataRows.LOG_CHUNK.range(KeyRange.all()).end());
        this.scans = new ArrayList<>(List.of(userData, rows.scan(Family.RECORDS, afterChunks.unsafeArray())));
        rows.database().families().existing().stream()
                .filter(Family::isCreatedOnDemand)
                .forEach(family -> scans.add(rows.scan(family, null)));
    }

    /** Returns the next item, or null at the end, after which this method must not be called again. */
    public byte @Nullable [] next() {
        if (current == null) {
            current = userData;
            boolean hasData = hasData() || metadata.versions().machine() != null;
            hasRow = userData.seek(FIRST_ROW);
            return hasData ? header() : null;
        }
        while (!hasRow && scans.indexOf(current) < scans.size() - 1) {
            current = scans.get(scans.indexOf(current) + 1);
            hasRow = current.seek(FIRST_ROW);
        }
        if (!hasRow) {
            return null;
        }
        byte[] item = new ByteWriter()
                .writeBytes(Bytes.unsafeWrap(current.key()))
                .writeBytes(Bytes.unsafeWrap(current.value()))
                .toArray();
        hasRow = current.next();
        return item;
    }

    /**
     * Returns whether there is data to export. Every restore writes sequence number rows, which are meaningless without
     * logs and therefore do not count.
     */
    private boolean hasData() {
        Bytes afterSequences = Objects.requireNonNull(
                UserDataRows.LOG_SEQUENCE.range(KeyRange.all()).end());
        return userData.seek(FIRST_ROW)
                && (!UserDataRows.LOG_SEQUENCE.includes(Bytes.unsafeWrap(userData.key()))
                        || userData.seek(afterSequences.unsafeArray()));
    }

    private byte[] header() {
        Versions versions = metadata.versions();
        ByteWriter out = new ByteWriter().writeVarint(versions.cluster()).writeVarint(metadata.timeMillis());
        Versions.Machine.write(out, versions.machine());
        return out.toArray();
    }

    /** Returns the metadata of an empty store, with the versions and the time of the first item. */
    static StoreMetadata readHeader(ByteReader in) throws IOException {
        long cluster = in.readVarint();
        ClusterVersion.requireKnown(cluster, "the data");
        long timeMillis = in.readVarint();
        Versions versions = new Versions((int) cluster, Versions.Machine.read(in));
        return StoreMetadata.EMPTY.at(EntryId.START, timeMillis).with(versions);
    }

    @Override
    public void close() {
        scans.forEach(Scan::close);
    }
}

package io.cairn.store.offline;

import io.cairn.common.Bytes;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.Scan;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.EntryId;
import io.cairn.store.row.Family;
import io.cairn.store.row.UserDataRows;
import java.io.IOException;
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
    private final StoreMetadata metadata;
    private final Scan scan;
    private long items;

    public UserDataExport(Rows rows, StoreMetadata metadata) {
        this.metadata = metadata;
        this.scan = rows.scan(Family.USER_DATA, null);
    }

    /** Returns the next item, or null at the end, after which this method must not be called again. */
    public byte @Nullable [] next() {
        if (items++ == 0) {
            return scan.seek(new byte[0]) || metadata.versions().machine() != null ? header() : null;
        }
        if (!(items == 2 ? scan.seek(new byte[0]) : scan.next())) {
            return null;
        }
        return new ByteWriter()
                .writeBytes(Bytes.unsafeWrap(scan.key()))
                .writeBytes(Bytes.unsafeWrap(scan.value()))
                .toArray();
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
        if (cluster > ClusterVersion.latest()) {
            throw new IOException("the data is of cluster version " + cluster + ", this build knows up to "
                    + ClusterVersion.latest() + "; use the build that wrote it or a newer one");
        }
        long timeMillis = in.readVarint();
        Versions versions = cluster < ClusterVersion.OLDEST
                ? FormatConverter.readVersions(in)
                : new Versions((int) cluster, Versions.Machine.read(in));
        return StoreMetadata.EMPTY.at(EntryId.START, timeMillis).with(versions);
    }

    @Override
    public void close() {
        scan.close();
    }
}

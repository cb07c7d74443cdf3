package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * The meta row {@code applied}, which every write includes. It holds each component as a fixed64, so a checkpoint shows
 * which entry it ends at.
 *
 * @param checksum see {@link RunningChecksum}
 */
public record AppliedRow(EntryId lastEntry, long revision, long compactedRevision, long timeMillis, int checksum) {
    public static final byte[] KEY = Bytes.utf8("applied").unsafeArray();

    /** The row of an empty store, which, as in etcd, is at revision 1 and was never compacted. */
    public static final AppliedRow EMPTY = new AppliedRow(EntryId.START, 1, -1, 0, 0);

    /** Parses the row, which is null in an empty store. */
    public static AppliedRow decode(byte @Nullable [] row) {
        return row == null
                ? EMPTY
                : ByteReader.parseRow(
                        row,
                        in -> new AppliedRow(
                                new EntryId(in.readFixed64(), in.readFixed64()),
                                in.readFixed64(),
                                in.readFixed64(),
                                in.readFixed64(),
                                (int) in.readFixed64()));
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().writeFixed64(lastEntry.term()).writeFixed64(lastEntry.index());
        out.writeFixed64(revision).writeFixed64(compactedRevision);
        return out.writeFixed64(timeMillis).writeFixed64(checksum).toArray();
    }

    public StoredState state() {
        return new StoredState(lastEntry, revision, compactedRevision);
    }
}

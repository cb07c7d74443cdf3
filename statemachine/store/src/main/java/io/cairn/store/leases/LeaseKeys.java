package io.cairn.store.leases;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Lease;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Encodes the rows of the RocksDB column family for leases. Each line below gives the key and the value of one kind of
 * row. {@code granted} is the index of the Raft log entry that granted the lease.
 *
 * <pre>
 * L id:fixed64          ttl:varint granted:varint       one for each lease
 * K id:fixed64 key      empty                           one for each live key attached to the lease
 * </pre>
 */
public final class LeaseKeys {
    /** The value of a key's row. */
    public static final byte[] ATTACHED = {};

    private static final byte LEASE = 'L';
    private static final byte KEY = 'K';
    private static final int PREFIX_BYTES = 1 + Long.BYTES;

    /** The prefix of the rows of the leases themselves. */
    static final Bytes LEASES = Bytes.copyOf(LEASE);

    private LeaseKeys() {}

    public static Bytes lease(long id) {
        return Bytes.unsafeWrap(row(LEASE, id, Bytes.EMPTY));
    }

    public static Bytes key(long id, Bytes key) {
        return Bytes.unsafeWrap(row(KEY, id, key));
    }

    static long id(byte[] row) {
        if (row.length < PREFIX_BYTES) {
            throw new FaultException("the store has a lease row of " + row.length + " bytes");
        }
        return ByteBuffer.wrap(row).getLong(1);
    }

    static Bytes attached(byte[] row) {
        return Bytes.unsafeWrap(Arrays.copyOfRange(row, PREFIX_BYTES, row.length));
    }

    public static byte[] value(Lease lease) {
        return new ByteWriter()
                .writeVarint(lease.ttlSeconds())
                .writeVarint(lease.granted())
                .toArray();
    }

    static Lease decode(long id, byte[] value) {
        return ByteReader.parseRow(value, in -> new Lease(id, in.readVarint(), in.readVarint()));
    }

    private static byte[] row(byte kind, long id, Bytes key) {
        return ByteBuffer.allocate(PREFIX_BYTES + key.length())
                .put(kind)
                .putLong(id)
                .put(key.unsafeArray())
                .array();
    }
}

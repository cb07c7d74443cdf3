package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The records of one append, each prefixed with its length. They are packed into one array, so that many small records
 * take little heap.
 */
public final class Records implements Iterable<Bytes> {
    private final int count;
    private final Bytes packed;

    private Records(int count, Bytes packed) {
        this.count = count;
        this.packed = packed;
    }

    /** Copies the records. */
    public static Records of(List<Bytes> records) {
        ByteWriter out = new ByteWriter(records.stream()
                .mapToInt(record -> ByteWriter.sizeOf(record.length()))
                .sum());
        records.forEach(out::writeBytes);
        return new Records(records.size(), Bytes.unsafeWrap(out.toArray()));
    }

    /** Propagates the reader's exceptions if the bytes are malformed. */
    static Records unpack(Bytes packed) {
        int count = 0;
        for (ByteReader in = new ByteReader(packed.unsafeArray()); in.remaining() > 0; count++) {
            in.skip(in.readCount());
        }
        return new Records(count, packed);
    }

    public int count() {
        return count;
    }

    /** The size in bytes, including the lengths. */
    public int size() {
        return packed.length();
    }

    /** The records, each after its length. */
    public Bytes packed() {
        return packed;
    }

    @Override
    public Iterator<Bytes> iterator() {
        return Stream.generate(new ByteReader(packed.unsafeArray())::readBytes)
                .limit(count)
                .iterator();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Records records && packed.equals(records.packed);
    }

    @Override
    public int hashCode() {
        return packed.hashCode();
    }

    @Override
    public String toString() {
        return count + " records";
    }
}

package io.cairn.store.model;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Consecutive records, each prefixed with its length. The records keep this encoding from the peer that receives an
 * append to the row that stores them. They share the buffer that they were read from, so applying an append never
 * copies records individually. If any record has {@link Labels}, a second buffer has those of each record in the same
 * form.
 */
public final class Records implements Iterable<Bytes> {
    private static final ByteBuffer NO_LABELS = ByteBuffer.allocate(0);

    private final int count;
    private final int bytes;

    /** The encoded values. The position and limit of this buffer and of the next never change. */
    private final ByteBuffer packed;

    private final ByteBuffer labels;

    private Records(int count, int bytes, ByteBuffer packed, ByteBuffer labels) {
        this.count = count;
        this.bytes = bytes;
        this.packed = packed;
        this.labels = labels;
    }

    /** Copies the records. */
    public static Records of(List<Bytes> records) {
        return copyOf(records.stream()
                .map(record -> ByteBuffer.wrap(record.unsafeArray()))
                .toList());
    }

    /** Copies the remaining bytes of each buffer as one record. */
    public static Records copyOf(List<ByteBuffer> records) {
        int bytes = 0;
        for (ByteBuffer record : records) {
            bytes += record.remaining();
        }
        return new Records(records.size(), bytes, pack(records), NO_LABELS);
    }

    /** Copies the records with their headers and tags. */
    public static Records labelled(List<NewRecord> records) {
        return of(
                records.stream()
                        .map(record -> record.value().asReadOnlyBuffer())
                        .toList(),
                records.stream().map(Labels::of).toList());
    }

    private static Records of(List<ByteBuffer> values, List<Labels> labels) {
        return labels.stream().allMatch(Labels::isEmpty)
                ? copyOf(values)
                : unpack(pack(values), pack(labels.stream().map(Labels::encoded).toList()));
    }

    private static ByteBuffer pack(List<ByteBuffer> parts) {
        int size = 0;
        for (ByteBuffer part : parts) {
            size += ByteWriter.sizeOf(part.remaining());
        }
        ByteWriter out = new ByteWriter(size);
        parts.forEach(part -> out.writeVarint(part.remaining()).writeRaw(part));
        return ByteBuffer.wrap(out.toArray());
    }

    /**
     * Wraps the buffer's remaining bytes without copying them. Propagates the exceptions of {@link ByteReader} if the
     * bytes are malformed.
     */
    public static Records unpack(ByteBuffer packed) {
        return unpack(packed, NO_LABELS);
    }

    /** Like {@link #unpack(ByteBuffer)}, with the result of {@link #packedLabels}. */
    public static Records unpack(ByteBuffer packed, ByteBuffer labels) {
        Records records = first(packed.slice(), labels.slice(), Integer.MAX_VALUE, Integer.MAX_VALUE);
        if (records.labels.limit() != labels.remaining()) {
            throw new IllegalArgumentException("more labels than records");
        }
        return records;
    }

    /** Like {@link #unpack(ByteBuffer)}, for this many values that are followed by their labels, if they have any. */
    public static Records unpack(ByteBuffer both, int count) {
        Records values = first(both.slice(), NO_LABELS, count, Integer.MAX_VALUE);
        if (values.count != count) {
            throw new IllegalArgumentException(values.count + " records instead of " + count);
        }
        int rest = both.remaining() - values.size();
        return rest == 0 ? values : unpack(values.packed, both.slice(both.position() + values.size(), rest));
    }

    /** Returns as many of the first records as the limits allow, but at least one record if {@code countMax} is positive. */
    public Records first(int countMax, int bytesMax) {
        return countMax >= count && bytesMax >= bytes ? this : first(packed, labels, countMax, bytesMax);
    }

    private static Records first(ByteBuffer packed, ByteBuffer labels, int countMax, int bytesMax) {
        ByteReader values = new ByteReader(packed.duplicate());
        ByteReader labelled = labels.hasRemaining() ? new ByteReader(labels.duplicate()) : null;
        int count = 0;
        int bytes = 0;
        int size = 0;
        int labelsSize = 0;
        while (count < countMax && values.remaining() > 0) {
            int length = values.readCount();
            int weight = labelled == null ? 0 : new Labels(labelled.readSlice()).weight();
            if (count > 0 && length + weight > bytesMax - bytes) {
                break;
            }
            values.skip(length);
            count++;
            bytes += length + weight;
            size = packed.limit() - values.remaining();
            labelsSize = labelled == null ? 0 : labels.limit() - labelled.remaining();
        }
        return new Records(
                count, bytes, packed.slice(0, size), labelsSize == 0 ? NO_LABELS : labels.slice(0, labelsSize));
    }

    /** Returns the remaining records after the given result of {@link #first}. */
    public Records after(Records first) {
        return new Records(
                count - first.count,
                bytes - first.bytes,
                packed.slice(first.size(), size() - first.size()),
                hasLabels() ? labels.slice(first.labels.limit(), labels.limit() - first.labels.limit()) : NO_LABELS);
    }

    /** Returns a copy in which the records at some indexes have no value, no headers, and only the tags to keep. */
    public Records redacted(Set<Integer> indexes, Predicate<String> keepsTag) {
        List<ByteBuffer> values = new ArrayList<>(count);
        List<Labels> kept = new ArrayList<>(count);
        for (Reader in = reader(); in.next(); ) {
            boolean erases = indexes.contains(values.size());
            values.add(erases ? ByteBuffer.allocate(0) : in.value());
            kept.add(
                    erases
                            ? Labels.redacted(
                                    in.bytes(),
                                    in.labels().tags().stream().filter(keepsTag).toList())
                            : in.labels());
        }
        return of(values, kept);
    }

    /** Returns the indexes of the records whose labels match. */
    public Set<Integer> find(Predicate<Labels> matches) {
        Set<Integer> found = new HashSet<>();
        int index = 0;
        for (Reader in = reader(); in.next(); index++) {
            if (matches.test(in.labels())) {
                found.add(index);
            }
        }
        return found;
    }

    public int count() {
        return count;
    }

    /** Returns what the records count toward quota and retention: the lengths of the values and the weights of the labels. */
    public int bytes() {
        return bytes;
    }

    /** Returns the size of {@link #packed}. */
    public int size() {
        return packed.limit();
    }

    /** Returns the values, each prefixed with its length. */
    public ByteBuffer packed() {
        return packed.asReadOnlyBuffer();
    }

    /** Like {@link #packed}, but exposes the array, which must not be changed. */
    public ByteBuffer unsafePacked() {
        return packed.duplicate();
    }

    public boolean hasLabels() {
        return labels.hasRemaining();
    }

    /** Returns the labels, each prefixed with its length. The result is empty unless {@link #hasLabels}. */
    public ByteBuffer packedLabels() {
        return labels.asReadOnlyBuffer();
    }

    /** Returns the bytes that a repeated append must have. They exclude the trace context, which differs in each attempt. */
    public ByteBuffer identity() {
        List<Labels> lasting = new ArrayList<>();
        for (Reader in = reader(); hasLabels() && in.next(); ) {
            lasting.add(in.labels().withoutTrace());
        }
        return lasting.stream().allMatch(Labels::isEmpty)
                ? packed()
                : pack(List.of(
                        packed, pack(lasting.stream().map(Labels::encoded).toList())));
    }

    public Reader reader() {
        return new Reader();
    }

    /** Steps through the records without copying them. It begins before the first record. */
    public final class Reader {
        private final ByteReader values = new ByteReader(packed.duplicate());
        private final ByteReader labelled = new ByteReader(labels.duplicate());
        private ByteBuffer value = NO_LABELS;
        private Labels current = Labels.NONE;

        private Reader() {}

        /** Moves to the next record, and returns false if there is none. */
        public boolean next() {
            if (values.remaining() == 0) {
                return false;
            }
            value = values.readSlice();
            current = hasLabels() ? new Labels(labelled.readSlice()) : Labels.NONE;
            return true;
        }

        public ByteBuffer value() {
            return value;
        }

        public Labels labels() {
            return current;
        }

        /** Returns this record's part of {@link Records#bytes}. */
        public int bytes() {
            return value.remaining() + current.weight();
        }
    }

    /** Returns an iterator that copies each value when it reaches that record. */
    @Override
    public Iterator<Bytes> iterator() {
        ByteReader in = new ByteReader(packed.duplicate());
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return in.remaining() > 0;
            }

            @Override
            public Bytes next() {
                return in.readBytes();
            }
        };
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Records records && packed.equals(records.packed) && labels.equals(records.labels);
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

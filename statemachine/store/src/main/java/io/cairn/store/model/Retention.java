package io.cairn.store.model;

/**
 * How much of a log is kept. The oldest records are trimmed while any bound is exceeded; 0 means no bound.
 *
 * @param records the maximum number of records
 * @param bytes the maximum total length of the records
 * @param ageMillis the maximum time since a record was appended
 * @param waitsForCursors whether a record is kept beyond the bounds until all cursors on its log have consumed it
 */
public record Retention(long records, long bytes, long ageMillis, boolean waitsForCursors) {
    /** Keeps everything. */
    public static final Retention NONE = new Retention(0, 0, 0);

    /** @throws IllegalArgumentException if a bound is negative */
    public Retention {
        if (records < 0 || bytes < 0 || ageMillis < 0) {
            throw new IllegalArgumentException("a retention bound must not be negative");
        }
    }

    /** A retention that does not wait for cursors. */
    public Retention(long records, long bytes, long ageMillis) {
        this(records, bytes, ageMillis, false);
    }

    public boolean hasBound() {
        return records > 0 || bytes > 0 || ageMillis > 0;
    }

    public static Retention read(ByteReader in) {
        return new Retention(in.readVarint(), in.readVarint(), in.readVarint(), in.readByte() != 0);
    }

    public void write(ByteWriter out) {
        out.writeVarint(records).writeVarint(bytes).writeVarint(ageMillis).writeByte(waitsForCursors ? 1 : 0);
    }
}

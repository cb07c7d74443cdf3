package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * How far a full check of several {@linkplain StatePart parts} has come.
 *
 * @param firstIndex the index of the entry that began the first part; 0 during that part
 * @param checkedBytes the size of the parts before the newest one
 * @param from the position at which the newest part begins
 * @param next the position at which the newest part ends; empty if it is the last part, or nobody has reported
 * @param partBytes the size of the newest part, if {@code next} is known
 */
public record CheckProgress(long firstIndex, long checkedBytes, Bytes from, Bytes next, long partBytes) {
    public static final CheckProgress NONE = new CheckProgress(0, 0, Bytes.EMPTY, Bytes.EMPTY, 0);

    public static CheckProgress read(ByteReader in) {
        return new CheckProgress(in.readVarint(), in.readVarint(), in.readBytes(), in.readBytes(), in.readVarint());
    }

    public void write(ByteWriter out) {
        out.writeVarint(firstIndex).writeVarint(checkedBytes);
        out.writeBytes(from).writeBytes(next).writeVarint(partBytes);
    }

    public boolean hasNext() {
        return next.length() > 0;
    }

    CheckProgress until(Bytes end, long bytes) {
        return new CheckProgress(firstIndex, checkedBytes, from, end, bytes);
    }

    CheckProgress repeated() {
        return until(Bytes.EMPTY, 0);
    }

    /** @param index the index of the entry that began the completed part */
    CheckProgress advanced(long index) {
        return new CheckProgress(firstIndex == 0 ? index : firstIndex, checkedBytes + partBytes, next, Bytes.EMPTY, 0);
    }
}

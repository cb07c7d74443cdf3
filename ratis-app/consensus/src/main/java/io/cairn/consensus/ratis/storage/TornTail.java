package io.cairn.consensus.ratis.storage;

import org.jspecify.annotations.Nullable;

/**
 * Distinguishes a torn write (never fsynced, so never acknowledged) from corruption of durable entries. Segments start
 * out as zeros, and a torn write is only partly present. So an entry is torn if its start is valid and either its end
 * including the checksum, or the part of the checksum in the next sector, is still zero. It is also torn if its first
 * sector, which is written atomically, is zero. Anything else is corruption of once-valid data.
 */
final class TornTail {
    /** The smallest unit that a disk writes. */
    private static final int SECTOR_BYTES = 512;

    /** Every entry is longer than this, so shorter data is a partial entry. */
    private static final int SHORTEST_ENTRY = 24;

    private final byte[] file;
    private final long term;
    private final long index;

    /**
     * @param term the term of the entry before the bad one
     * @param index the index of the bad one
     */
    TornTail(byte[] file, long term, long index) {
        this.file = file;
        this.term = term;
        this.index = index;
    }

    /** @param begin offset of the first invalid entry in the log's last, open segment */
    boolean at(int begin) {
        int dataEnd = dataEnd();
        if (precedesIntactEntry(begin, dataEnd)) {
            return false;
        }
        if (file[begin] == 0) {
            int sectorEnd = (begin / SECTOR_BYTES + 1) * SECTOR_BYTES;
            return isZero(file, begin, Math.min(sectorEnd, file.length));
        }
        return dataEnd - begin < SHORTEST_ENTRY || endsEarly(SegmentEntry.at(file, begin), dataEnd);
    }

    private boolean endsEarly(@Nullable SegmentEntry frame, int dataEnd) {
        return frame != null
                && frame.complete()
                && frame.index() == index
                && frame.term() >= term
                && (dataEnd <= frame.entryEnd() || endsWithinSum(frame));
    }

    /**
     * Whether the checksum spans a sector boundary and the second sector was not written. If a single flipped bit would
     * look the same, it is treated as corruption instead.
     */
    private boolean endsWithinSum(SegmentEntry frame) {
        int sectorEnd = (frame.end() - 1) / SECTOR_BYTES * SECTOR_BYTES;
        if (sectorEnd <= frame.entryEnd() || !isZero(file, Math.min(sectorEnd, file.length), file.length)) {
            return false;
        }
        int missing = frame.end() - sectorEnd;
        int sum = frame.sum(file);
        int written = Math.min(file.length, sectorEnd) - frame.entryEnd();
        for (int i = 0; i < written; i++) {
            if (file[frame.entryEnd() + i] != (byte) (sum >>> Byte.SIZE * (SegmentEntry.CHECKSUM_BYTES - 1 - i))) {
                return false;
            }
        }
        return written + missing == SegmentEntry.CHECKSUM_BYTES && Integer.bitCount(sum << Byte.SIZE * written) > 1;
    }

    /** Whether a valid entry follows, in which case everything before it may have been fsynced. */
    private boolean precedesIntactEntry(int begin, int dataEnd) {
        for (int at = begin + 1; at < dataEnd; at++) {
            SegmentEntry frame = file[at] == 0 ? null : SegmentEntry.at(file, at);
            if (frame != null && frame.complete() && frame.index() > index && frame.isIntact(file)) {
                return true;
            }
        }
        return false;
    }

    private int dataEnd() {
        int end = file.length;
        while (end > 0 && file[end - 1] == 0) {
            end--;
        }
        return end;
    }

    static boolean isZero(byte[] file, int from, int to) {
        for (int at = from; at < to; at++) {
            if (file[at] != 0) {
                return false;
            }
        }
        return true;
    }
}

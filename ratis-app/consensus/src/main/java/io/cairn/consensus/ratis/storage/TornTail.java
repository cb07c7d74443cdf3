package io.cairn.consensus.ratis.storage;

import java.util.Arrays;

/**
 * Decides whether an invalid entry in the open segment looks like part of a torn write.
 *
 * <p>A segment starts out as zeros, and a disk may store any subset of the sectors of a write that was not synced. The
 * first invalid entry of a torn write therefore reaches into a sector that is still blank, whatever follows it. A write
 * can also stop partway through the entry, so that the rest of the file contains only zeros. Any other invalid entry is
 * corrupt.
 *
 * <p>A sector that was lost after its fsync looks the same. Only {@link SyncedIndexFile} distinguishes the two cases.
 */
final class TornTail {
    /** The smallest unit that a disk writes. */
    private static final int SECTOR_BYTES = 512;

    /**
     * A lower bound for the size of an entry, in bytes. The length, term and index of an entry fit into this many
     * bytes.
     */
    private static final int SHORTEST_ENTRY = 24;

    private final byte[] file;
    private final long term;
    private final long index;

    /**
     * @param term the term of the entry before the invalid one
     * @param index the index of the invalid one
     */
    TornTail(byte[] file, long term, long index) {
        this.file = file;
        this.term = term;
        this.index = index;
    }

    /**
     * Returns whether the invalid entry looks like part of a torn write.
     *
     * @param begin offset of the first invalid entry in the log's last, open segment
     */
    boolean at(int begin) {
        int dataEnd = dataEnd(file);
        int blank = firstBlankSector(begin);
        if (Math.min(blank, dataEnd) - begin < SHORTEST_ENTRY) {
            return true;
        }
        SegmentEntry frame = SegmentEntry.at(file, begin);
        if (frame == null || !frame.complete() || frame.index() != index || frame.term() < term) {
            return false;
        }
        if (dataEnd <= frame.entryEnd()) {
            return true;
        }
        if (blank >= frame.entryEnd()) {
            return blank < frame.end() && frame.hasChecksumUpTo(file, blank);
        }
        return !isExplainedByFlippedBit(frame, begin);
    }

    /**
     * Returns whether one flipped bit accounts for the wrong checksum. A value may itself contain blank sectors, so bit
     * rot elsewhere in its entry would otherwise look like a torn write.
     */
    private boolean isExplainedByFlippedBit(SegmentEntry frame, int begin) {
        if (frame.end() > file.length) {
            return false;
        }
        int flipped = frame.flippedByte(file);
        return flipped >= 0 && !isBlank(Math.max(begin, flipped - flipped % SECTOR_BYTES));
    }

    /**
     * Returns the first offset at or after {@code begin} from which a sector contains only zeros. Everything beyond the
     * end of the file is blank.
     */
    private int firstBlankSector(int begin) {
        int at = begin;
        while (!isBlank(at)) {
            at = sectorEnd(at);
        }
        return Math.min(at, file.length);
    }

    private boolean isBlank(int from) {
        return isZero(file, from, Math.min(sectorEnd(from), file.length));
    }

    private static int sectorEnd(int offset) {
        return (offset / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    /** Returns the length of a segment without the zeros at its end. */
    static int dataEnd(byte[] file) {
        int end = file.length;
        while (end > 0 && file[end - 1] == 0) {
            end--;
        }
        return end;
    }

    static boolean isZero(byte[] file, int from, int to) {
        // The range is all zeros if its first byte is zero and each byte equals the next. Unlike a loop, Arrays.equals
        // is fast even before the JVM has compiled this code.
        return from >= to || (file[from] == 0 && Arrays.equals(file, from, to - 1, file, from + 1, to));
    }
}

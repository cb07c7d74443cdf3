package io.cairn.store.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The sequence numbers of the writes that have a record which a cursor passed as a dead letter. The list has a bounded
 * size, and errs only by including too much.
 *
 * @param ranges in ascending order, without overlaps
 */
public record DeadLetterRanges(List<Range> ranges) {
    public static final DeadLetterRanges NONE = new DeadLetterRanges(List.of());

    /** The list is stored with each commit of its cursor, so it must stay small. */
    private static final int RANGES_MAX = 16;

    /**
     * The sequence numbers from {@code first} to {@code last}, both included. The first is always that of a dead letter.
     *
     * @param isExact false if the range may include writes without a dead letter
     */
    public record Range(long first, long last, boolean isExact) {}

    public DeadLetterRanges {
        ranges = List.copyOf(ranges);
    }

    /** Adds a range. If the list is full, its two oldest ranges become one. */
    public DeadLetterRanges plus(Range added) {
        List<Range> all = new ArrayList<>(ranges);
        all.add(added);
        all.sort(Comparator.comparingLong(Range::first));
        for (int index = all.size() - 2; index >= 0; index--) {
            while (index + 1 < all.size()
                    && all.get(index + 1).first() <= all.get(index).last()) {
                merge(all, index);
            }
        }
        if (all.size() > RANGES_MAX) {
            merge(all, 0);
        }
        return new DeadLetterRanges(all);
    }

    private static void merge(List<Range> all, int index) {
        Range next = all.remove(index + 1);
        Range own = all.get(index);
        boolean isExact = own.isExact() && next.isExact() && next.first() <= own.last();
        all.set(index, new Range(own.first(), Math.max(own.last(), next.last()), isExact));
    }

    /** Returns the ranges that remain if the records after this sequence number are processed again. */
    public DeadLetterRanges upTo(long sequence) {
        return new DeadLetterRanges(ranges.stream()
                .filter(range -> range.first() <= sequence)
                .map(range -> new Range(range.first(), Math.min(range.last(), sequence), range.isExact()))
                .toList());
    }

    /** Returns whether {@link #write} stores which ranges are exact. None is before cluster version 10. */
    public boolean hasExact() {
        return ranges.stream().anyMatch(Range::isExact);
    }

    public static DeadLetterRanges read(ByteReader in, boolean hasExact) {
        return new DeadLetterRanges(
                in.readList(() -> new Range(in.readVarint(), in.readVarint(), hasExact && in.readByte() != 0)));
    }

    public void write(ByteWriter out) {
        boolean hasExact = hasExact();
        out.writeVarint(ranges.size());
        for (Range range : ranges) {
            out.writeVarint(range.first()).writeVarint(range.last());
            if (hasExact) {
                out.writeFlag(range.isExact());
            }
        }
    }
}

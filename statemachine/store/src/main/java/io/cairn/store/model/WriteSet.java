package io.cairn.store.model;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The keys of the key-value store and the logs that the state machine has written. As in permissions, a log counts as
 * the key with the same name. The set may cover more keys than were added, because it merges neighboring ranges to stay
 * small. For example, it may replace the keys {@code seat/1A} and {@code seat/2B} with the prefix {@code seat/}.
 * Immutable.
 *
 * @param ranges sorted and disjoint
 */
public record WriteSet(List<KeyRange> ranges) {
    public static final WriteSet NONE = new WriteSet(List.of());
    public static final WriteSet ALL = new WriteSet(List.of(KeyRange.all()));

    /**
     * The maximum number of ranges. It is enough for the prefixes of an application, and small enough to search the
     * ranges on each write.
     */
    static final int RANGES_MAX = 32;

    /**
     * The maximum length of a key in the set. A longer key is represented by its prefix of this length, which bounds
     * the size of the set.
     */
    private static final int KEY_BYTES_MAX = 256;

    public WriteSet {
        ranges = List.copyOf(ranges);
    }

    /** Returns a set that also covers the key, or this set if it already does. */
    public WriteSet with(Bytes key) {
        return with(key.length() > KEY_BYTES_MAX ? prefix(key, KEY_BYTES_MAX) : KeyRange.single(key));
    }

    /** Returns a set that also covers the other set, or this set if it already does. */
    public WriteSet with(WriteSet other) {
        WriteSet union = this;
        for (KeyRange range : other.ranges) {
            union = union.with(range);
        }
        return union;
    }

    /**
     * Returns a set that also covers the range. Each range is a single key or a prefix, so if two ranges overlap, one
     * of them covers the other.
     */
    private WriteSet with(KeyRange added) {
        if (ranges.stream().anyMatch(range -> covers(range, added))) {
            return this;
        }
        List<KeyRange> all = new ArrayList<>(ranges);
        all.removeIf(range -> covers(added, range));
        all.add(added);
        all.sort(Comparator.comparing(KeyRange::start));
        WriteSet union = new WriteSet(all);
        return all.size() > RANGES_MAX ? union.with(union.longestSharedPrefix()) : union;
    }

    private KeyRange longestSharedPrefix() {
        int longest = -1;
        Bytes key = Bytes.EMPTY;
        for (int i = 1; i < ranges.size(); i++) {
            Bytes start = ranges.get(i).start();
            int shared = Arrays.mismatch(ranges.get(i - 1).start().unsafeArray(), start.unsafeArray());
            if (shared > longest) {
                longest = shared;
                key = start;
            }
        }
        return prefix(key, longest);
    }

    private static KeyRange prefix(Bytes key, int length) {
        return KeyRange.prefix(Bytes.unsafeWrap(Arrays.copyOf(key.unsafeArray(), length)));
    }

    private static boolean covers(KeyRange outer, KeyRange inner) {
        return outer.contains(inner.start())
                && (outer.end() == null || inner.end() != null && inner.end().compareTo(outer.end()) <= 0);
    }

    /** Returns whether any key of the range is in this set. */
    public boolean overlaps(KeyRange other) {
        return ranges.stream().anyMatch(range -> range.contains(other.start()) || other.contains(range.start()));
    }

    /** Writes the count, and then each range as etcd's {@code key} and {@code range_end}. */
    public ByteWriter write(ByteWriter out) {
        out.writeVarint(ranges.size());
        ranges.forEach(range ->
                out.writeBytes(range.start()).writeBytes(Objects.requireNonNullElse(range.end(), Bytes.EMPTY.next())));
        return out;
    }

    public static WriteSet read(ByteReader in) {
        return new WriteSet(in.readList(() -> KeyRange.of(in.readBytes(), in.readBytes())));
    }

    /**
     * Describes each range for an operator. A single key is shown unchanged, and a prefix is followed by an asterisk.
     */
    public List<String> describe() {
        return ranges.stream()
                .map(range -> range.start() + (range.isSingle() ? "" : "*"))
                .toList();
    }
}

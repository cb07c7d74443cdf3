package io.cairn.chaos.check;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Tracks the highest value that was known at each point in time. */
final class RisingBound {
    private final NavigableMap<Long, Long> byTime = new TreeMap<>();

    void raise(long time, long value) {
        if (value > before(time + 1)) {
            byTime.put(time, value);
            for (Map.Entry<Long, Long> later;
                    (later = byTime.higherEntry(time)) != null && later.getValue() <= value; ) {
                byTime.remove(later.getKey());
            }
        }
    }

    /** Returns the highest value that was known before the given time, or 0 if there is none. */
    long before(long time) {
        Map.Entry<Long, Long> known = byTime.lowerEntry(time);
        return known == null ? 0 : known.getValue();
    }
}

package io.cairn.etcd.corruption;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The hashes of one state.
 *
 * @param at names the state, for an operator
 * @param hashes by member id, of the members that responded and had compacted equally far
 * @param members the size of the cluster
 */
record HashComparison(String at, Map<Long, ?> hashes, int members) {
    /** etcd's member id for an alarm about the whole cluster. */
    static final long UNKNOWN_MEMBER = 0;

    /** The members that differ from a majority; {@link #UNKNOWN_MEMBER} if hashes differ and none has a majority. */
    List<Long> corrupt() {
        if (hashes.values().stream().distinct().count() <= 1) {
            return List.of();
        }
        List<Long> outvoted = hashes.keySet().stream()
                .filter(member -> Collections.frequency(hashes.values(), hashes.get(member)) <= members / 2)
                .sorted()
                .toList();
        return outvoted.size() == hashes.size() ? List.of(UNKNOWN_MEMBER) : outvoted;
    }
}

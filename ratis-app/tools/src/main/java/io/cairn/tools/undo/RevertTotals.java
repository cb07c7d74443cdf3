package io.cairn.tools.undo;

import java.util.Map;

/**
 * The outcome of a revert.
 *
 * @param keys the number of keys with each result that occurred
 * @param transactions the number of transactions; with more than one, clients can see a partly done revert
 */
public record RevertTotals(Map<RevertResult, Long> keys, long transactions) {
    public long count(RevertResult result) {
        return keys.getOrDefault(result, 0L);
    }

    /** Returns whether any key without a lease was not reverted. */
    public boolean keptAny() {
        return count(RevertResult.CHANGED_TWICE) + count(RevertResult.CHANGED_MEANWHILE) + count(RevertResult.TOO_LARGE)
                > 0;
    }
}

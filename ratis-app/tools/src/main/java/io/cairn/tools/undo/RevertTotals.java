package io.cairn.tools.undo;

import java.util.Map;

/**
 * The outcome of a revert.
 *
 * @param keys the number of keys with each result that occurred
 * @param transactions clients can see a revert half done if there is more than one
 */
public record RevertTotals(Map<RevertResult, Long> keys, long transactions) {
    public long count(RevertResult result) {
        return keys.getOrDefault(result, 0L);
    }

    /** Whether a key without a lease is not as it was. */
    public boolean keptAny() {
        return count(RevertResult.CHANGED_TWICE) + count(RevertResult.CHANGED_MEANWHILE) + count(RevertResult.TOO_LARGE)
                > 0;
    }
}

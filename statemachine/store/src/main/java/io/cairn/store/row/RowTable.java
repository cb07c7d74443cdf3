package io.cairn.store.row;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The rows of a family that has no history, either in a published state or as the current command sees them. */
public interface RowTable {
    byte @Nullable [] row(Bytes key);

    /**
     * Visits the rows of a range in key order until the visitor returns false. The visitor may change rows; the scan
     * returns them as they were when it began.
     */
    void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor);

    /** Like {@link #scan}, in descending order. Only the tables that hold a state machine's keys support it. */
    default void scanBackward(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
        throw new UnsupportedOperationException("this table cannot be scanned backward");
    }

    /** Visits all rows with the prefix. */
    default void rows(Bytes prefix, BiConsumer<Bytes, byte[]> visitor) {
        scan(KeyRange.prefix(prefix), (key, row) -> {
            visitor.accept(key, row);
            return true;
        });
    }

    /** Returns the first rows of a range, up to {@code limit} rows. The limit must be at least 1. */
    default List<Map.Entry<Bytes, byte[]>> first(KeyRange range, int limit) {
        List<Map.Entry<Bytes, byte[]>> rows = new ArrayList<>();
        scan(range, (key, row) -> rows.add(Map.entry(key, row)) && rows.size() < limit);
        return rows;
    }

    /**
     * Looks up rows together, which is faster than one at a time. A row that is null in the result may still
     * exist, because the table stops at a size limit and skips rows that it cannot read.
     */
    default List<byte @Nullable []> prefetch(List<Bytes> keys) {
        return Collections.nCopies(keys.size(), null);
    }
}

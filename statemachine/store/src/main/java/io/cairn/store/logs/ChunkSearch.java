package io.cairn.store.logs;

import io.cairn.store.row.RowTable;
import java.util.function.ToLongFunction;

/**
 * Finds the first record of a log that satisfies a condition, by exponential search from the oldest or the newest
 * record. The number of chunks read is logarithmic in the distance from that starting point.
 */
enum ChunkSearch {
    FROM_OLDEST,
    FROM_NEWEST;

    /**
     * Returns the first position that satisfies the condition, or the log's next position if there is none.
     *
     * @param firstIn a function that returns the first such position in a chunk, or the position after the chunk if
     *     there is none
     */
    long find(RowTable table, LogHead log, ToLongFunction<Chunk> firstIn) {
        long low = log.first();
        long high = log.next();
        for (long step = 0; low < high; step = Math.min(2 * step + 1, high - low)) {
            long middle = (low + high) >>> 1;
            Chunk chunk = Chunk.at(
                    table, log, this == FROM_OLDEST ? Math.min(low + step, middle) : Math.max(high - 1 - step, middle));
            long found = firstIn.applyAsLong(chunk);
            if (found == chunk.next()) {
                low = found;
            } else if (found == chunk.first()) {
                high = found;
            } else {
                return found;
            }
        }
        return low;
    }
}

package io.cairn.store.logs;

import io.cairn.store.row.RowTable;
import java.util.function.ToLongFunction;

/**
 * Finds where a condition begins to hold for the records of a log, by exponential search. The number of chunks that it
 * reads is logarithmic in the distance from the end at which it begins.
 */
enum ChunkSearch {
    FROM_OLDEST,
    FROM_NEWEST;

    /**
     * Returns the first position at which the condition holds, or else the log's next position.
     *
     * @param firstIn returns that position within one chunk, or else the position after the chunk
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

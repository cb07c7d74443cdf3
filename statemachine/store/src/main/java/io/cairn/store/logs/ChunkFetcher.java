package io.cairn.store.logs;

import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the chunks of index rows, and passes them on in order. While the chunks are small, it fetches more and more of
 * them together, so a reader that stops early has fetched at most twice what it needed.
 */
final class ChunkFetcher {
    private static final int GROUP_MAX = 256;
    private static final int SMALL_BYTES_MAX = 4096;

    private final RowTable table;
    private final ToLongBiFunction<ChunkIndex, Chunk> visitor;
    private final List<ChunkIndex> waiting = new ArrayList<>();
    private int group = 1;
    private @Nullable Boolean sweeping;

    /** @param visitor returns the last sequence number that it has taken from the chunk */
    ChunkFetcher(RowTable table, ToLongBiFunction<ChunkIndex, Chunk> visitor) {
        this.table = table;
        this.visitor = visitor;
    }

    /** Returns the last sequence number that the visitor took, if it has stopped. */
    OptionalLong add(ChunkIndex row) {
        if (isAtHand(row)) {
            long reached = visitor.applyAsLong(row, Chunk.decode(row.chunk().unsafeArray()));
            return reached == row.lastSequence() ? OptionalLong.empty() : OptionalLong.of(reached);
        }
        waiting.add(row);
        return waiting.size() < group ? OptionalLong.empty() : flush();
    }

    /** Returns whether the chunk in this row may be passed on at once. */
    boolean isAtHand(ChunkIndex row) {
        return waiting.isEmpty() && row.hasChunk() && !isSweeping();
    }

    /** Returns whether index rows may have outlived their records, so that only the row of the log shows that a chunk exists. */
    private boolean isSweeping() {
        if (sweeping == null) {
            sweeping = Timers.nextDue(table, UserDataRows.LOG_SWEEP) != Timers.NEVER;
        }
        return sweeping;
    }

    /** Passes on the chunks that wait, and returns what {@link #add} does. */
    OptionalLong flush() {
        List<ChunkIndex> rows = List.copyOf(waiting);
        waiting.clear();
        List<byte @Nullable []> fetched =
                table.prefetch(rows.stream().map(ChunkIndex::chunkKey).toList());
        long bytes = 0;
        for (int i = 0; i < rows.size(); i++) {
            ChunkIndex row = rows.get(i);
            byte[] chunk = fetched.get(i) == null ? load(row) : fetched.get(i);
            long reached = chunk == null
                    ? row.lastSequence()
                    : visitor.applyAsLong(
                            row, Chunk.decode(row.hasChunk() ? row.chunk().unsafeArray() : chunk));
            if (reached != row.lastSequence()) {
                return OptionalLong.of(reached);
            }
            bytes += chunk == null ? 0 : chunk.length;
        }
        group = bytes <= (long) SMALL_BYTES_MAX * rows.size() ? Math.min(GROUP_MAX, 2 * group) : 1;
        return OptionalLong.empty();
    }

    /** Returns null if the chunk was removed, and its index row has not been swept yet. */
    private byte @Nullable [] load(ChunkIndex index) {
        byte[] row = isSweeping() && index.isRemoved(table) ? null : table.row(index.chunkKey());
        if (row == null && !index.isRemoved(table)) {
            throw Chunk.missing(index.name(), index.lastPosition());
        }
        return row;
    }
}

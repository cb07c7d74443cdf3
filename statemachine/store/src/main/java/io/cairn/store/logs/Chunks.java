package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.Records;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Map;

/** Adds and removes the chunks of logs, together with their rows in the {@link ChunkIndex} and the {@link TagIndex}. */
final class Chunks {
    /**
     * The minimum size of a trim that is written as one range tombstone. Many range tombstones would slow down reads,
     * so smaller trims delete their few rows individually.
     */
    private static final InternalLimit DISCARD_BYTES_MIN = new InternalLimit("discard bytes", 1 << 20, 1);

    /**
     * The overhead that is added to each record's length when a trim's size is compared with
     * {@link #DISCARD_BYTES_MIN}. Even a short record may have its own row to delete.
     */
    private static final long RECORD_OVERHEAD = 1024;

    private final LogRows rows;
    private final TableOverlay table;
    private final Timers sweeps;
    private long shrinkage;

    Chunks(LogRows rows) {
        this.rows = rows;
        this.table = rows.table();
        this.sweeps = new Timers(table, UserDataRows.LOG_SWEEP, rows.budget());
    }

    /** Appends the records and returns the log's new head, which the caller must save. */
    LogHead append(LogHead before, Records records, WriteBounds bounds, long timeMillis) {
        long sequence = Sequences.take(table, records.count());
        LogHead log = before.createdAt(sequence);
        Records rest = records;
        while (rest.count() > 0) {
            Records part = rest.first(Chunk.RECORDS_MAX.get(), Chunk.BYTES_MAX.get());
            Chunk chunk = new Chunk(log.next(), sequence, log.lastSequence(), log.nextOffset(), timeMillis, part);
            put(log, chunk, log.next() == before.next() ? bounds : bounds.next(), Map.of());
            log = log.after(chunk);
            shrinkage--;
            sequence += part.count();
            rest = rest.after(part);
        }
        return log;
    }

    /** Returns how many more chunks this entry has swept than appended. */
    long shrinkage() {
        return shrinkage;
    }

    /** Stores a chunk in place of one with the same last record. */
    void replace(LogHead log, Chunk former, Chunk chunk) {
        ChunkIndex index = ChunkIndex.load(table, former.lastSequence());
        put(log, chunk, index == null ? WriteBounds.UNKNOWN : index.bounds(), TagIndex.counts(former.records()));
    }

    /** @param formerTags the tags of the chunk that this one replaces */
    private void put(LogHead log, Chunk chunk, WriteBounds bounds, Map<Long, Integer> formerTags) {
        Map<Long, Integer> tags = TagIndex.counts(chunk.records());
        ChunkIndex index =
                ChunkIndex.of(table, log, chunk, bounds, tags.isEmpty() ? List.of() : List.copyOf(tags.keySet()));
        if (!tags.isEmpty() || !formerTags.isEmpty()) {
            TagIndex.update(rows, index, formerTags, tags);
        }
        rows.put(index.chunkKey(), index.hasChunk() ? Chunk.reference(chunk.lastSequence()) : chunk.encode());
        rows.put(index.key(), index.encode());
    }

    /**
     * The boundary between the removed and the remaining records of a log.
     *
     * @param offset the offset of the first remaining record
     * @param through the sequence number of the last removed record
     * @param timeMillis the time of the last removed record
     */
    record Cut(long offset, long through, long timeMillis) {}

    /**
     * Removes the records before a position.
     *
     * @param before a position after the log's first position, and at most its next position
     */
    Cut remove(LogHead log, long before) {
        if (before == log.next()) {
            long timeMillis = timeOf(log.lastSequence());
            drop(log, before, log.nextOffset(), log.lastSequence());
            return new Cut(log.nextOffset(), log.lastSequence(), timeMillis);
        }
        Chunk chunk = Chunk.at(table, log, before);
        long timeMillis = before > chunk.first() ? chunk.timeMillis() : timeOf(chunk.previous());
        if (chunk.first() > log.first()) {
            drop(log, chunk.first(), chunk.offset(), chunk.previous());
        }
        Chunk kept = chunk.from(before);
        if (before > chunk.first()) {
            // The chunk is rewritten, because its trimmed records would otherwise stay in the tables and in backups for
            // as long as the rest of the chunk.
            replace(log, chunk, kept);
        }
        return new Cut(kept.offset(), kept.previous(), timeMillis);
    }

    /** Returns the time of the chunk that ends with this sequence number. */
    private long timeOf(long lastSequence) {
        ChunkIndex row = ChunkIndex.load(table, lastSequence);
        return row == null ? 0 : row.timeMillis();
    }

    /** Deletes the whole chunks before a position. */
    private void drop(LogHead log, long before, long offset, long lastSequence) {
        if (offset - log.firstOffset() + RECORD_OVERHEAD * (before - log.first()) >= DISCARD_BYTES_MIN.get()) {
            Chunk.ranges(log, log.first(), before).forEach(table::discard);
        } else {
            // The keys come from the index, so that a corrupt chunk can be deleted.
            for (ChunkIndex row = ChunkIndex.load(table, lastSequence);
                    row != null && row.lastPosition() >= log.first();
                    row = ChunkIndex.load(table, row.previous())) {
                rows.delete(row.chunkKey());
            }
        }
        sweep(lastSequence);
    }

    /** Runs a timer that continues the deletion of index rows. */
    void sweep(Bytes timer) {
        sweep(LogRows.suffix(timer));
    }

    /**
     * Deletes an index row and the earlier index rows of the same log. Schedules a timer if there are too many for one
     * step.
     */
    private void sweep(long lastSequence) {
        ChunkIndex row = ChunkIndex.load(table, lastSequence);
        for (int left = InternalLimit.STEP_ROWS.get(); row != null && left > 0; left--) {
            rows.delete(row.key());
            shrinkage++;
            TagIndex.delete(rows, row);
            left -= row.tags().size();
            row = ChunkIndex.load(table, row.previous());
        }
        if (row != null) {
            sweeps.schedule(UserDataRows.sortable(row.lastSequence()), 0);
        }
    }
}

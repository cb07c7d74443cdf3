package io.cairn.store.logs;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.logs.LogReader.Backlog;
import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads one log. The cost does not depend on other logs. */
final class SingleLogReader extends LogReader {
    private static final InternalLimit FEW_RECORDS = new InternalLimit("few records", 16, 0);

    private final LogHead log;

    /** The next position to offer during a call of {@link #visit}. */
    private long position;

    private long stoppedAfter;

    SingleLogReader(RowTable table, LogHead log) {
        super(table);
        this.log = log;
    }

    @Override
    long beforePosition(long wanted) {
        if (wanted < log.first()) {
            throw new GapException(new LogGap(LogGap.Kind.TRIMMED, log.name(), log.first()));
        }
        if (wanted > log.next()) {
            throw new GapException(new LogGap(LogGap.Kind.WRONG_POSITION, log.name(), log.next()));
        }
        return wanted == log.next() ? end() : Chunk.at(table, log, wanted).sequenceOf(wanted) - 1;
    }

    @Override
    long beforeLast(long records, long through, Runnable examined) {
        return beforePosition(Math.max(log.first(), positionAfter(through) - records));
    }

    @Override
    long checkRemovals(Bookmark reader) {
        Removals.check(table, log, reader);
        return end();
    }

    @Override
    void checkRemovalsSince(long millis, long after, Runnable examined) {
        if (Removals.lastTrimmedMillis(table, log) >= millis) {
            throw new GapException(new LogGap(LogGap.Kind.TRIMMED, log.name(), log.first()));
        }
        if (!log.exists() || log.id() > after) {
            Removals.checkSince(table, UserDataRows.LOG_DELETION, LogSelector.log(log.name()), millis, after, examined);
        }
    }

    @Override
    public Backlog backlog(long after, long last, int rowsMax) {
        long first = positionAfter(after);
        long records = positionAfter(Math.max(after, last)) - first;
        return new Backlog(
                records, records == 0 ? 0 : Chunk.at(table, log, first).timeMillis(), last);
    }

    /**
     * Returns the sequence number just before the log's first record after {@code after}, or the end if there is no
     * such record.
     */
    @Override
    long skip(long after) {
        return beforePosition(positionAfter(after));
    }

    /** Returns the sequence number of the log's last record that is not after the given one, or 0 if there is none. */
    long lastUpTo(long sequence) {
        if (log.lastSequence() <= sequence) {
            return log.isEmpty() ? 0 : log.lastSequence();
        }
        long next = positionAfter(sequence);
        return next == log.first() ? 0 : Chunk.at(table, log, next - 1).sequenceOf(next - 1);
    }

    /**
     * Returns the position of the log's first record after a sequence number. The index is enough if the next
     * record in commit order belongs to this log, or if the number ends one of its chunks, as when a paginated read continues. Otherwise the chunks are
     * searched.
     */
    private long positionAfter(long sequence) {
        if (sequence >= log.lastSequence()) {
            return log.next();
        }
        if (sequence < log.id()) {
            return log.first();
        }
        return ChunkIndex.first(table, sequence)
                .filter(row -> row.log() == log.id())
                .or(() -> Optional.ofNullable(ChunkIndex.load(table, sequence)).filter(row -> row.log() == log.id()))
                .map(row -> Math.max(log.first(), row.lastPosition() + 1 - row.countAfter(sequence)))
                .orElseGet(() -> ChunkSearch.FROM_NEWEST.find(table, log, chunk -> chunk.positionAfter(sequence)));
    }

    @Override
    long visit(long after, Predicate<LogRecord> visitor) {
        stoppedAfter = end();
        List<ChunkIndex> few = fewChunksAfter(after);
        if (!few.isEmpty()) {
            position = Math.max(
                    log.first(),
                    few.getFirst().lastPosition() + 1 - few.getFirst().countAfter(after));
            for (int i = 0; i < few.size() && visit(few.get(i).read(table), visitor); ) {
                i++;
            }
            return stoppedAfter;
        }
        Chunk last = onlyChunkAfter(after);
        if (last != null) {
            position = last.positionAfter(after);
            visit(last, visitor);
        } else {
            position = positionAfter(after);
            for (KeyRange range : Chunk.ranges(log, position, log.next())) {
                if (stoppedAfter == end()) {
                    table.scan(range, (key, row) -> visit(Chunk.read(table, row), visitor));
                }
            }
        }
        if (stoppedAfter == end() && position < log.next()) {
            throw Chunk.missing(log.name(), position);
        }
        return stoppedAfter;
    }

    /** Returns the index rows after a sequence number if the log is short. Following them back from its head costs less than a scan. */
    private List<ChunkIndex> fewChunksAfter(long after) {
        if (log.next() - 1 > FEW_RECORDS.get() || log.isEmpty()) {
            return List.of();
        }
        List<ChunkIndex> rows = new ArrayList<>();
        long sequence = log.lastSequence();
        for (long next = log.next(); sequence > after && next > log.first(); ) {
            ChunkIndex row = ChunkIndex.load(table, sequence);
            if (row == null) {
                throw Chunk.missing(log.name(), next - 1);
            }
            rows.add(row);
            sequence = row.previous();
            next -= row.count();
        }
        return rows.reversed();
    }

    /**
     * Returns the log's last chunk if it contains all of the log's records after the sequence number. Returns null if
     * there are no such records, or if they span several chunks. This saves two scans for a reader that is caught up.
     */
    private @Nullable Chunk onlyChunkAfter(long after) {
        long behind = log.lastSequence() - after;
        if (behind <= 0 || behind > Chunk.RECORDS_MAX.get() || log.first() == log.next()) {
            return null;
        }
        byte[] row = table.row(Chunk.key(log, log.next() - 1));
        Chunk last = row == null ? null : Chunk.read(table, row);
        return last != null && last.previous() <= after ? last : null;
    }

    private boolean visit(Chunk chunk, Predicate<LogRecord> visitor) {
        if (chunk.first() > position) {
            throw Chunk.missing(log.name(), position);
        }
        position = offer(log.name(), chunk, position, visitor);
        boolean stops = position < chunk.next()
                || (position < log.next() && visitor instanceof RunVisitor runs && runs.isFull());
        if (stops) {
            stoppedAfter = chunk.sequenceOf(position) - 1;
        }
        return !stops;
    }
}

package io.cairn.store.logs;

import io.cairn.store.model.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Erases the content of stored records, and withdraws them from the consumers and workers that may have read them. */
record Redactions(
        LogRows rows,
        Chunks chunks,
        CursorRules cursors,
        QueueRules queues,
        RetentionRules retention,
        Supplier<Versions> versions) {
    /** @param indexes the records within the chunk */
    void redact(LogHead log, Chunk chunk, Set<Integer> indexes, Predicate<String> keepsTag) {
        if (versions.get().hasV21()) {
            List<LogView.LogRecord> records = new ArrayList<>();
            LogReader.offer(log.name(), chunk, chunk.first(), records::add);
            records.removeIf(record -> !indexes.contains((int) (record.position() - chunk.first()))
                    || record.labels().isRedacted());
            cursors.on(log.name()).forEach(cursor -> withdraw(cursor, records));
            retention.recordsGone(log);
            Sequences.redacting(rows.table());
        }
        chunks.replace(log, chunk, chunk.with(chunk.records().redacted(indexes, keepsTag)));
    }

    private void withdraw(CursorRow cursor, List<LogView.LogRecord> records) {
        List<Long> awaited = records.stream()
                .filter(cursor::awaits)
                .map(LogView.LogRecord::sequence)
                .toList();
        if (awaited.isEmpty()) {
            return;
        }
        if (JobQueue.exists(rows.table(), cursor.id())) {
            queues.withdraw(cursor, awaited);
        } else {
            cursors.redacting(cursor, awaited.getFirst());
        }
    }
}

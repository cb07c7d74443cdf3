package io.cairn.simulation;

import io.cairn.store.model.CursorId;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/** A cursor or queue with all its shards, as the set of records that it has yet to process. */
final class ModelCursor {
    final CursorId id;
    final String tag;
    final Kind kind;
    final Set<ModelRecord> owed = new LinkedHashSet<>();

    /** The removed records that a request has skipped. A handler that already had one may still commit it. */
    final Set<ModelRecord> skipped = new LinkedHashSet<>();

    boolean holdsRetention;

    /** Whether the cursor is on a single log that was deleted. */
    boolean isOrphan;

    enum Kind {
        RESERVATION,
        CURSOR,
        QUEUE
    }

    ModelCursor(CursorId id, String tag, Kind kind, boolean holdsRetention) {
        this.id = id;
        this.tag = tag;
        this.kind = kind;
        this.holdsRetention = holdsRetention;
    }

    void offer(ModelRecord record) {
        if (record.matches(id.logs(), tag)) {
            owed.add(record);
        }
    }

    /** Returns the records that still need a handler. */
    Stream<ModelRecord> open() {
        return owed.stream().filter(record -> !record.content.isRedacted());
    }
}

package io.cairn.simulation;

import io.cairn.store.model.Retention;
import java.util.ArrayDeque;
import java.util.Deque;

/** A log that exists. */
final class ModelLog {
    final String name;
    final Deque<ModelRecord> records = new ArrayDeque<>();
    long id;
    long next = 1;
    ModelRecord last;

    /** Null if the log inherits its retention. */
    Retention retention;

    ModelLog(String name) {
        this.name = name;
    }

    long first() {
        return next - records.size();
    }

    long bytes() {
        return records.stream().mapToLong(record -> record.bytes).sum();
    }
}

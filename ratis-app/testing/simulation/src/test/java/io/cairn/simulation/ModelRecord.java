package io.cairn.simulation;

import io.cairn.client.LogRecord;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import java.util.ArrayList;
import java.util.List;

/** A record that was appended, or that waits in a delayed append. */
final class ModelRecord {
    final String log;
    final int bytes;
    Content content;
    long position;
    long sequence;
    long timeMillis;

    /** The cluster's last sequence number after the record was trimmed or deleted, or 0 while it exists. */
    long removedAt;

    private ModelRecord(String log, Content content, int bytes) {
        this.log = log;
        this.content = content;
        this.bytes = bytes;
    }

    static List<ModelRecord> of(String log, Records records) {
        List<ModelRecord> all = new ArrayList<>();
        for (Records.Reader in = records.reader(); in.next(); ) {
            all.add(new ModelRecord(log, Content.of(in.value(), in.labels()), in.bytes()));
        }
        return all;
    }

    boolean exists() {
        return removedAt == 0;
    }

    boolean matches(LogSelector logs, String tag) {
        return logs.matches(log) && content.has(tag);
    }

    LogPlace place() {
        return new LogPlace(log, position, sequence, timeMillis, content);
    }

    /** A record as a read returns it. */
    record LogPlace(String log, long position, long sequence, long timeMillis, Content content) {
        static LogPlace of(LogRecord read) {
            return new LogPlace(
                    read.log(),
                    read.position(),
                    read.sequence(),
                    read.time().toEpochMilli(),
                    new Content(read.value().text(), read.headers(), read.tags(), read.isRedacted()));
        }

        static LogPlace of(LogView.LogRecord read) {
            return new LogPlace(
                    read.log(),
                    read.position(),
                    read.sequence(),
                    read.timeMillis(),
                    Content.of(read.bytes(), read.labels()));
        }
    }

    @Override
    public String toString() {
        return log + "@" + position + " (sequence " + sequence + ", " + content.value() + " " + content.tags() + ")";
    }
}

package io.cairn.client.internal;

import com.google.protobuf.CodedInputStream;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/** Decodes the records of a page one at a time, including those in {@code StoredRecord.following}. Not thread-safe. */
public final class PageRecords implements Iterator<LogRecord> {
    public static final PageRecords NONE = new PageRecords(List.of(), "");

    private final List<StoredRecord> page;
    private final String log;
    private int index;

    /** The rest of the current run, or null if the next record has a message of its own. */
    private @Nullable Run run;

    /** @param log the log that was read, which is used unless a record names its own log */
    public PageRecords(List<StoredRecord> page, String log) {
        this.page = page;
        this.log = log;
    }

    @Override
    public boolean hasNext() {
        return run != null || index < page.size();
    }

    /** Returns the sequence number of the next record, which must exist. */
    public long nextSequence() {
        return run == null ? page.get(index).getSequence() : run.first.sequence() + run.taken;
    }

    @Override
    public LogRecord next() {
        if (run != null) {
            return run.next();
        }
        if (index == page.size()) {
            throw new NoSuchElementException();
        }
        StoredRecord stored = page.get(index++);
        LogRecord record = Wire.record(stored, log);
        run = stored.getFollowing().isEmpty()
                ? null
                : new Run(record, stored.getFollowing().newCodedInput());
        return record;
    }

    private final class Run {
        private final LogRecord first;
        private final CodedInputStream values;
        private int taken = 1;

        Run(LogRecord first, CodedInputStream values) {
            this.first = first;
            this.values = values;
        }

        LogRecord next() {
            try {
                Bytes value = Bytes.unsafeWrap(values.readByteArray());
                run = values.isAtEnd() ? null : this;
                int steps = taken++;
                return new LogRecord(
                        first.log(), first.position() + steps, first.sequence() + steps, first.time(), value);
            } catch (IOException e) {
                throw new CairnException(Kind.INTERNAL, Applied.NO, "the peer has sent malformed records", e);
            }
        }
    }
}

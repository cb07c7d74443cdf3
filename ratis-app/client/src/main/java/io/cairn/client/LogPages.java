package io.cairn.client;

import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.Calls;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Iterates over a log's records, up to the log's end as of the first read. Holds one page in memory. */
final class LogPages implements Iterator<LogRecord> {
    private final LogCalls calls;
    private final String log;
    private final long end;
    private Iterator<StoredRecord> page;
    private long position;

    private LogPages(LogCalls calls, String log, long from) {
        ReadResponse first = Calls.await(calls.read(log, from, 0));
        this.calls = calls;
        this.log = log;
        this.end = first.getLog().getNext();
        this.page = first.getRecordsList().iterator();
        this.position = Math.max(from, first.getLog().getFirst());
    }

    static Stream<LogRecord> of(LogCalls calls, String log, long from) {
        LogPages pages = new LogPages(calls, log, from);
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, Spliterator.ORDERED), false);
    }

    @Override
    public boolean hasNext() {
        return position < end;
    }

    @Override
    public LogRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        if (!page.hasNext()) {
            page = Calls.await(calls.read(log, position, end - position))
                    .getRecordsList()
                    .iterator();
        }
        position++;
        return LogRecord.of(page.next());
    }
}

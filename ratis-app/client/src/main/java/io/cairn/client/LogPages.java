package io.cairn.client;

import io.cairn.api.log.ReadResponse;
import io.cairn.client.internal.Errors;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Iterates over the records that existed when the first page was read. Holds one page in memory. */
final class LogPages implements Iterator<LogRecord> {
    private final LogSource source;
    private final long end;
    private ReadResponse page;
    private int taken;
    private long left;

    private LogPages(LogSource source, Start start, long limit) {
        this.source = source;
        this.left = limit;
        this.page = source.calls.read(source.request(start).setLimit(Math.max(1, limit)));
        this.end = page.getEnd();
    }

    static Stream<LogRecord> of(LogSource source, Start start, long limit) {
        LogPages pages = new LogPages(source, start, limit);
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, Spliterator.ORDERED), false);
    }

    @Override
    public boolean hasNext() {
        while (left > 0 && taken == page.getRecordsCount() && page.getAfter() < end) {
            ReadResponse next = source.calls.read(source.request(Start.resume(page.getAfter(), page.getChecked()))
                    .setLimit(left));
            if (next.getClusterId() != page.getClusterId()) {
                throw Errors.otherCluster();
            }
            page = next;
            taken = 0;
        }
        return left > 0
                && taken < page.getRecordsCount()
                && page.getRecords(taken).getSequence() <= end;
    }

    @Override
    public LogRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        left--;
        return LogRecord.of(page.getRecords(taken++), source.text());
    }
}

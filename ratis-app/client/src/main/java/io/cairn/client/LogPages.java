package io.cairn.client;

import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.FollowStream;
import io.cairn.client.internal.PageRecords;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the records that existed when the first page was read. That page takes one call. Once the caller has used it up,
 * a subscription streams the rest ahead.
 */
final class LogPages implements Iterator<LogRecord> {
    private final LogSource source;
    private final long clusterId;
    private final long end;
    private final Checkpoint afterFirstPage;
    private PageRecords page;
    private long left;
    private @Nullable Rest rest;

    private LogPages(LogSource source, Start start, long limit) {
        ReadResponse response = source.page(source.request(start).setRuns(true).setLimit(Math.max(1, limit)));
        this.source = source;
        this.left = limit;
        this.page = new PageRecords(response.getRecordsList(), source.text());
        this.clusterId = response.getClusterId();
        this.end = response.getEnd();
        this.afterFirstPage = new Checkpoint(response.getAfter(), response.getChecked());
    }

    static Stream<LogRecord> of(LogSource source, Start start, long limit) {
        LogPages pages = new LogPages(source, start, limit);
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, Spliterator.ORDERED), false)
                .onClose(pages::close);
    }

    @Override
    public boolean hasNext() {
        if (left > 0 && !page.hasNext() && afterFirstPage.after() < end) {
            page = new PageRecords(nextPage(), source.text());
        }
        if (!page.hasNext() || page.nextSequence() > end) {
            close();
        }
        return left > 0;
    }

    private List<StoredRecord> nextPage() {
        if (rest == null) {

            FollowStream.Subscription subscription = source.pages
                    .subscribers()
                    .continueRead(source.request(Start.at(afterFirstPage)).build(), clusterId, left);
            rest = new Rest(subscription, Rest.ABANDONED.register(this, subscription::close));
        }
        try {
            return rest.subscription().takeThrough(end);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public LogRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        LogRecord record = page.next();
        if (--left == 0) {
            close();
        }
        return record;
    }

    private void close() {
        left = 0;
        if (rest != null) {
            rest.closing().clean();
        }
    }

    private record Rest(FollowStream.Subscription subscription, Cleaner.Cleanable closing) {
        /** Callers need not close a stream, and operations such as {@code findFirst} leave it unfinished. */
        static final Cleaner ABANDONED = Cleaner.create();
    }
}

package io.cairn.client;

import io.cairn.common.Bytes;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Iterates over the keys of a range at one revision. Holds one page in memory. */
final class Pages implements Iterator<KeyValue> {
    private final Kv kv;
    private final KeyRange range;
    private final GetOptions options;
    private Kv.GetResult page;
    private int next;

    private Pages(Kv kv, KeyRange range, GetOptions options) {
        this.kv = kv;
        this.range = range;
        this.page = kv.range(range, options);
        this.options = options.revision(page.header().revision());
    }

    static Stream<KeyValue> of(Kv kv, KeyRange range, int pageSize) {
        if (pageSize < 1) {
            throw new IllegalArgumentException("the page size must be at least 1: " + pageSize);
        }
        Pages pages = new Pages(kv, range, GetOptions.DEFAULTS.limit(pageSize));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pages, Spliterator.ORDERED), false);
    }

    @Override
    public boolean hasNext() {
        if (next == page.kvs().size() && page.more()) {
            Bytes after = page.kvs().get(next - 1).key().next();
            page = kv.range(KeyRange.between(after, range.end()), options);
            next = 0;
        }
        return next < page.kvs().size();
    }

    @Override
    public KeyValue next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return page.kvs().get(next++);
    }
}

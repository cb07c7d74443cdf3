package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.KeyValue;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the latest versions of the keys in a range, one part of the range at a time. Each part is read from a
 * page of the {@link RangeCache} if it is cached, and otherwise from RocksDB.
 */
final class CachedCursor implements KeyState.Cursor {
    /**
     * The number of empty parts after which the cursor reads the rest of the range from RocksDB in a single scan. Each
     * read of an empty range leaves a page in the cache, and each part may cost a RocksDB iterator.
     */
    private static final int EMPTY_PARTS_MAX = 16;

    private final RangeCache cache;
    private final Function<KeyRange, KeyState.Cursor> stored;
    private final KeyRange range;
    private final long revision;
    private KeyState.Cursor part = new PageCursor(List.of());
    private int emptyParts;

    /** The start key of the next part, or null after the last part. */
    private @Nullable Bytes rest;

    /**
     * Creates a cursor over a range.
     *
     * @param stored a function that opens cursors on the published state at {@code revision}
     */
    CachedCursor(RangeCache cache, Function<KeyRange, KeyState.Cursor> stored, KeyRange range, long revision) {
        this.cache = cache;
        this.stored = stored;
        this.range = range;
        this.revision = revision;
        this.rest = range.start();
    }

    @Override
    public boolean next() {
        for (boolean justOpened = false; !part.next(); justOpened = true) {
            if (rest == null || !range.contains(rest)) {
                return false;
            }
            if (justOpened) {
                emptyParts++;
            }
            KeyState.Cursor finished = part;
            part = emptyParts < EMPTY_PARTS_MAX ? open(rest) : stored.apply(nextPart(rest, null));
            finished.close();
        }
        return true;
    }

    private KeyState.Cursor open(Bytes start) {
        RangeCache.Page page = cache.from(start);
        if (page == null || !page.range().contains(start)) {
            KeyRange uncached =
                    nextPart(start, page == null ? null : page.range().start());
            return new CacheFillingCursor(cache, stored.apply(uncached), uncached, revision, false);
        }
        KeyRange cached = nextPart(start, page.range().end());
        List<KeyValue> kvs = page.kvs();
        if (page.revision() > revision) {
            return stored.apply(cached);
        }
        if (kvs == null) {
            return new CacheFillingCursor(cache, stored.apply(cached), cached, revision, true);
        }
        Bytes end = cached.end();
        return new PageCursor(
                kvs.subList(RangeCache.indexOf(kvs, start), end == null ? kvs.size() : RangeCache.indexOf(kvs, end)));
    }

    /** Returns the next part, which ends at {@code end} or at the end of the range, whichever comes first. */
    private KeyRange nextPart(Bytes start, @Nullable Bytes end) {
        rest = end != null && range.contains(end) ? end : range.end();
        return new KeyRange(start, rest);
    }

    @Override
    public Bytes key() {
        return part.key();
    }

    @Override
    public KeyValue keyValue() {
        return part.keyValue();
    }

    @Override
    public KeyValue withoutValue() {
        return part.withoutValue();
    }

    @Override
    public void close() {
        part.close();
    }

    private static final class PageCursor implements KeyState.Cursor {
        private final List<KeyValue> kvs;
        private int index = -1;

        PageCursor(List<KeyValue> kvs) {
            this.kvs = kvs;
        }

        @Override
        public boolean next() {
            return ++index < kvs.size();
        }

        @Override
        public Bytes key() {
            return keyValue().key();
        }

        @Override
        public KeyValue keyValue() {
            return kvs.get(index);
        }

        @Override
        public void close() {}
    }
}

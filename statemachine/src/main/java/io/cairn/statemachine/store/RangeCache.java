package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The current keys and values of ranges that are read repeatedly, decoded and in disjoint pages. In RocksDB, each key
 * costs a step over each of its recent versions and a lookup of its value.
 *
 * <p>The first read of a range only reserves its page, so a list that does not fit leaves little garbage. The second
 * fills it. Each entry is applied to the pages before its state is published, so a page is right for every published
 * state from its revision on. That holds for reservations too: they show whether a reader's keys are still current.
 *
 * <p>Thread-safe; reads take no lock.
 */
final class RangeCache {
    /** A change copies its page, and a reader of an older state has to read that page from RocksDB. */
    static final int PAGE_KEYS = 64;

    /** A page is then dropped, so that writes do not pay forever for a range that nobody reads any more. */
    static final int PAGE_CHANGES_MAX = 4 * PAGE_KEYS;

    /** Each reader holds this much while it collects a page. */
    private static final long PAGE_BYTES_MAX = 256 << 10;

    private static final int PAGES_MIN = 8;

    /** Heap for a page and for a key-value, without the bytes of their keys and values. */
    private static final int PAGE_BYTES = 256;

    private static final int KEY_VALUE_BYTES = 128;

    /**
     * @param revision no key in the range has changed after it
     * @param kvs ascending; null if the page is only reserved
     * @param bytes of a reservation: what it would hold
     */
    record Page(KeyRange range, long revision, @Nullable List<KeyValue> kvs, long bytes, int changes) {
        private Page after(Overlay.Change change, long now) {
            if (kvs == null) {
                return new Page(range, now, null, bytes, changes + 1);
            }
            List<KeyValue> changed = new ArrayList<>(kvs);
            long size = bytes;
            int index = indexOf(kvs, change.key());
            if (index < kvs.size() && kvs.get(index).key().equals(change.key())) {
                size -= sizeOf(changed.remove(index));
            }
            if (change.kv() != null) {
                changed.add(index, change.kv());
                size += sizeOf(change.kv());
            }
            return new Page(range, now, changed, size, changes + 1);
        }
    }

    private final long bytesMax;
    private final NavigableMap<Bytes, Page> pages = new ConcurrentSkipListMap<>();

    /** The starts of the pages, in the order in which they make way. */
    private final Set<Bytes> oldestFirst = new LinkedHashSet<>();

    private long bytes;

    /** No key has changed after it. */
    private long revision;

    RangeCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** The page that contains the key, or else the first one after it. */
    @Nullable
    Page from(Bytes key) {
        Page page = containing(key);
        return page != null ? page : valueOf(pages.higherEntry(key));
    }

    private @Nullable Page containing(Bytes key) {
        Page page = valueOf(pages.floorEntry(key));
        return page != null && page.range().contains(key) ? page : null;
    }

    private static @Nullable Page valueOf(Map.@Nullable Entry<Bytes, Page> entry) {
        return entry == null ? null : entry.getValue();
    }

    /** The most that a page may hold, by {@link #sizeOf}. */
    long pageBytesMax() {
        return Math.min(PAGE_BYTES_MAX, bytesMax / PAGES_MIN);
    }

    /**
     * Reserves or fills a page, unless other pages or later changes are in the way.
     *
     * @param range not empty
     * @param kvs all keys of the range at a published revision
     */
    synchronized void offer(KeyRange range, List<KeyValue> kvs, long readAt) {
        Bytes end = range.end();
        long size = PAGE_BYTES + range.start().length() + (end == null ? 0L : end.length());
        for (KeyValue kv : kvs) {
            size += sizeOf(kv);
        }
        Page known = from(range.start());
        if (known == null || end != null && known.range().start().compareTo(end) >= 0) {
            put(new Page(range, revision, null, size, 0));
        } else if (known.kvs() == null && known.range().equals(range) && known.revision() <= readAt) {
            put(new Page(range, readAt, List.copyOf(kvs), size, 0));
        }
    }

    /**
     * Call for every entry, before its state is published.
     *
     * @param changes the last change of each key
     */
    synchronized void apply(Iterable<Overlay.Change> changes, long now) {
        revision = now;
        if (pages.isEmpty()) {
            return;
        }
        for (Overlay.Change change : changes) {
            Page page = containing(change.key());
            if (page != null) {
                put(page.after(change, now));
            }
        }
    }

    private void put(Page page) {
        Bytes start = page.range().start();
        if (page.changes() > PAGE_CHANGES_MAX || page.bytes() > pageBytesMax()) {
            remove(start);
            return;
        }
        Page replaced = pages.put(start, page);
        oldestFirst.add(start);
        bytes += page.bytes() - (replaced == null ? 0 : replaced.bytes());
        while (bytes > bytesMax) {
            remove(oldestFirst.iterator().next());
        }
    }

    private void remove(Bytes start) {
        if (oldestFirst.remove(start)) {
            bytes -= Objects.requireNonNull(pages.remove(start)).bytes();
        }
    }

    static long sizeOf(KeyValue kv) {
        return (long) KEY_VALUE_BYTES + kv.key().length() + kv.value().length();
    }

    /** The index of the first key that is not below the given one. */
    static int indexOf(List<KeyValue> kvs, Bytes key) {
        KeyValue probe = new KeyValue(key, 0, 0, 0, Bytes.EMPTY, 0);
        int found = Collections.binarySearch(kvs, probe, Comparator.comparing(KeyValue::key));
        return found >= 0 ? found : -found - 1;
    }
}

package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Caches the current keys and values of ranges that are read repeatedly. They are kept in decoded form, in pages that
 * do not overlap. Without the cache, RocksDB has to step over all recent versions of each key, and then look up its
 * value.
 *
 * <p>The first read of a range only reserves its page, which records the range but no keys. As a result, listing a
 * range that does not fit into the cache creates little garbage. The second read fills the page. Each entry is applied
 * to the pages before its state is published, so a page is valid for every published state from the page's revision on.
 * An entry also updates the revision of a reserved page, which prevents a reader from filling that page with outdated
 * keys.
 *
 * <p>Thread-safe and non-blocking.
 */
final class RangeCache {
    /**
     * The number of keys with which a page is created. Pages are small, because a change copies its page, and a reader
     * of an older state then has to read that page's range from RocksDB.
     */
    static final int PAGE_KEYS = 64;

    /**
     * The number of changes after which a page is dropped, so that writes do not keep paying for a range that is no
     * longer read.
     */
    static final int PAGE_CHANGES_MAX = 4 * PAGE_KEYS;

    /** The maximum size of a page. Each reader holds up to this much heap while it collects a page. */
    private static final long PAGE_BYTES_MAX = 256 << 10;

    private static final int PAGES_MIN = 8;

    /**
     * The heap overhead of a page in bytes, excluding its keys and values. The next constant is the overhead of a
     * key-value.
     */
    private static final int PAGE_BYTES = 256;

    private static final int KEY_VALUE_BYTES = 128;

    /**
     * The cached keys of one range.
     *
     * @param revision a revision after which no key in the range has changed
     * @param kvs the key-values in key order, or null if the page is only reserved
     * @param bytes the size of the page; for a reserved page, the size that it would have if filled
     */
    record Page(KeyRange range, long revision, @Nullable List<KeyValue> kvs, long bytes, int changes) {
        private Page after(KeyOverlay.Change change, long now) {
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
    private final ConcurrentNavigableMap<Bytes, Page> pages = new ConcurrentSkipListMap<>();

    private final AtomicLong bytes = new AtomicLong();

    /** A revision after which no key has changed. */
    private volatile long revision;

    /** Set while a reader reserves a page, so that pages stay disjoint. Other readers reserve none meanwhile. */
    private final AtomicBoolean reserving = new AtomicBoolean();

    /** The start key of the last evicted page. Pages are evicted in key order, wrapping around at the end. */
    private volatile Bytes evicted = Bytes.EMPTY;

    RangeCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns the page that contains the key, or else the first page after the key, or null if there is none. */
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

    /** Returns the maximum size of a page, as measured by {@link #sizeOf}. */
    long pageBytesMax() {
        return Math.min(PAGE_BYTES_MAX, bytesMax / PAGES_MIN);
    }

    /**
     * Reserves or fills a page, unless the range overlaps other pages or has changed since it was read.
     *
     * @param range a non-empty range
     * @param kvs all keys of the range at a published revision
     */
    void offer(KeyRange range, List<KeyValue> kvs, long readAt) {
        Bytes end = range.end();
        long size = PAGE_BYTES + range.start().length() + (end == null ? 0L : end.length());
        for (KeyValue kv : kvs) {
            size += sizeOf(kv);
        }
        if (size > pageBytesMax()) {
            return;
        }
        Page known = pages.get(range.start());
        if (known != null) {
            if (known.kvs() == null && known.range().equals(range) && known.revision() <= readAt) {
                replace(known, new Page(range, readAt, List.copyOf(kvs), size, 0));
            }
        } else if (reserving.compareAndSet(false, true)) {
            try {
                reserve(range, size);
            } finally {
                reserving.set(false);
            }
        }
    }

    private void reserve(KeyRange range, long size) {
        Page next = from(range.start());
        if (next != null
                && (next.range().contains(range.start())
                        || range.contains(next.range().start()))) {
            return;
        }
        makeRoom(size);
        Page undated = new Page(range, Long.MAX_VALUE, null, size, 0);
        bytes.addAndGet(size);
        pages.put(range.start(), undated);
        // Read the revision only after adding the page. The apply thread sets the revision before it updates the pages,
        // so this read includes any entry that missed the new page.
        replace(undated, new Page(range, revision, null, size, 0));
    }

    private void makeRoom(long size) {
        while (bytes.get() + size > bytesMax) {
            Page next = valueOf(pages.higherEntry(evicted));
            Page page = next != null ? next : valueOf(pages.firstEntry());
            if (page == null) {
                return;
            }
            evicted = page.range().start();
            remove(page);
        }
    }

    /**
     * Updates the pages that contain the changed keys. Call for every entry, before its state is published. Runs on the
     * apply thread.
     *
     * @param changes the last change of each key
     */
    void apply(Iterable<KeyOverlay.Change> changes, long now) {
        revision = now;
        for (KeyOverlay.Change change : changes) {
            Page page;
            do {
                page = containing(change.key());
            } while (page != null && !replace(page, page.after(change, now)));
        }
    }

    /**
     * Replaces a page, or drops it if the replacement exceeds a limit. Returns false if another thread changed the page
     * first.
     */
    private boolean replace(Page page, Page next) {
        long growth = next.bytes() - page.bytes();
        if (next.changes() > PAGE_CHANGES_MAX || next.bytes() > pageBytesMax() || bytes.get() + growth > bytesMax) {
            return remove(page);
        }
        boolean replaced = pages.replace(page.range().start(), page, next);
        if (replaced) {
            bytes.addAndGet(growth);
        }
        return replaced;
    }

    private boolean remove(Page page) {
        boolean removed = pages.remove(page.range().start(), page);
        if (removed) {
            bytes.addAndGet(-page.bytes());
        }
        return removed;
    }

    static long sizeOf(KeyValue kv) {
        return (long) KEY_VALUE_BYTES + kv.key().length() + kv.value().length();
    }

    /** Returns the index of the first key that is at or after the given key. */
    static int indexOf(List<KeyValue> kvs, Bytes key) {
        KeyValue probe = new KeyValue(key, 0, 0, 0, Bytes.EMPTY, 0);
        int found = Collections.binarySearch(kvs, probe, Comparator.comparing(KeyValue::key));
        return found >= 0 ? found : -found - 1;
    }
}

package io.cairn.store.keys;

import io.cairn.store.engine.ScanHints;
import io.cairn.store.rocksdb.StoreOptions;
import java.util.concurrent.atomic.AtomicReference;

/**
 * What is remembered about the keys of one database in order to read them faster. It never changes a result.
 * Thread-safe.
 */
public final class KeyCaches {
    private final RangeCache ranges;
    private final KeyCache keys = new KeyCache();
    private final HistoricalCounts pastCounts = new HistoricalCounts();
    private final AtomicReference<ScanHints> collected = new AtomicReference<>(ScanHints.UNKNOWN);

    public KeyCaches(StoreOptions options) {
        this.ranges = new RangeCache(options.rangeCacheBytes());
    }

    /** Follows changes that were written. Call on the apply thread, before they are published. */
    public void apply(KeyOverlay written) {
        ranges.apply(written.newest(), written.revision());
        keys.apply(written.newest(), written.revision());
    }

    HistoricalCounts pastCounts() {
        return pastCounts;
    }

    /** The scan hints that the {@link HistoryCollector} keeps between its calls. */
    AtomicReference<ScanHints> collected() {
        return collected;
    }

    RangeCache ranges() {
        return ranges;
    }

    KeyCache keys() {
        return keys;
    }
}

package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads from RocksDB, and offers the {@link RangeCache} each run of consecutive keys whose values the reader has
 * loaded.
 */
final class CacheFillingCursor implements KeyState.Cursor {
    private final RangeCache cache;
    private final KeyState.Cursor stored;
    private final @Nullable Bytes end;
    private final long revision;
    private final boolean reserved;

    /** All key-values from {@link #runStart} up to, but excluding, the current key. */
    private final List<KeyValue> run = new ArrayList<>();

    /** The start key of the current run, or null after a key whose value was not loaded. */
    private @Nullable Bytes runStart;

    private long runBytes;
    private boolean onKey;
    private @Nullable KeyValue loaded;

    /**
     * Wraps a cursor over RocksDB.
     *
     * @param reserved whether the range lies in a page that the cache has reserved but not filled. Such a page can only
     *     be filled as a whole.
     */
    CacheFillingCursor(RangeCache cache, KeyState.Cursor stored, KeyRange range, long revision, boolean reserved) {
        this.cache = cache;
        this.stored = stored;
        this.end = range.end();
        this.revision = revision;
        this.reserved = reserved;
        this.runStart = range.start();
    }

    @Override
    public boolean next() {
        if (onKey) {
            extendRun();
        }
        loaded = null;
        onKey = stored.next();
        if (!onKey) {
            offerRun(end);
        } else if (!reserved && (run.size() == RangeCache.PAGE_KEYS || runBytes > cache.pageBytesMax() / 2)) {
            offerRun(key());
            runStart = key();
        }
        return onKey;
    }

    private void extendRun() {
        if (loaded == null || runBytes + RangeCache.sizeOf(loaded) > cache.pageBytesMax()) {
            dropRun();
            return;
        }
        if (runStart == null) {
            runStart = loaded.key();
        }
        run.add(loaded);
        runBytes += RangeCache.sizeOf(loaded);
    }

    private void offerRun(@Nullable Bytes runEnd) {
        if (runStart != null) {
            cache.offer(new KeyRange(runStart, runEnd), run, revision);
        }
        dropRun();
    }

    private void dropRun() {
        run.clear();
        runStart = null;
        runBytes = 0;
    }

    @Override
    public Bytes key() {
        return stored.key();
    }

    @Override
    public KeyValue keyValue() {
        loaded = stored.keyValue();
        return loaded;
    }

    @Override
    public KeyValue withoutValue() {
        return stored.withoutValue();
    }

    /**
     * Offers the unfinished run to the cache, since a paginated read stops before the end of its range. Very short runs
     * are not offered, since a reader of just the first key gains nothing from the cache.
     */
    @Override
    public void close() {
        try (stored) {
            if (onKey && run.size() > 2) {
                offerRun(key());
            }
        }
    }
}

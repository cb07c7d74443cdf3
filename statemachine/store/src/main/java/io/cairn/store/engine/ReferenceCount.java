package io.cairn.store.engine;

import java.util.concurrent.atomic.AtomicInteger;

/** A reference count for a native resource. It starts at one, and cannot rise again once it has reached zero. */
final class ReferenceCount {
    private final AtomicInteger count = new AtomicInteger(1);

    /** Adds a reference. Returns false if the count is zero, which means that the resource is closed or closing. */
    boolean retain() {
        int seen = count.get();
        while (seen > 0) {
            if (count.compareAndSet(seen, seen + 1)) {
                return true;
            }
            seen = count.get();
        }
        return false;
    }

    /** Removes a reference. Returns true for the last reference, and the caller must then close the resource. */
    boolean release() {
        int left = count.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("released more often than retained");
        }
        return left == 0;
    }
}

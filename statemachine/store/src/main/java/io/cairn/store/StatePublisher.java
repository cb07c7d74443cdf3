package io.cairn.store;

import io.cairn.store.model.EntryId;
import io.cairn.store.state.StoreMetadata;
import org.jspecify.annotations.Nullable;

/** Hands the newest state from the apply thread to readers without a lock. Only the apply thread publishes, and any thread may read. */
final class StatePublisher {
    private volatile @Nullable PublishedState published;
    private volatile Store.@Nullable PublishListener listener;

    void listen(Store.PublishListener listener) {
        this.listener = listener;
    }

    /** Makes a state visible, and takes over the caller's reference to its snapshot. */
    void publish(PublishedState next) {
        PublishedState last = published;
        published = next;
        if (last != null) {
            last.pin().release();
            notifyListener(last, next);
        }
    }

    private void notifyListener(PublishedState last, PublishedState next) {
        StoreMetadata before = last.metadata();
        StoreMetadata after = next.metadata();
        Store.PublishListener current = listener;
        boolean changed = before.revision() != after.revision()
                || before.compactedRevision() != after.compactedRevision()
                || last.access() != next.access();
        if (current != null && changed) {
            current.published(after.revision(), after.compactedRevision());
        }
    }

    /** Publishes that an entry was applied without changing anything. */
    void advance(EntryId entryId) {
        PublishedState now = published;
        if (now != null && entryId.index() > now.metadata().lastEntry().index()) {
            published = new PublishedState(
                    now.pin(), now.caches(), now.shardIndex(), now.metadata().at(entryId), now.access(), now.machine());
        }
    }

    /** Returns a view of the newest state, which the caller must close. */
    PinnedView pinned() {
        while (true) {
            PublishedState now = current();
            if (now.pin().retain()) {
                return new PinnedView(now);
            }
            Thread.onSpinWait();
        }
    }

    /** Returns the newest state without a reference to its snapshot. Only the apply thread may read rows from it. */
    PublishedState current() {
        PublishedState now = published;
        if (now == null) {
            throw new IllegalStateException("the store is closed");
        }
        return now;
    }

    /** Releases the newest state. Returns false if the publisher was already closed. */
    boolean close() {
        PublishedState last = published;
        published = null;
        if (last != null) {
            last.pin().release();
        }
        return last != null;
    }
}

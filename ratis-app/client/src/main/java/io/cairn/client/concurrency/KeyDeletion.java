package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.KeyRange;
import io.cairn.client.Watch;
import io.cairn.client.WatchOptions;
import io.cairn.client.Watches;
import io.cairn.client.Watches.WatchEvent;
import io.cairn.client.Watches.WatchEvents;
import io.cairn.client.internal.NonBlocking;
import io.cairn.common.Bytes;
import java.util.concurrent.CompletableFuture;

/**
 * Waits for the deletion of a key.
 *
 * @param seen a future that completes when the key is deleted. It fails with the {@link CairnException} that terminated
 *     the watch, whose kind is COMPACTED if it is no longer known whether the key was deleted. It completes on a
 *     network thread.
 */
record KeyDeletion(Watch watch, CompletableFuture<Boolean> seen) {
    /**
     * Starts watching the key.
     *
     * @param fromRevision the first revision to watch. The key must have existed at the previous revision.
     */
    static KeyDeletion of(CairnClient client, Bytes key, long fromRevision) {
        CompletableFuture<Boolean> seen = new CompletableFuture<>();
        WatchOptions options = WatchOptions.DEFAULTS.fromRevision(fromRevision);
        return new KeyDeletion(client.watches().start(KeyRange.key(key), options, new Listener(seen)), seen);
    }

    private record Listener(CompletableFuture<Boolean> seen) implements Watches.WatchListener, NonBlocking {
        @Override
        public void events(WatchEvents batch) {
            if (batch.events().stream().anyMatch(WatchEvent::deleted)) {
                seen.complete(true);
            }
        }

        @Override
        public void ended(CairnException why) {
            seen.completeExceptionally(why);
        }
    }
}

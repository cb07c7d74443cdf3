package io.cairn.server.etcd.watch;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Event;

/**
 * What a client wants to watch, and how.
 *
 * @param id the client-chosen id, or 0 for the next free one
 * @param start the first revision, or 0 for the next one
 * @param puts whether to deliver puts
 * @param deletes whether to deliver deletes
 * @param previous whether events include the previous key-value
 * @param progress whether to send periodic progress notifications while idle
 * @param fragment whether events too large for one message may be split across several
 */
public record WatchSpec(
        long id,
        KeyRange range,
        long start,
        boolean puts,
        boolean deletes,
        boolean previous,
        boolean progress,
        boolean fragment) {
    boolean matches(Event event) {
        return event.deleted() ? deletes : puts;
    }

    int keyBytes() {
        return range.start().length() + (range.end() == null ? 0 : range.end().length());
    }
}

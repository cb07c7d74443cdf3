package io.cairn.client;

import io.cairn.api.etcd.WatchCreateRequest;

/**
 * Options of a watch.
 *
 * @param fromRevision the first revision to report; 0 for changes from now on
 * @param prevKv whether events include the key before the change
 */
public record WatchOptions(long fromRevision, boolean prevKv) {
    /** Changes from now on, without previous values. */
    public static final WatchOptions DEFAULTS = new WatchOptions(0, false);

    /** Starts at {@code revision}, which may be in the past if it is not compacted. */
    public WatchOptions fromRevision(long revision) {
        return new WatchOptions(revision, prevKv);
    }

    /** Includes the key before each change. */
    public WatchOptions withPrevKv() {
        return new WatchOptions(fromRevision, true);
    }

    WatchCreateRequest request(KeyRange range) {
        return WatchCreateRequest.newBuilder()
                .setKey(range.wireStart())
                .setRangeEnd(range.wireEnd())
                .setStartRevision(fromRevision)
                .setPrevKv(prevKv)
                // Progress notifications let an idle watch resume from a recent revision instead of its start revision.
                .setProgressNotify(true)
                .build();
    }
}

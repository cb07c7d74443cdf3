package io.cairn.client;

import io.cairn.api.etcd.WatchCreateRequest;

/**
 * The options of a watch.
 *
 * @param fromRevision the first revision to report, or 0 to report only new changes
 * @param prevKv whether events include the previous state of the key
 */
public record WatchOptions(long fromRevision, boolean prevKv) {
    /**
     * The default options, which omit previous values and report the changes after a peer has registered the watch.
     * Registration is asynchronous. To see every change after a read or write, pass the revision of its response plus 1
     * to {@link #fromRevision(long)}.
     */
    public static final WatchOptions DEFAULTS = new WatchOptions(0, false);

    /**
     * Returns a copy that starts at {@code revision}. The revision may be in the past, as long as it is not compacted.
     */
    public WatchOptions fromRevision(long revision) {
        return new WatchOptions(revision, prevKv);
    }

    /** Returns a copy whose events include the previous state of the key. */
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

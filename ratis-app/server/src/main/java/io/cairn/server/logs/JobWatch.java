package io.cairn.server.logs;

import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.CursorId;

/** Detects that a work queue may have a job, so that its idle workers need not poll. Not thread-safe. */
final class JobWatch {
    private final CursorId cursor;
    private final Subscriptions.Subscription subscription;
    private final JobDispatch dispatch;

    /** The sequence number up to which the logs are known to have no new record. */
    private long scanned;

    /** Whether a record follows {@link #scanned}, which this worker must take if another does not. */
    private boolean hasSeenJob;

    private long epoch;

    JobWatch(CursorId cursor, Subscriptions.Subscription subscription, JobDispatch dispatch) {
        this.dispatch = dispatch;
        this.cursor = cursor;
        this.subscription = subscription;
    }

    /**
     * Returns whether a take would return an error, or a job that is not left to another worker. Throws if the caller may not read the queue.
     *
     * @param nowMillis this peer's time, or 0 to use that of the last entry. A clock that is ahead would cause futile takes
     *     without a pause, so only the periodic checks use it.
     */
    boolean hasJobs(Reads reads, Caller caller, long nowMillis) {
        long quiet = subscription.rearm();
        try (View view = reads.local()) {
            caller.check(view, LogRequests.toRead(cursor.logs()));
            LogView.Queue queue =
                    view.logs().queue(cursor, view.timeMillis(), nowMillis, lease -> view.lease(lease) != null);
            if (queue == null) {
                // A peer that lags may not know the queue yet.
                return nowMillis > 0;
            }
            if (queue.hasReturned() && dispatch.promiseReturned(cursor, queue.waiting() + queue.inFlight())) {
                return true;
            }
            LogView.Cursor stored = view.logs().shards(cursor).get(0);
            // A reset moves the queue back.
            scanned = stored.epoch() != epoch ? 0 : hasSeenJob ? scanned : Math.max(scanned, quiet);
            epoch = stored.epoch();
            return stored.gap() != null
                    || hasRecord(view.logs().reader(cursor.logs(), stored.tag()), Math.max(scanned, queue.taken()));
        }
    }

    private boolean hasRecord(LogReader reader, long after) {
        scanned = beforeNext(reader, after);
        hasSeenJob = scanned < reader.end();
        for (long before = scanned; before < reader.end(); ) {
            long promised = dispatch.promisedThrough(cursor);
            if (promised > before) {
                before = beforeNext(reader, promised);
            } else if (dispatch.promiseNew(cursor, before + 1)) {
                return true;
            }
        }
        return false;
    }

    private static long beforeNext(LogReader reader, long after) {
        return after >= reader.end()
                ? after
                : reader.read(new Bookmark(after, reader.end()), _ -> false).after();
    }

    void close() {
        subscription.close();
    }
}

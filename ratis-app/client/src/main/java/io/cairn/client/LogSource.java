package io.cairn.client;

import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The records of one {@link Log}, or of all {@link Logs} with a prefix, in the order of their commits. Thread-safe;
 * blocks and fails like {@link Kv}.
 */
public abstract sealed class LogSource permits Log, Logs {
    final LogCalls calls;
    private final String text;
    private final boolean isPrefix;

    LogSource(LogCalls calls, String text, boolean isPrefix) {
        this.calls = calls;
        this.text = Objects.requireNonNull(text, "name");
        this.isPrefix = isPrefix;
    }

    /**
     * Reads up to the end as of this call, which includes every append acknowledged before it. Further pages are fetched
     * as the stream is consumed, and it fails as a {@link Follower} does if records are removed meanwhile. The stream is
     * not thread-safe.
     */
    public final Stream<LogRecord> read(Start start) {
        return read(start, Long.MAX_VALUE);
    }

    /** Like {@link #read(Start)}, but fetches at most this many records. */
    public final Stream<LogRecord> read(Start start, long limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("the limit must not be negative: " + limit);
        }
        return LogPages.of(this, start, limit);
    }

    /**
     * Returns a follower that gets the existing records and then each new one, which the cluster pushes. This blocks only
     * for {@link Start#last}, so that no later append is missed.
     */
    public final Follower follow(Start start) {
        return calls.follow(this, start.isRelativeToEnd() ? resolve(start) : start);
    }

    /**
     * Becomes the only consumer of a named cursor, and follows from where it is. A new cursor is before the oldest
     * record. A previous consumer is fenced: none of its commits succeeds from now on.
     *
     * @param name follows the rules for the name of a log; the user must be allowed to write the key with this name
     * @throws CairnException TRIMMED or DELETED if records that the cursor has not passed were removed; see
     *     {@link #resetCursor}
     */
    public final Cursor cursor(String name) {
        CursorResponse acquired =
                calls.acquire(AcquireCursorRequest.newBuilder().setCursor(cursorName(name)));
        return new Cursor(
                calls, cursorName(name), acquired, follow(Start.resume(acquired.getAfter(), acquired.getEpoch())));
    }

    /** Creates a cursor or puts it elsewhere, and fences its consumer. Records that are gone by now are passed over. */
    public final void resetCursor(String name, Start start) {
        long after = resolve(start).request().getAfter();
        calls.acquire(
                AcquireCursorRequest.newBuilder().setCursor(cursorName(name)).setResetAfter(after));
    }

    /** Deletes a cursor, and fences its consumer. Returns whether it existed. */
    public final boolean deleteCursor(String name) {
        return calls.deleteCursor(cursorName(name));
    }

    /** The cursors that may get some of these records, and all of whose logs this user may read. */
    public final List<Cursor.Info> cursors() {
        ListCursorsRequest.Builder request = ListCursorsRequest.newBuilder();
        return calls.cursors(isPrefix ? request.setPrefix(text) : request.setLog(text));
    }

    /** Returns the same place in a form that does not depend on when it is used. */
    private Start resolve(Start start) {
        ReadResponse page = calls.read(request(start).setLimit(1));
        return Start.resume(
                page.getRecordsCount() == 0
                        ? page.getAfter()
                        : page.getRecords(0).getSequence() - 1,
                page.getChecked());
    }

    final ReadRequest.Builder request(Start start) {
        return isPrefix ? start.request().setPrefix(text) : start.request().setLog(text);
    }

    /** The name of the log, or the prefix. */
    final String text() {
        return text;
    }

    private CursorName cursorName(String name) {
        CursorName.Builder cursor = CursorName.newBuilder().setName(name);
        return (isPrefix ? cursor.setPrefix(text) : cursor.setLog(text)).build();
    }
}

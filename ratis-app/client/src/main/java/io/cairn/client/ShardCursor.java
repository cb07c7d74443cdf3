package io.cairn.client;

import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.LogShard;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.client.internal.Calls;
import io.cairn.common.Shard;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cursor of one shard, as its consumer sees it. A commit that fails in an outage is repeated when the shard is
 * acquired again, so that the handler need not run a second time. Not thread-safe.
 */
final class ShardCursor {
    /** @param operations the handler's operations for the records up to {@code through} */
    private record Commit(long through, List<Op> operations, boolean deadLetter) {}

    private final LogSource source;
    private final CursorName name;
    private volatile long epoch;

    /** The stored position. */
    private long after = -1;

    /** The last record that was handled. The records between {@link #after} and this one had no operations. */
    private long handled = -1;

    private @Nullable Commit unconfirmed;

    ShardCursor(LogSource source, String cursor, Shard shard) {
        this.source = source;
        this.name = name(source, cursor, shard);
    }

    static CursorName name(LogSource source, String cursor, Shard shard) {
        return source.cursorName(cursor).toBuilder().setShard(wire(shard)).build();
    }

    static LogShard wire(Shard shard) {
        return LogShard.newBuilder()
                .setIndex(shard.index())
                .setCount(shard.count())
                .build();
    }

    private ClaimCursorRequest.Builder claim() {
        return ClaimCursorRequest.newBuilder().setCursor(name);
    }

    /** Acquires the shard, which fences all earlier commits. Returns false if another consumer has it. */
    boolean acquire(long lease) {
        CursorResponse acquired = source.calls.claim(claim().setAcquire(lease));
        if (acquired.getEpoch() == 0) {
            return false;
        }
        epoch = acquired.getEpoch();
        if (acquired.getAfter() != after) {
            after = acquired.getAfter();
            discardProgress();
        }
        Commit repeated = unconfirmed;
        if (repeated != null) {
            // If the operations are rejected, the records are delivered again, and the usual retries begin.
            commit(repeated);
        }
        flush();
        return true;
    }

    /** Forgets the records that were handled but not committed. Call this if the position may have been reset. */
    void discardProgress() {
        handled = after;
        unconfirmed = null;
    }

    LogSubscriber subscribe() {
        return source.calls.follow(
                source,
                name,
                CursorResponse.newBuilder().setEpoch(epoch).setAfter(after).build());
    }

    /** Returns the stored number of failed attempts to process the next record. */
    int failures() {
        List<CursorShard> shards = Calls.await(source.calls.shards(name));
        return shards.size() == name.getShard().getCount()
                ? (int) Math.min(
                        Integer.MAX_VALUE - 1,
                        shards.get(name.getShard().getIndex()).getFailures())
                : 0;
    }

    /** Records that a record was handled and has no operations, so that it needs no commit of its own. */
    void handled(LogRecord record) {
        handled = record.sequence();
    }

    /** Commits the records that were handled. */
    void flush() {
        if (handled > after) {
            commit(new Commit(handled, List.of(), false)).ifPresent(rejection -> {
                throw rejection;
            });
        }
    }

    /** Moves the cursor past the record, and runs the operations. Returns the reason if they are rejected. */
    Optional<CairnException> commit(LogRecord last, List<Op> operations, boolean deadLetter) {
        return commit(new Commit(last.sequence(), operations, deadLetter));
    }

    private Optional<CairnException> commit(Commit commit) {
        Op move = Op.move(MoveCursorRequest.newBuilder()
                .setCursor(name)
                .setEpoch(epoch)
                .setAfter(commit.through())
                .setDeadLetter(commit.deadLetter()));
        // A dead letter is not repeated, because its writer reacts to each failure.
        unconfirmed = commit.deadLetter() ? null : commit;
        try {
            source.calls.commit(Txn.when().then(move).then(commit.operations().toArray(Op[]::new)));
            after = commit.through();
            discardProgress();
            return Optional.empty();
        } catch (CairnException e) {
            if (!RecordFailures.isRejection(e)) {
                throw e;
            }
            unconfirmed = null;
            return Optional.of(e);
        }
    }

    /** Stores a failed attempt to process the record after those that were handled. */
    void failed() {
        flush();
        source.calls.claim(claim().setFail(epoch));
    }

    /** Counts a hung handler as a failed attempt, so that the cluster reports it, and releases the shard. Thread-safe. */
    void timedOut(long lease) {
        try {
            source.calls.claim(claim().setFail(epoch));
        } catch (CairnException e) {
            if (e.kind() != CairnException.Kind.FENCED) {
                throw e;
            }
        }
        release(lease);
    }

    void skipRemoved() {
        source.calls.claim(claim().setSkipRemoved(0));
    }

    void release(long lease) {
        source.calls.claim(claim().setRelease(lease));
    }

    void request(long lease) {
        source.calls.claim(claim().setRequest(lease));
    }
}

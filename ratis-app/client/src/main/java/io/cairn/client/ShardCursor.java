package io.cairn.client;

import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.LogShard;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.client.internal.Calls;
import io.cairn.common.Shard;
import io.cairn.common.concurrent.Delays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The cursor of one shard, as its consumer sees it. It outlives that consumer, and so do the commits that have failed. */
final class ShardCursor {
    private static final Executor AFTER_INTERVAL = Delays.after(CommitQueue.INTERVAL.toNanos(), TimeUnit.NANOSECONDS);

    private final LogSource source;
    private final CursorName name;
    private final CommitQueue commits;
    private volatile long epoch;

    /** @param threads runs the commits that the consumer does not wait for */
    ShardCursor(LogSource source, String cursor, Shard shard, Executor threads) {
        this.source = source;
        this.name = name(source, cursor, shard);
        this.commits = new CommitQueue(this::send, threads, AFTER_INTERVAL);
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

    CommitQueue commits() {
        return commits;
    }

    /**
     * Acquires the shard, which fences all earlier commits, and resumes the halted queue of commits. Returns false if
     * another consumer has the shard.
     *
     * @param listener see {@link CommitQueue#resume}
     */
    boolean acquire(long lease, Runnable listener) {
        CursorResponse acquired = source.calls.claim(claim().setAcquire(lease));
        if (acquired.getEpoch() == 0) {
            return false;
        }
        epoch = acquired.getEpoch();
        commits.resume(acquired.getAfter(), listener);
        return true;
    }

    LogSubscriber subscribe(Runnable listener) {
        return source.calls.follow(
                source,
                name,
                CursorResponse.newBuilder()
                        .setEpoch(epoch)
                        .setAfter(commits.after())
                        .build(),
                listener);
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

    private void send(Commit commit) {
        Op move = Op.move(MoveCursorRequest.newBuilder()
                .setCursor(name)
                .setEpoch(epoch)
                .setAfter(commit.through())
                .setDeadLetter(commit.isDeadLetter()));
        source.calls.commit(Txn.when().then(move).then(commit.operations().toArray(Op[]::new)));
    }

    /** Stores a failed attempt to process the record after those that were handled. */
    void failed() {
        commits.flush();
        source.calls.claim(claim().setFail(epoch));
    }

    /** Counts a hung handler as a failed attempt, so that the cluster reports it, and releases the shard. Thread-safe. */
    void timedOut(long lease) {
        // A later commit of the earlier records would reset the count.
        commits.tryFlush();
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

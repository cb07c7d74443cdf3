package io.cairn.client.internal.engine;

import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import java.util.concurrent.CompletableFuture;

/** What all parts of one engine share. */
record Context(Settings settings, Cluster cluster, EventLoop loop, Problems problems, Attempts attempts) {
    /** Returns the cursor with all its shards. */
    CursorName cursor() {
        return settings.cursor();
    }

    /**
     * Returns the sequence number after which a new cursor begins. Fails with INVALID_REQUEST if records after the start
     * were removed, unless the settings allow skipping them.
     */
    CompletableFuture<Long> start() {
        return before(settings.start().toBuilder())
                .exceptionallyCompose(
                        failure -> Calls.cause(failure) instanceof CairnException gap && Failure.isGap(gap)
                                ? startAfter(gap)
                                : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Long> startAfter(CairnException gap) {
        if (!settings.skipsRemoved()) {
            throw failure(
                    Kind.INVALID_REQUEST,
                    "cannot be created: " + gap.getMessage() + "; choose a later start, or skip removed records");
        }
        problems.skippedRemoved(gap);
        ReadRequest.Builder start = settings.start().toBuilder();
        return before(start.hasFrom() ? start.clearFrom() : start.setChecked(Long.MAX_VALUE));
    }

    private CompletableFuture<Long> before(ReadRequest.Builder start) {
        return cluster.read(start.setLimit(1).build()).thenApply(Wire::beforeFirst);
    }

    /** Fails with INVALID_REQUEST if the cursor exists, and was created for other records or as another kind. */
    CompletableFuture<DescribeCursorResponse> describe(boolean asQueue) {
        return cluster.describe(cursor()).thenApply(stored -> {
            if (stored.getShardsCount() > 0 && stored.getIsQueue() != asQueue) {
                throw failure(Kind.INVALID_REQUEST, (asQueue ? "is not" : "is") + " a work queue; use another name");
            }
            if (stored.getShardsCount() > 0 && !stored.getTag().equals(cursor().getTag())) {
                throw failure(
                        Kind.INVALID_REQUEST,
                        "consumes " + (stored.getTag().isEmpty() ? "all records" : "the tag " + stored.getTag())
                                + "; select the same records, or use another name");
            }
            return stored;
        });
    }

    /** Accepts the removals that a cursor or one of its shards has missed. */
    CompletableFuture<CursorResponse> skipRemoved(CursorName name) {
        return cluster.claim(ClaimCursorRequest.newBuilder()
                .setCursor(name)
                .setSkipRemoved(0)
                .build());
    }

    /** Skips the removed records that have caused a failure if the settings allow it, and otherwise counts an outage. */
    void recover(CursorName name, CairnException failure, Outage outage, Runnable then) {
        if (Failure.isGap(failure) && settings.skipsRemoved()) {
            loop.await(
                    skipRemoved(name),
                    _ -> {
                        problems.skippedRemoved(failure);
                        then.run();
                    },
                    again -> {
                        outage.failed(again);
                        then.run();
                    });
        } else {
            outage.failed(failure);
            then.run();
        }
    }

    /** A deleted cursor is not created again, because all records would then take effect again. */
    CairnException deleted() {
        return failure(Kind.NOT_FOUND, "was deleted");
    }

    private CairnException failure(Kind kind, String predicate) {
        return new CairnException(kind, Applied.NO, "the cursor " + cursor().getName() + " " + predicate, null);
    }
}

package io.cairn.client;

import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Calls;
import io.cairn.common.Shard;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The operations on a cursor, with all its shards, that do not consume it. {@link LogSource} documents them. */
record StoredCursor(LogSource source, String name) {
    void reset(Start start) {
        OptionalLong after = start.skipsRemovedAfter();
        List<CursorShard> shards = after.isPresent() && source.isPrefix() ? shards() : List.of();
        if (shards.size() <= 1) {
            source.calls.acquire(AcquireCursorRequest.newBuilder()
                    .setCursor(source.cursorName(name))
                    .setResetAfter(source.sequenceBefore(start)));
        } else if (shards.stream().anyMatch(CursorShard::getMissedRecords)
                || shards.stream().allMatch(shard -> shard.getAfter() <= after.getAsLong())) {
            skipRemoved(after.getAsLong());
        } else {
            throw failure(
                    Kind.REJECTED,
                    "has missed no records, and some of its shards are past " + after.getAsLong()
                            + "; to process records again, reset it without skipping removed records");
        }
    }

    void skipRemoved(long after) {
        claim(ClaimCursorRequest.newBuilder().setSkipRemoved(after));
    }

    void protect() {
        claim(ClaimCursorRequest.newBuilder().setProtect(true));
    }

    void reserve() {
        claim(ClaimCursorRequest.newBuilder().setReserve(true));
    }

    private void claim(ClaimCursorRequest.Builder step) {
        if (source.calls.claim(step.setCursor(source.cursorName(name))).getEpoch() == 0) {
            throw failure(Kind.NOT_FOUND, missing());
        }
    }

    Stream<LogRecord> pending() {
        DescribeCursorResponse stored = Calls.await(source.calls.describe(source.cursorName(name)));
        List<CursorShard> shards = stored.getShardsList();
        long slowest = shards.stream()
                .mapToLong(CursorShard::getAfter)
                .min()
                .orElseThrow(() -> failure(Kind.NOT_FOUND, missing()));
        if (stored.getIsQueue()) {
            throw failure(Kind.REJECTED, "is a work queue, whose jobs are not complete in order");
        }
        if (shards.stream().anyMatch(CursorShard::getMissedRecords)) {
            throw failure(Kind.TRIMMED, "has missed records that were trimmed or deleted");
        }
        return source.withTagOf(stored)
                .read(Start.skippingRemovedAfter(slowest))
                .filter(record -> record.sequence()
                        > shards.get(Shard.of(record.log(), shards.size()).index())
                                .getAfter());
    }

    private String missing() {
        return "does not exist on the " + (source.isPrefix() ? "prefix " : "log ") + source.text();
    }

    private List<CursorShard> shards() {
        return Calls.await(source.calls.shards(source.cursorName(name)));
    }

    private CairnException failure(Kind kind, String predicate) {
        return new CairnException(kind, CairnException.Applied.NO, "the cursor " + name + " " + predicate, null);
    }
}

package io.cairn.client;

import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorShard;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.SequenceRange;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Deadline;
import io.cairn.client.internal.Wire;
import io.cairn.client.internal.engine.Failure;
import io.cairn.common.Shard;
import io.cairn.common.concurrent.Backoff;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits until a cursor has committed the records of a source up to a sequence number. See {@link LogSource#awaitCursor}. */
record CursorWait(LogSource source, String cursor, long sequence) {
    /** The longest interval between polls of a cursor. Most waits are for one commit and finish earlier. */
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(200);

    /** The minimum time for the calls of the first poll, so that a timeout of zero still checks the cursor once. */
    private static final Duration FIRST_POLL_MIN = Duration.ofMillis(500);

    boolean await(Duration timeout) throws InterruptedException {
        Deadline polls = Deadline.after(timeout);
        Deadline calls = timeout.compareTo(FIRST_POLL_MIN) < 0 ? Deadline.after(FIRST_POLL_MIN) : polls;
        Backoff backoff = new Backoff(POLL_INTERVAL_MAX);
        while (sequence > 0 && !poll(calls)) {
            TimeUnit.NANOSECONDS.sleep(
                    Math.min(backoff.next().toNanos(), polls.left().toNanos()));
            if (polls.left().isZero()) {
                return false;
            }
        }
        return true;
    }

    private boolean poll(Deadline deadline) throws InterruptedException {
        try {
            // If cursors on several prefixes of the source have the name, the longest prefix is meant.
            Optional<Cursor.Info> info = get(source.cursorsAsync(), deadline).stream()
                    .filter(this::coversSource)
                    .max(Comparator.comparing((Cursor.Info found) -> !found.isPrefix())
                            .thenComparingInt(found -> found.logs().length()));
            return info.isPresent() && hasPassed(info.get(), deadline);
        } catch (TimeoutException e) {
            return false;
        } catch (CairnException e) {
            // Records are missing if the cursor has advanced since it was listed, and they were then removed.
            if (e.isTransient() || Failure.isGap(e)) {
                return false;
            }
            throw e;
        }
    }

    private boolean coversSource(Cursor.Info info) {
        return info.name().equals(cursor)
                && (info.isPrefix() ? source.text().startsWith(info.logs()) : !source.isPrefix());
    }

    private boolean hasPassed(Cursor.Info info, Deadline deadline) throws InterruptedException, TimeoutException {
        CursorName.Builder name = CursorName.newBuilder().setName(cursor);
        DescribeCursorResponse stored = get(
                source.calls.describe(
                        (info.isPrefix() ? name.setPrefix(info.logs()) : name.setLog(info.logs())).build()),
                deadline);
        List<CursorShard> shards = stored.getShardsList();
        boolean caughtUp =
                info.lag() == 0 && !info.lagIncomplete() && info.error().isEmpty();
        boolean passed = !shards.isEmpty();
        for (int index = 0; index < shards.size(); index++) {
            Shard shard = new Shard(index, shards.size());
            if (source.isPrefix() || shard.contains(source.text())) {
                requireNoDeadLetter(shards.get(index));
                passed = passed
                        && (caughtUp
                                || hasPassed(source.withTagOf(stored), shard, resumption(stored, index), deadline));
            }
        }
        return passed;
    }

    private void requireNoDeadLetter(CursorShard shard) {
        for (SequenceRange range : shard.getDeadLettersList()) {
            if (range.getFirst() <= sequence && sequence <= range.getLast()) {
                throw deadLetter(range);
            }
        }
    }

    private CairnException deadLetter(SequenceRange range) {
        boolean isCertain = range.getExact() || sequence == range.getFirst();
        String letter = "the record with the sequence number " + range.getFirst() + " became a dead letter";
        return new CairnException(
                CairnException.Kind.FAILED_PRECONDITION,
                isCertain ? CairnException.Applied.NO : CairnException.Applied.UNKNOWN,
                isCertain
                        ? "the cursor " + cursor + " has not processed all records up to " + sequence + ": " + letter
                        : "it is unknown whether the cursor " + cursor + " has processed the write " + sequence + ": "
                                + letter + ", and later ones may have; look for the write in the dead-letter log",
                null);
    }

    /** Only the cursor knows which removals concern it, because it may have a tag. */
    private static Start resumption(DescribeCursorResponse stored, int index) {
        CursorShard shard = stored.getShards(index);
        return Start.resume(
                shard.getAfter(), Math.max(shard.getChecked(), shard.getMissedRecords() ? 0 : stored.getEnd()));
    }

    /** Returns whether the source has no record in the shard that follows its position and must be waited for. */
    private boolean hasPassed(LogSource consumed, Shard shard, Start from, Deadline deadline)
            throws InterruptedException, TimeoutException {
        for (Start start = from; start.request().getAfter() < sequence; ) {
            ReadRequest.Builder request = consumed.request(start).setLimit(1);
            ReadResponse page = get(
                    source.calls.readAsync(source.isPrefix() ? request.setShard(Wire.shard(shard)) : request),
                    deadline);
            if (page.getRecordsCount() > 0 || page.getAfter() >= page.getEnd()) {
                return page.getRecordsCount() == 0 || page.getRecords(0).getSequence() > sequence;
            }
            start = Start.resume(page.getAfter(), page.getChecked());
        }
        return true;
    }

    private static <T> T get(CompletableFuture<T> call, Deadline deadline)
            throws InterruptedException, TimeoutException {
        try {
            return call.get(deadline.left().toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            return Calls.await(call);
        }
    }
}

package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.raft.LeaderRaftLog;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupCommitTest {
    /** Records each entry and keeps it in flight until the test completes it. */
    private static final class Log implements LeaderRaftLog {
        private record Appended(long term, List<Batch> batches, byte[] bytes, CompletableFuture<Void> settled) {}

        private long term = 5;
        private Duration roundTrip = Duration.ZERO;
        private RefusedException.Reason refusal;
        private final List<Appended> entries = new ArrayList<>();

        @Override
        public long term() {
            return term;
        }

        @Override
        public long leader() {
            return 1;
        }

        @Override
        public long roundTripNanos(long peer) {
            return roundTrip.toNanos();
        }

        @Override
        public CompletableFuture<?> append(long inTerm, Entry entry, byte[] bytes) throws RefusedException {
            if (refusal != null) {
                throw new RefusedException(refusal);
            }
            Appended next = new Appended(inTerm, entry.batches(), bytes, new CompletableFuture<>());
            entries.add(next);
            return next.settled();
        }

        private void land(int entry) {
            entries.get(entry).settled().complete(null);
        }
    }

    /** A log whose term advances as it is read, and whose appends complete immediately. */
    private static final class RestlessLog implements LeaderRaftLog {
        /** The term advances after this many reads, so some entries are appended before their term ends. */
        private static final int ASKED_IN_A_TERM = 4;

        private final AtomicLong asked = new AtomicLong();

        @Override
        public long term() {
            return asked.incrementAndGet() / ASKED_IN_A_TERM;
        }

        @Override
        public long leader() {
            return 1;
        }

        @Override
        public long roundTripNanos(long peer) {
            return 0;
        }

        @Override
        public CompletableFuture<?> append(long inTerm, Entry entry, byte[] bytes) {
            return CompletableFuture.completedFuture(null);
        }
    }

    private static final Duration ROUND_TRIP = Duration.ofMillis(3);

    private long holdNanos;
    private OptionalLong clusterMillis = OptionalLong.of(77);
    private final Log log = new Log();
    private final SimulatedTime time = new SimulatedTime();
    private final AtomicInteger wakes = new AtomicInteger();
    private final GroupCommit commit = new GroupCommit(
            log,
            () -> clusterMillis,
            MemoryPlan.DEFAULT,
            bytes -> holdNanos,
            time,
            time.newScheduler(),
            wakes::incrementAndGet);

    private static Batch batch(long origin, int valueBytes) {
        return new Batch(
                origin, 1, 1, 1, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[valueBytes])))));
    }

    private CompletableFuture<Void> append(long term, Batch batch) {
        return commit.append(new Proposed(term, 0, batch, BatchCodec.encode(batch)));
    }

    @Test
    void shouldAppendImmediatelyWhenNothingIsInFlight() throws Exception {
        assertTrue(append(5, batch(2, 1)).isDone());
        assertEquals(
                new Entry(77, List.of(batch(2, 1))),
                EntryCodec.decode(ByteBuffer.wrap(log.entries.get(0).bytes())));
        assertEquals(5, log.entries.get(0).term());
    }

    @Test
    void shouldPutAllThatWaitedIntoTheNextEntry() throws Exception {
        append(5, batch(1, 1));
        CompletableFuture<Void> second = append(5, batch(2, 1));
        CompletableFuture<Void> third = append(5, batch(3, 1));
        assertEquals(1, log.entries.size(), "one entry in flight");
        assertFalse(second.isDone());
        log.land(0);
        assertEquals(1, log.entries.size(), "the thread that ends a flight must not append");
        assertEquals(1, wakes.get());
        commit.pump();
        assertEquals(List.of(batch(2, 1), batch(3, 1)), log.entries.get(1).batches());
        assertTrue(second.isDone() && third.isDone());
        assertEquals(
                new Entry(77, log.entries.get(1).batches()),
                EntryCodec.decode(ByteBuffer.wrap(log.entries.get(1).bytes())));
    }

    private CompletableFuture<Void> appendAfter(long after, long sequence) {
        Batch batch = new Batch(2, 1, 1, sequence, batch(2, 1).commands());
        return commit.append(new Proposed(log.term, after, batch, BatchCodec.encode(batch)));
    }

    private List<Long> sequences() {
        return log.entries.stream()
                .flatMap(entry -> entry.batches().stream())
                .map(Batch::sequence)
                .toList();
    }

    @Test
    void shouldSpreadEntriesOverTheRoundTripToDistantPeers() {
        Duration interval = Duration.ofMillis(3);
        log.roundTrip = interval.multipliedBy(Pipelining.DEPTH_MAX);
        append(5, batch(1, 1));

        for (int sent = 1; sent < Pipelining.DEPTH_MAX; sent++) {
            append(5, batch(1, 1));
            append(5, batch(2, 1));
            assertEquals(sent, log.entries.size());
            time.advance(interval);
            assertEquals(sent, wakes.get());
            commit.pump();
            assertEquals(2, log.entries.get(sent).batches().size());
        }

        CompletableFuture<Void> beyond = append(5, batch(1, 1));
        time.advance(interval);
        commit.pump();
        assertFalse(beyond.isDone(), "the window is full");
        log.land(0);
        commit.pump();
        assertTrue(beyond.isDone());
    }

    @Test
    void shouldMakeFewerEntriesWhenThePeersAreSlowToProcessThem() {
        log.roundTrip = Duration.ofMillis(50);
        append(5, batch(1, 1));
        time.advance(log.roundTrip.plusMillis(40));
        log.land(0);
        append(5, batch(1, 1));

        CompletableFuture<Void> next = append(5, batch(1, 1));
        time.advance(Duration.ofMillis(19));
        commit.pump();
        assertFalse(next.isDone());
        time.advance(Duration.ofMillis(1));
        commit.pump();
        assertTrue(next.isDone());
    }

    @Test
    void shouldSendFullEntriesImmediatelyUpToTheBytesOfTheWindow() {
        log.roundTrip = Duration.ofMillis(50);

        IntStream.range(0, Pipelining.DEPTH_MAX).forEach(i -> append(5, batch(1, 2 << 20)));

        assertEquals(Pipelining.BYTES_MAX / (2 << 20), log.entries.size());
    }

    @Test
    void shouldHoldABatchUntilItsPredecessorIsInTheLog() {
        appendAfter(2, 3);
        appendAfter(1, 2);
        assertEquals(List.of(), sequences());

        appendAfter(0, 1);

        assertEquals(List.of(1L, 2L, 3L), sequences());
    }

    @Test
    void shouldNotCountAPredecessorThatTheLogRejectedOrThatIsOfAnEarlierTerm() {
        appendAfter(0, 1);
        log.term++;
        log.refusal = RefusedException.Reason.NOT_READY;
        appendAfter(0, 1);
        log.refusal = null;

        assertFalse(appendAfter(1, 2).isDone());
    }

    @Test
    void shouldDropABatchWhosePredecessorNeverComes() {
        CompletableFuture<Void> orphan = appendAfter(1, 2);

        time.advance(ProposalLimits.FORWARD_TIMEOUT);
        commit.pump();

        assertRefused(RefusedException.Reason.TOO_BUSY, orphan);
    }

    @Test
    void shouldKeepRoomForThePredecessorOfAllThatWait() {
        IntStream.range(0, ProposalLimits.WAITING_BATCHES_MAX).forEach(i -> appendAfter(i + 1, i + 2));

        appendAfter(0, 1);

        assertEquals(1 + ProposalLimits.WAITING_BATCHES_MAX / 2, sequences().size());
    }

    /** Appends a batch of ten commands from each of the origins. */
    private void appendTens(long... origins) {
        for (long origin : origins) {
            Batch ten = new Batch(
                    origin,
                    1,
                    1,
                    1,
                    Collections.nCopies(10, Put.of(Bytes.utf8("k"), Bytes.EMPTY)).stream()
                            .map(Envelope::of)
                            .toList());
            commit.append(new Proposed(5, 0, ten, BatchCodec.encode(ten)));
        }
    }

    @Test
    void shouldWaitForThePeerWhoseBatchJustCompleted() {
        appendTens(1, 2, 3);
        time.advance(ROUND_TRIP);
        log.land(0);
        commit.pump();
        assertEquals(1, log.entries.size());
        appendTens(1);
        assertEquals(
                List.of(2L, 3L, 1L),
                log.entries.get(1).batches().stream().map(Batch::origin).toList());
    }

    @Test
    void shouldWaitForTheClientsOfTheLastEntryAtWhicheverPeersTheyReturn() {
        appendTens(1, 2);
        time.advance(ROUND_TRIP);
        log.land(0);

        commit.append(new Proposed(5, 0, batch(1, 1), BatchCodec.encode(batch(1, 1))));
        assertEquals(1, log.entries.size(), "only one of ten is back");
        appendTens(3);
        assertEquals(3, log.entries.get(1).batches().size());
    }

    @Test
    void shouldWakeTheProposerWhenLingeringEnds() {
        appendTens(1, 2);
        time.advance(ROUND_TRIP);
        log.land(0);
        commit.pump();
        assertEquals(1, log.entries.size());
        wakes.set(0);

        time.advance(ProposalLimits.LINGER);

        assertEquals(1, wakes.get());
        commit.pump();
        assertEquals(2, log.entries.size());
    }

    @Test
    void shouldDelayTheNextEntryWhileWritesAreThrottled() {
        holdNanos = TimeUnit.MILLISECONDS.toNanos(300);
        append(5, batch(1, 1));
        append(5, batch(2, 1));
        log.land(0);
        commit.pump();
        assertEquals(1, log.entries.size(), "still held");
        wakes.set(0);
        time.advance(Duration.ofNanos(holdNanos - 1));
        assertEquals(0, wakes.get());
        time.advance(Duration.ofNanos(1));
        assertEquals(1, wakes.get());
        commit.pump();
        assertEquals(2, log.entries.size());
    }

    @Test
    void shouldNotWakeTheProposerWhenNothingWaits() {
        append(5, batch(1, 1));
        log.land(0);
        assertEquals(0, wakes.get());
    }

    @Test
    void shouldKeepEntriesWithinTheirLimit() {
        fillWindow();
        IntStream.range(0, 5).forEach(i -> append(5, batch(i, 900_000)));
        int entry = 0;
        while (entry < log.entries.size()) {
            assertTrue(log.entries.get(entry).bytes().length < ProposalLimits.ENTRY_BYTES_GOAL + (1 << 16));
            log.land(entry++);
            commit.pump();
        }
        assertEquals(4 + 3, log.entries.size());
    }

    @Test
    void shouldOverlapFourLargeEntries() {
        fillWindow();
        append(5, batch(1, ProposalLimits.LINGER_BYTES_MAX));
        assertEquals(4, log.entries.size());

        log.land(0);
        commit.pump();
        assertEquals(5, log.entries.size());
    }

    private void fillWindow() {
        IntStream.range(0, 4).forEach(i -> append(5, batch(10 + i, ProposalLimits.LINGER_BYTES_MAX)));
    }

    @Test
    void shouldRejectWhatWasMadeForAnotherTerm() {
        assertRefused(RefusedException.Reason.WRONG_TERM, append(4, batch(1, 1)));
        assertRefused(RefusedException.Reason.WRONG_TERM, append(6, batch(1, 1)));
        assertTrue(log.entries.isEmpty());
        assertTrue(append(5, batch(1, 1)).isDone(), "nothing may be left in flight by a refusal");
        assertEquals(1, log.entries.size());
    }

    @Test
    void shouldNotWaitInANewTermForAnEntryOfAnOldOne() {
        append(5, batch(1, 1));
        CompletableFuture<Void> old = append(5, batch(2, 1));
        log.term = 7;
        assertTrue(append(7, batch(1, 1)).isDone());
        assertRefused(RefusedException.Reason.WRONG_TERM, old);
        append(7, batch(3, 1));
        assertEquals(2, log.entries.size(), "of the new term one is in flight");
        log.land(0);
        commit.pump();
        assertEquals(2, log.entries.size(), "the old entry's end is not the new one's");
        log.land(1);
        commit.pump();
        assertEquals(3, log.entries.size());
    }

    @Test
    void shouldRejectABatchWhileTheTimeIsNotKnown() {
        clusterMillis = OptionalLong.empty();

        assertRefused(RefusedException.Reason.NOT_READY, append(5, batch(1, 1)));
    }

    @Test
    void shouldPassOnTheLogsRejectionAndContinue() {
        log.refusal = RefusedException.Reason.NOT_READY;
        assertRefused(RefusedException.Reason.NOT_READY, append(5, batch(1, 1)));
        log.refusal = null;
        assertTrue(append(5, batch(1, 1)).isDone());
        assertEquals(1, log.entries.size());
    }

    @Test
    void shouldRejectMoreThanMayWait() {
        append(5, batch(1, 1));
        for (int i = 0; i < ProposalLimits.WAITING_BATCHES_MAX; i++) {
            append(5, batch(2, 1));
        }
        assertRefused(RefusedException.Reason.TOO_BUSY, append(5, batch(3, 1)));
        log.land(0);
        commit.pump();
        append(5, batch(3, 1));
        log.land(1);
        commit.pump();
        assertArrayEquals(new int[] {1, ProposalLimits.WAITING_BATCHES_MAX, 1}, sizes());
    }

    /** A queue bounded only by count would exceed the heap if filled with maximum-size requests. */
    @Test
    void shouldBoundWhatWaitsInBytes() {
        fillWindow();
        byte[] large = new byte[8 << 20];
        int taken = 0;
        while (!commit.append(new Proposed(5, 0, batch(2, 1), large)).isDone()) {
            taken++;
        }
        assertEquals(MemoryPlan.DEFAULT.batchBytes() / large.length, taken);
        log.land(0);
        commit.pump();
        assertFalse(commit.append(new Proposed(5, 0, batch(2, 1), large)).isDone(), "there is room again");
    }

    /** Terms change while several threads append. */
    @Test
    void shouldForgetNoBatchWhenTwoTermsTakeConcurrently() throws Exception {
        int threads = 3;
        RestlessLog restless = new RestlessLog();
        GroupCommit racing = new GroupCommit(
                restless,
                () -> OptionalLong.of(77),
                MemoryPlan.DEFAULT,
                bytes -> 0,
                time,
                time.newScheduler(),
                () -> {});
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            List<Future<List<CompletableFuture<Void>>>> appenders = IntStream.range(0, threads)
                    .mapToObj(i -> pool.submit(() -> appendMany(racing, batch(i, 1))))
                    .toList();
            List<CompletableFuture<Void>> all = new ArrayList<>();
            for (Future<List<CompletableFuture<Void>>> appender : appenders) {
                all.addAll(appender.get(5, TimeUnit.MINUTES));
            }
            // Flush batches that arrived just as the last thread was leaving.
            racing.pump();
            assertEquals(0, all.stream().filter(f -> !f.isDone()).count(), "without an answer, of " + all.size());
        } finally {
            pool.shutdownNow();
        }
    }

    private static List<CompletableFuture<Void>> appendMany(GroupCommit commit, Batch batch) {
        byte[] bytes = BatchCodec.encode(batch);
        return IntStream.range(0, 50_000)
                .mapToObj(i -> commit.append(new Proposed(commit.term(), 0, batch, bytes)))
                .toList();
    }

    private int[] sizes() {
        return log.entries.stream().mapToInt(e -> e.batches().size()).toArray();
    }

    private static void assertRefused(RefusedException.Reason reason, CompletableFuture<Void> appended) {
        Throwable failure =
                assertThrows(CompletionException.class, appended::join).getCause();
        assertEquals(reason, assertInstanceOf(RefusedException.class, failure).reason());
    }
}

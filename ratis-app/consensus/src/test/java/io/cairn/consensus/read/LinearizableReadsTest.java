package io.cairn.consensus.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.peer.ScriptedTransport.Sent;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.BarrierResponse;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follower reads; {@link ReadIndexTest} covers the leader's side. */
class LinearizableReadsTest {
    private static final Duration TIMEOUT = ReadLimits.REQUEST_TIMEOUT.plus(ReadLimits.POLL_INTERVAL);

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private final ScriptedTransport transport = new ScriptedTransport();
    private AppliedEntries applied;
    private LinearizableReads reads;

    private boolean cutOff;
    private Executor starter = Runnable::run;
    private final List<String> explained = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime();

    @BeforeEach
    void follow() throws IOException {
        applied = new AppliedEntries(directory);
        applied.configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", true)));
        raft.leader = 2;
        reads = reads(time);
    }

    private LinearizableReads reads(Clock clock) {
        return new LinearizableReads(
                applied.progress().appliedIndex(),
                new ReadIndex(1, raft, applied.progress(), transport.calls()),
                () -> cutOff,
                new SlowRequests(Duration.ZERO, time, explained::add),
                clock,
                time.newScheduler(),
                task -> starter.execute(task));
    }

    @Test
    void shouldRejectReadsWhileItAcceptsNoEntries() {
        cutOff = true;
        assertEquals(UnavailableException.Reason.NOT_READY, failure(reads.linearizable()));
    }

    @Test
    void shouldLetReadsJoinARequestThatIsNotSentYet() throws Exception {
        List<Runnable> starts = new ArrayList<>();
        starter = starts::add;
        CompletableFuture<Long> first = reads.linearizable();
        CompletableFuture<Long> second = reads.linearizable();
        starts.remove(0).run();
        CompletableFuture<Long> late = reads.linearizable();

        answer(transport.next(), applied.last());

        assertEquals(List.of(true, true, false), List.of(first.isDone(), second.isDone(), late.isDone()));
    }

    @AfterEach
    void close() {
        reads.close();
        applied.close();
    }

    private static void answer(Sent call, long index) {
        call.answer(PeerResponse.newBuilder()
                .setBarrier(BarrierResponse.newBuilder().setIndex(index)));
    }

    private static UnavailableException.Reason failure(CompletableFuture<?> read) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> read.get(60, TimeUnit.SECONDS));
        return ((UnavailableException) e.getCause()).reason();
    }

    @Test
    void shouldWaitUntilItHasAppliedTheReadIndex() throws Exception {
        CompletableFuture<Long> read = reads.linearizable();
        time.advance(Duration.ofMillis(2));
        answer(transport.next(), applied.last() + 1);
        assertFalse(read.isDone());
        time.advance(Duration.ofMillis(3));
        applied.put("x");
        assertEquals(applied.last(), read.get(60, TimeUnit.SECONDS));
        assertEquals(
                List.of("slow: 1 linearizable read took up to 5 ms: 0 ms until the read index was requested, then 2 ms"
                        + " for the response and 3 ms to apply up to it"),
                explained);
    }

    /**
     * The leader may count the term in a request as this peer's confirmation of its leadership, so each request must
     * carry the current term.
     */
    @Test
    void shouldSendItsCurrentTermWithEveryRound() throws Exception {
        raft.term = 7;
        CompletableFuture<Long> first = reads.linearizable();
        Sent alone = transport.next();
        assertEquals(7, alone.request().getBarrier().getTerm());
        CompletableFuture<Long> second = reads.linearizable();
        reads.linearizable();
        raft.term = 8;
        answer(alone, applied.last());
        first.get(60, TimeUnit.SECONDS);
        Sent together = transport.next();
        assertEquals(8, together.request().getBarrier().getTerm());
        answer(together, applied.last());
        second.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldQueryTheNextLeaderWhenTheIndexOfTheLastIsNotReached() throws Exception {
        CompletableFuture<Long> read = reads.linearizable();
        answer(transport.next(), applied.last() + 5);
        time.advance(ReadLimits.POLL_INTERVAL);
        assertTrue(transport.sent.isEmpty());

        raft.term++;
        time.advance(ReadLimits.POLL_INTERVAL);
        answer(transport.next(), applied.last());

        read.get(60, TimeUnit.SECONDS);
    }

    /** For example, the host of the former leader has lost power, so the call would fail only at its timeout. */
    @Test
    void shouldQueryTheNextLeaderWithoutWaitingForTheResponseOfTheLast() throws Exception {
        CompletableFuture<Long> sent = reads.linearizable();
        Sent unanswered = transport.next();
        CompletableFuture<Long> queued = reads.linearizable();
        time.advance(Duration.ofSeconds(1));
        assertTrue(transport.sent.isEmpty());

        raft.term++;
        time.advance(ReadLimits.POLL_INTERVAL.plus(ReadLimits.RETRY_AFTER));
        assertEquals(1, transport.sent.size());
        answer(unanswered, applied.last());
        assertEquals(List.of(false, false), List.of(sent.isDone(), queued.isDone()));

        answer(transport.next(), applied.last());
        answer(transport.next(), applied.last());
        assertEquals(List.of(true, true), List.of(sent.isDone(), queued.isDone()));
    }

    @Test
    void shouldRetryWhenTheLeaderFailsOrRejects() throws Exception {
        CompletableFuture<Long> read = reads.linearizable();
        transport.next().fail();
        time.advance(ReadLimits.RETRY_AFTER);
        transport
                .next()
                .answer(PeerResponse.newBuilder()
                        .setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_LEADER)));
        raft.leader = 0;
        time.advance(Duration.ofMillis(60));
        raft.leader = 3;
        time.advance(ReadLimits.RETRY_AFTER);
        Sent third = transport.next();
        assertEquals(3, third.request().getTarget());
        answer(third, applied.last());
        read.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldTimeOutWithoutALeader() {
        raft.leader = 0;
        CompletableFuture<Long> read = reads.linearizable();

        time.advance(ReadLimits.REQUEST_TIMEOUT.minusNanos(1));
        assertFalse(read.isDone());
        time.advance(ReadLimits.POLL_INTERVAL);

        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(read));
    }

    @Test
    void shouldGiveUpWhenItsApplyDoesNotGetThere() throws Exception {
        CompletableFuture<Long> read = reads.linearizable();
        answer(transport.next(), applied.last() + 1);
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.NOT_READY, failure(read));
    }

    /** Two reads share a round; the older one must not wait until the newer one's deadline. */
    @Test
    void shouldGiveEachReadItsOwnDeadline() throws Exception {
        reads.linearizable().cancel(false);
        Sent request = transport.next();
        CompletableFuture<Long> older = reads.linearizable();
        time.advance(Duration.ofSeconds(2));
        CompletableFuture<Long> younger = reads.linearizable();
        answer(request, applied.last());
        answer(transport.next(), applied.last() + 1);
        time.advance(TIMEOUT.minusSeconds(2));

        assertEquals(UnavailableException.Reason.NOT_READY, failure(older));
        assertFalse(younger.isDone(), "it has more time");
        applied.put("x");
        younger.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldGiveUpAtItsDeadlineWhileTheLeaderIsSilent() throws Exception {
        CompletableFuture<Long> asked = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<Long> queued = reads.linearizable();
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(asked));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(queued));
        answer(request, applied.last());
        assertTrue(asked.isCompletedExceptionally(), "the late answer changes nothing");
    }

    @Test
    void shouldJoinTheNextRoundNotTheOneInFlight() throws Exception {
        CompletableFuture<Long> first = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<Long> second = reads.linearizable();
        CompletableFuture<Long> third = reads.linearizable();
        answer(request, applied.last());
        first.get(60, TimeUnit.SECONDS);
        assertFalse(second.isDone(), "its request was asked before the read came");
        answer(transport.next(), applied.last());
        second.get(60, TimeUnit.SECONDS);
        third.get(60, TimeUnit.SECONDS);
        assertTrue(transport.sent.isEmpty());
    }

    @Test
    void shouldFailWhatWaitsWhenItStops() throws Exception {
        CompletableFuture<Long> asked = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<Long> waiting = reads.linearizable();
        raft.leader = 0;
        request.fail();
        reads.close();
        assertEquals(UnavailableException.Reason.STOPPED, failure(waiting));
        assertEquals(UnavailableException.Reason.STOPPED, failure(asked));
        assertEquals(UnavailableException.Reason.STOPPED, failure(reads.linearizable()));
    }

    @Test
    void shouldFailAReadThatIsBetweenQueueAndRoundWhenItStops() throws Exception {
        AtomicReference<Runnable> atNextReading = new AtomicReference<>(() -> {});
        Clock clock = (Clock) Proxy.newProxyInstance(
                Clock.class.getClassLoader(), new Class<?>[] {Clock.class}, (proxy, method, arguments) -> {
                    atNextReading.getAndSet(() -> {}).run();
                    return method.invoke(time, arguments);
                });
        reads = reads(clock);
        // The clock is read when a read is queued, and again after its round has drained the queue.
        atNextReading.set(() -> atNextReading.set(reads::close));

        assertTrue(reads.linearizable().isCompletedExceptionally());
    }

    private String staleness(CompletableFuture<?> read) {
        time.advance(ReadLimits.PROOF_TIMEOUT.plus(ReadLimits.POLL_INTERVAL));
        ExecutionException e = assertThrows(ExecutionException.class, () -> read.get(60, TimeUnit.SECONDS));
        return assertInstanceOf(TooStaleException.class, e.getCause()).getMessage();
    }

    @Test
    void shouldQueryTheLeaderOnlyWhenTheLastProofIsOlderThanAReaderAllows() throws Exception {
        CompletableFuture<Long> first = reads.fresh(Duration.ofHours(1));
        answer(transport.next(), applied.last());
        first.get(60, TimeUnit.SECONDS);
        reads.fresh(Duration.ofHours(1)).get(60, TimeUnit.SECONDS);
        assertTrue(transport.sent.isEmpty(), "the proof will do");
        time.advance(Duration.ofNanos(1));
        CompletableFuture<Long> strict = reads.fresh(Duration.ZERO);
        answer(transport.next(), applied.last() + 1);
        assertFalse(strict.isDone());
        applied.put("x");
        assertEquals(applied.last(), strict.get(60, TimeUnit.SECONDS));
    }

    /** The response does not cover entries committed while it was in flight. */
    @Test
    void shouldCountTheAgeOfAProofFromTheRequest() throws Exception {
        CompletableFuture<Long> first = reads.linearizable();
        Sent request = transport.next();
        time.advance(Duration.ofMillis(60));
        answer(request, applied.last());
        first.get(60, TimeUnit.SECONDS);
        CompletableFuture<Long> bounded = reads.fresh(Duration.ofMillis(50));
        answer(transport.next(), applied.last());
        bounded.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldRejectWhatItCannotProve() {
        assertEquals(
                "cairn: this peer has not been up to date since it started, but the read allows 5000 ms;"
                        + " use another peer, or raise the staleness bound",
                staleness(reads.fresh(Duration.ofSeconds(5))));
    }

    /** The leader's response proves freshness only after this peer has applied the read index. */
    @Test
    void shouldNotCountAnUnappliedReadIndexAsAProof() throws Exception {
        CompletableFuture<Long> behind = reads.fresh(Duration.ofHours(1));
        answer(transport.next(), applied.last() + 1);
        assertTrue(staleness(behind).startsWith("cairn: this peer has not been up to date since it started"));
    }
}

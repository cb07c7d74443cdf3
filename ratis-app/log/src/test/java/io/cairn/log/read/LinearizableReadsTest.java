package io.cairn.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.log.Reads.TooStaleException;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.AppliedEntries;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.ScriptedTransport;
import io.cairn.log.peer.ScriptedTransport.Sent;
import io.cairn.log.proto.BarrierResponse;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.ScriptedLog;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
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

    private final ScriptedLog log = new ScriptedLog();
    private final ScriptedTransport transport = new ScriptedTransport();
    private AppliedEntries applied;
    private LinearizableReads reads;

    private boolean cutOff;
    private final List<String> explained = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime();

    @BeforeEach
    void follow() throws IOException {
        applied = new AppliedEntries(directory);
        applied.configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", true)));
        log.leader = 2;
        reads = reads(time);
    }

    private LinearizableReads reads(Clock clock) {
        return new LinearizableReads(
                applied.store(),
                applied.progress().appliedIndex(),
                new ReadIndex(1, log, applied.progress(), transport.calls()),
                () -> cutOff,
                new SlowRequests(Duration.ZERO, time, explained::add),
                clock,
                time.newScheduler());
    }

    @Test
    void shouldRejectReadsWhileItAcceptsNoEntries() {
        cutOff = true;
        assertEquals(UnavailableException.Reason.NOT_READY, failure(reads.linearizable()));
        reads.local().close();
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

    private static UnavailableException.Reason failure(CompletableFuture<?> view) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> view.get(60, TimeUnit.SECONDS));
        return ((UnavailableException) e.getCause()).reason();
    }

    @Test
    void shouldWaitUntilItsOwnViewReachedTheLeadersIndex() throws Exception {
        CompletableFuture<View> view = reads.linearizable();
        time.advance(Duration.ofMillis(2));
        answer(transport.next(), applied.last() + 1);
        assertFalse(view.isDone());
        time.advance(Duration.ofMillis(3));
        applied.put("x");
        try (View found = view.get(60, TimeUnit.SECONDS)) {
            assertEquals(2, found.revision(), "the view holds the entry");
        }
        assertEquals(
                List.of("slow: 1 linearizable read took up to 5 ms: 0 ms until the read index was requested, then 2 ms"
                        + " for the response and 3 ms to apply up to it"),
                explained);
    }

    /** The leader may count the term as this peer's confirmation, so it must be as recent as the request. */
    @Test
    void shouldSendItsCurrentTermWithEveryRound() throws Exception {
        log.term = 7;
        CompletableFuture<View> first = reads.linearizable();
        Sent alone = transport.next();
        assertEquals(7, alone.request().getBarrier().getTerm());
        CompletableFuture<View> second = reads.linearizable();
        reads.linearizable().thenAccept(View::close);
        log.term = 8;
        answer(alone, applied.last());
        first.get(60, TimeUnit.SECONDS).close();
        Sent together = transport.next();
        assertEquals(8, together.request().getBarrier().getTerm());
        answer(together, applied.last());
        second.get(60, TimeUnit.SECONDS).close();
    }

    @Test
    void shouldAskTheNextLeaderWhenTheIndexOfTheLastIsNotReached() throws Exception {
        CompletableFuture<View> view = reads.linearizable();
        answer(transport.next(), applied.last() + 5);
        time.advance(ReadLimits.POLL_INTERVAL);
        assertTrue(transport.sent.isEmpty());

        log.term++;
        time.advance(ReadLimits.POLL_INTERVAL);
        answer(transport.next(), applied.last());

        view.get(60, TimeUnit.SECONDS).close();
    }

    @Test
    void shouldRetryWhenTheLeaderFailsOrRejects() throws Exception {
        CompletableFuture<View> view = reads.linearizable();
        transport.next().fail();
        time.advance(ReadLimits.RETRY_AFTER);
        transport
                .next()
                .answer(PeerResponse.newBuilder()
                        .setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_LEADER)));
        log.leader = 0;
        time.advance(Duration.ofMillis(60));
        log.leader = 3;
        time.advance(ReadLimits.RETRY_AFTER);
        Sent third = transport.next();
        assertEquals(3, third.request().getTarget());
        answer(third, applied.last());
        view.get(60, TimeUnit.SECONDS).close();
    }

    @Test
    void shouldTimeOutWithoutALeader() {
        log.leader = 0;
        CompletableFuture<View> view = reads.linearizable();

        time.advance(ReadLimits.REQUEST_TIMEOUT.minusNanos(1));
        assertFalse(view.isDone());
        time.advance(ReadLimits.POLL_INTERVAL);

        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(view));
    }

    @Test
    void shouldGiveUpWhenItsApplyDoesNotGetThere() throws Exception {
        CompletableFuture<View> view = reads.linearizable();
        answer(transport.next(), applied.last() + 1);
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.NOT_READY, failure(view));
    }

    /** Two reads share a round; the older one must not wait until the newer one's deadline. */
    @Test
    void shouldGiveEachReadItsOwnDeadline() throws Exception {
        reads.linearizable().cancel(false);
        Sent request = transport.next();
        CompletableFuture<View> older = reads.linearizable();
        time.advance(Duration.ofSeconds(2));
        CompletableFuture<View> younger = reads.linearizable();
        answer(request, applied.last());
        answer(transport.next(), applied.last() + 1);
        time.advance(TIMEOUT.minusSeconds(2));

        assertEquals(UnavailableException.Reason.NOT_READY, failure(older));
        assertFalse(younger.isDone(), "it has more time");
        applied.put("x");
        younger.get(60, TimeUnit.SECONDS).close();
    }

    @Test
    void shouldGiveUpAtItsDeadlineWhileTheLeaderIsSilent() throws Exception {
        CompletableFuture<View> asked = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<View> queued = reads.linearizable();
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(asked));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(queued));
        answer(request, applied.last());
        assertTrue(asked.isCompletedExceptionally(), "the late answer changes nothing");
    }

    @Test
    void shouldJoinTheNextRoundNotTheOneInFlight() throws Exception {
        CompletableFuture<View> first = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<View> second = reads.linearizable();
        CompletableFuture<View> third = reads.linearizable();
        answer(request, applied.last());
        first.get(60, TimeUnit.SECONDS).close();
        assertFalse(second.isDone(), "its request was asked before the read came");
        answer(transport.next(), applied.last());
        second.get(60, TimeUnit.SECONDS).close();
        third.get(60, TimeUnit.SECONDS).close();
        assertTrue(transport.sent.isEmpty());
    }

    /** A leaked view would pin a RocksDB snapshot forever and still be open when the store closes. */
    @Test
    void shouldCloseTheViewOfAReadThatWasCancelled() throws Exception {
        CompletableFuture<View> view = reads.linearizable();
        Sent request = transport.next();
        assertTrue(view.cancel(false));
        answer(request, applied.last());
        reads.close();
        applied.close();
        // The database can be reopened only when no view holds it.
        Store.open(directory.resolve("store"), StoreOptions.DEFAULTS).close();
    }

    @Test
    void shouldFailWhatWaitsWhenItStops() throws Exception {
        CompletableFuture<View> asked = reads.linearizable();
        Sent request = transport.next();
        CompletableFuture<View> waiting = reads.linearizable();
        log.leader = 0;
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
        // A read takes the time when it is queued, and its round after it has emptied the queue.
        atNextReading.set(() -> atNextReading.set(reads::close));

        assertTrue(reads.linearizable().isCompletedExceptionally());
    }

    private String staleness(CompletableFuture<?> view) {
        time.advance(ReadLimits.PROOF_TIMEOUT.plus(ReadLimits.POLL_INTERVAL));
        ExecutionException e = assertThrows(ExecutionException.class, () -> view.get(60, TimeUnit.SECONDS));
        return assertInstanceOf(TooStaleException.class, e.getCause()).getMessage();
    }

    @Test
    void shouldAskTheLeaderOnlyWhenTheLastProofIsOlderThanAReaderAllows() throws Exception {
        CompletableFuture<View> first = reads.fresh(Duration.ofHours(1));
        answer(transport.next(), applied.last());
        first.get(60, TimeUnit.SECONDS).close();
        reads.fresh(Duration.ofHours(1)).get(60, TimeUnit.SECONDS).close();
        assertTrue(transport.sent.isEmpty(), "the proof will do");
        time.advance(Duration.ofNanos(1));
        CompletableFuture<View> strict = reads.fresh(Duration.ZERO);
        answer(transport.next(), applied.last() + 1);
        assertFalse(strict.isDone());
        applied.put("x");
        try (View found = strict.get(60, TimeUnit.SECONDS)) {
            assertEquals(2, found.revision());
        }
    }

    /** The response does not cover entries committed while it was in flight. */
    @Test
    void shouldCountTheAgeOfAProofFromTheRequest() throws Exception {
        CompletableFuture<View> first = reads.linearizable();
        Sent request = transport.next();
        time.advance(Duration.ofMillis(60));
        answer(request, applied.last());
        first.get(60, TimeUnit.SECONDS).close();
        CompletableFuture<View> bounded = reads.fresh(Duration.ofMillis(50));
        answer(transport.next(), applied.last());
        bounded.get(60, TimeUnit.SECONDS).close();
    }

    @Test
    void shouldRejectWhatItCannotProve() {
        assertEquals(
                "cairn: this peer has not been up to date since it started, the read allows 5000 ms; ask another peer, or"
                        + " allow more",
                staleness(reads.fresh(Duration.ofSeconds(5))));
    }

    /** The proof requires applying: the leader's response alone says nothing about this peer's state. */
    @Test
    void shouldNotCountAnUnappliedReadIndexAsAProof() throws Exception {
        CompletableFuture<View> behind = reads.fresh(Duration.ofHours(1));
        answer(transport.next(), applied.last() + 1);
        assertTrue(staleness(behind).startsWith("cairn: this peer has not been up to date since it started"));
    }

    @Test
    void shouldCloseTheViewThatIsTooOld() throws Exception {
        CompletableFuture<View> bounded = reads.fresh(Duration.ZERO);
        answer(transport.next(), applied.last());
        bounded.get(60, TimeUnit.SECONDS).close();
        reads.close();
        applied.close();
        Store.open(directory.resolve("store"), StoreOptions.DEFAULTS).close();
    }
}

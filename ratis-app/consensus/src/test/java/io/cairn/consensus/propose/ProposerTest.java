package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.peer.ScriptedTransport.Sent;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProposeResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.BatchResult.SkipReason;
import io.cairn.store.keys.Put;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ProposerTest {
    private static final long SELF = 1;
    private static final Duration QUIET = Duration.ofMillis(200);
    private static final Duration ROUND_TRIP = Duration.ofMillis(3);
    private static final Duration INTERVAL = ROUND_TRIP.dividedBy(BatchPolicy.BATCHES_PER_LATENCY);
    private static final Duration TIMEOUT =
            ProposalLimits.REQUEST_TIMEOUT.plus(ProposalLimits.POLL_INTERVAL.multipliedBy(2));

    private final SimulatedProposer peer = new SimulatedProposer();
    private final SimulatedTime time = peer.time;
    private final ScriptedRaft raft = peer.raft;
    private final ScriptedTransport transport = peer.transport;
    private UnavailableException.Reason refusal;
    private final Proposer proposer = peer.create(Admissions.unless(() -> refusal));

    @AfterEach
    void stop() {
        proposer.close();
    }

    private CompletableFuture<Outcome> put(String key) {
        return proposer.propose(Put.of(Bytes.utf8(key), Bytes.utf8("v")));
    }

    private void lead(long term, long leader) {
        raft.term = term;
        raft.leader = leader;
        peer.loop.wake();
    }

    /** Returns the next batch, which must be appended without the clock advancing. */
    private Proposed appended() {
        time.advance(Duration.ZERO);
        Proposed next = raft.appended.poll();
        assertNotNull(next, "nothing was appended");
        return next;
    }

    /** Returns the next call, which must be made without the clock advancing. */
    private Sent forwarded() {
        time.advance(Duration.ZERO);
        Sent next = transport.sent.poll();
        assertNotNull(next, "nothing was forwarded");
        return next;
    }

    private <T> T after(Duration wait, Queue<T> queue) {
        time.advance(wait);
        return queue.poll();
    }

    private Batch sent(Sent call) throws Exception {
        return BatchCodec.decode(call.request().getPropose().getBatch().toByteArray());
    }

    private static BatchResult executed(int revision) {
        return new BatchResult.Executed(List.of(new Outcome.Put(revision, null)));
    }

    private static UnavailableException.Reason failure(CompletableFuture<?> outcome) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> outcome.get(60, TimeUnit.SECONDS));
        return ((UnavailableException) e.getCause()).reason();
    }

    @Test
    void shouldRespondOnlyAfterTheLocalApply() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Proposed copy = appended();
        assertEquals(5, copy.term());
        assertArrayEquals(BatchCodec.encode(copy.batch()), copy.bytes());
        assertFalse(outcome.isDone(), "in a log is not committed");
        proposer.applied(copy.batch(), executed(3));
        assertEquals(new Outcome.Put(3, null), outcome.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldLogWhatSlowWritesWaitedFor() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Batch batch = appended().batch();
        time.advance(ROUND_TRIP);
        proposer.applied(batch, executed(3));

        assertTrue(outcome.isDone());
        assertEquals(
                List.of("slow: 1 write took up to 3 ms: 0 ms until sent, then 3 ms to commit and apply; copies sent:"
                        + " 1"),
                peer.slowLines);
    }

    @Test
    void shouldLogWhyWritesWereNeverSent() throws Exception {
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        time.advance(TIMEOUT);

        assertEquals(UnavailableException.Reason.NOT_SENT, failure(outcome));
        assertEquals("slow: 1 write had no response within 7000 ms: there was no leader", peer.slowLines.get(0));
    }

    /**
     * Nine of ten clients got their responses together. The tenth client's write arrived meanwhile, and waits to share
     * a batch with their next writes.
     */
    @Test
    void shouldGatherTheClientsOfTheLastBatchIntoTheNext() throws Exception {
        executeNine();
        for (int i = 0; i < 7; i++) {
            put("again " + i);
        }
        assertNull(after(ROUND_TRIP, raft.appended), "eight of ten are too few to go");
        put("again 7");
        assertEquals(9, appended().batch().commands().size());
    }

    @Test
    void shouldAppendOtherPeersBatchesWhileItLingers() throws Exception {
        lead(5, SELF);
        IntStream.range(0, 9).forEach(i -> put("first " + i));
        proposer.start();
        Proposed nine = appended();
        time.advance(ROUND_TRIP);
        // The proposer is woken only once. That wakeup completes the batch and must also run the group commit.
        int before = Collections.frequency(raft.asked, "pump");
        proposer.applied(nine.batch(), new BatchResult.Executed(Collections.nCopies(9, new Outcome.Put(3, null))));
        time.advance(Duration.ZERO);
        assertTrue(Collections.frequency(raft.asked, "pump") > before);
    }

    @Test
    void shouldNotWaitForClientsThatDoNotComeAgain() throws Exception {
        executeNine();
        time.advance(ProposalLimits.LINGER);
        assertEquals(1, appended().batch().commands().size());
    }

    @Test
    void shouldNotWaitForAHandfulOfClients() throws Exception {
        lead(5, SELF);
        put("a");
        proposer.start();
        Proposed alone = appended();
        time.advance(ROUND_TRIP);
        put("b");
        proposer.applied(alone.batch(), executed(3));
        assertEquals(1, appended().batch().commands().size());
    }

    private void executeNine() throws Exception {
        lead(5, SELF);
        IntStream.range(0, 9).forEach(i -> put("first " + i));
        proposer.start();
        Proposed nine = appended();
        time.advance(ROUND_TRIP);
        assertEquals(9, nine.batch().commands().size());
        put("tenth");
        proposer.applied(nine.batch(), new BatchResult.Executed(Collections.nCopies(9, new Outcome.Put(3, null))));
    }

    @Test
    void shouldSendTheSameBytesToTheNextLeader() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        Sent first = forwarded();
        assertEquals("2", first.address());
        assertEquals(5, first.request().getPropose().getTerm());
        put("later, and in another batch");
        lead(6, 3);
        Sent second = forwarded();
        assertEquals("3", second.address());
        assertEquals(6, second.request().getPropose().getTerm());
        assertEquals(
                first.request().getPropose().getBatch(),
                second.request().getPropose().getBatch());
    }

    @Test
    void shouldSendAgainWhenAForwardFailedOrWasRejected() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        Sent first = forwarded();
        first.fail();
        time.advance(ProposalLimits.RETRY_AFTER);
        Sent second = forwarded();
        second.answer(PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_READY)));
        time.advance(ProposalLimits.RETRY_AFTER);
        Sent third = forwarded();
        assertEquals(
                first.request().getPropose().getBatch(),
                third.request().getPropose().getBatch());
    }

    @Test
    void shouldNotSendAgainWhatIsInALog() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        accept(forwarded());
        peer.loop.wake();
        assertNull(after(QUIET, transport.sent));
    }

    /**
     * The leader lost and regained leadership, and its Raft log dropped the batch. The proposer learns of this only
     * when it applies an entry of the higher term.
     */
    @Test
    void shouldSendAgainWhenAnEntryOfAHigherTermWasApplied() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        accept(forwarded());
        proposer.reachedTerm(5);
        assertNull(after(QUIET, transport.sent), "that one may still hold it");
        proposer.reachedTerm(6);
        peer.loop.wake();
        forwarded();
    }

    @Test
    void shouldTryAgainWhenItsOwnLogRejects() throws Exception {
        raft.refusal = RefusedException.Reason.NOT_READY;
        lead(5, SELF);
        proposer.start();
        put("a");
        time.advance(QUIET);
        raft.refusal = null;
        time.advance(ProposalLimits.RETRY_AFTER);
        assertEquals(1, appended().batch().sequence());
    }

    @Test
    void shouldKeepOneBatchInFlightUnlessTheLeaderCanOrderSeveral() throws Exception {
        lead(5, SELF);
        proposer.start();
        put("a");
        Proposed first = appended();
        put("b");
        put("c");
        assertNull(after(QUIET, raft.appended));
        proposer.applied(first.batch(), executed(2));
        Proposed second = appended();
        assertEquals(2, second.batch().sequence());
        assertEquals(2, second.batch().commands().size());
    }

    /** Sends three batches of one write each to a leader that reports a long round trip. */
    private List<CompletableFuture<Outcome>> pipelineThree(List<Sent> copies) {
        lead(5, 2);
        proposer.start();
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (String key : List.of("a", "b", "c")) {
            outcomes.add(put(key));
            Sent copy = forwarded();
            copy.answer(PeerResponse.newBuilder()
                    .setPropose(ProposeResponse.newBuilder().setRoundTripNanos(QUIET.toNanos())));
            copies.add(copy);
            time.advance(ProposalLimits.POLL_INTERVAL);
        }
        return outcomes;
    }

    private static List<Long> predecessors(List<Sent> copies) {
        return copies.stream()
                .map(copy -> copy.request().getPropose().getAfter())
                .toList();
    }

    @Test
    void shouldChainItsBatchesToADistantLeaderAndResendThoseThatAreLeft() throws Exception {
        List<Sent> copies = new ArrayList<>();
        List<CompletableFuture<Outcome>> outcomes = pipelineThree(copies);
        assertEquals(List.of(0L, 1L, 2L), predecessors(copies));

        proposer.applied(sent(copies.get(0)), executed(2));
        lead(6, 3);

        assertEquals(List.of(0L, 2L), predecessors(List.of(forwarded(), forwarded())));
        assertEquals(
                List.of(true, false, false),
                outcomes.stream().map(Future::isDone).toList());
    }

    /**
     * The new leader inherited the first batch from its predecessor. It delays the second batch until the proposer has
     * also sent it the first.
     */
    @Test
    void shouldResendABatchWhosePredecessorWasExecutedWithoutReachingTheNewLeader() throws Exception {
        pipelineThree(new ArrayList<>());
        lead(6, 3);
        List<Sent> copies = List.of(forwarded(), forwarded(), forwarded());
        copies.get(0)
                .answer(PeerResponse.newBuilder()
                        .setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_READY)));

        proposer.applied(sent(copies.get(0)), executed(2));

        Sent again = forwarded();
        assertEquals(2, sent(again).sequence());
        assertEquals(List.of(0L), predecessors(List.of(again)));
        accept(again);
        proposer.applied(sent(again), executed(3));
        assertNull(after(QUIET, transport.sent), "the third follows the second into the log");
    }

    @Test
    void shouldGiveUpOnlyTheBatchesThatASnapshotCovers() {
        List<CompletableFuture<Outcome>> outcomes = pipelineThree(new ArrayList<>());

        proposer.installed(new DedupEntry(SELF, 7, 99, 2));

        assertEquals(
                List.of(true, true, false),
                outcomes.stream().map(Future::isDone).toList());
    }

    /** Clients retry requests that are reported as not sent. */
    @Test
    void shouldDistinguishSentFromUnsentWritesWhenTheLeaderIsGone() throws Exception {
        lead(5, 2);
        proposer.start();
        CompletableFuture<Outcome> sent = put("a");
        forwarded();
        lead(5, 0);
        CompletableFuture<Outcome> queued = put("b");
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.NOT_SENT, failure(queued));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(sent));
    }

    /** Proposes a first batch with the given number of commands, and applies it after {@link #ROUND_TRIP}. */
    private void respondNearby(int commands) throws Exception {
        raft.roundTripNanos = TimeUnit.MICROSECONDS.toNanos(100);
        lead(5, SELF);
        proposer.start();
        IntStream.range(0, commands).forEach(i -> put("k" + i));
        Batch first = appended().batch();
        time.advance(ROUND_TRIP);
        proposer.applied(first, new BatchResult.Executed(Collections.nCopies(commands, new Outcome.Put(2, null))));
        time.advance(Duration.ZERO);
    }

    @Test
    void shouldSendANearbyLeaderTheReturningClientsImmediatelyAndOthersAtIntervals() throws Exception {
        respondNearby(2);
        put("a");
        assertNull(after(Duration.ZERO, raft.appended), "one of two is back");
        put("b");
        Proposed returning = appended();
        assertEquals(2, returning.batch().commands().size());

        put("c");
        put("d");
        assertNull(after(INTERVAL.minusNanos(1), raft.appended));
        Proposed overlapping = after(Duration.ofNanos(1), raft.appended);
        assertEquals(2, overlapping.batch().commands().size());
        assertEquals(returning.batch().sequence(), overlapping.after());
    }

    @Test
    void shouldWaitOneIntervalForClientsThatWentToAnotherPeer() throws Exception {
        respondNearby(8);
        put("a");

        assertEquals(1, after(INTERVAL, raft.appended).batch().commands().size());
    }

    @Test
    void shouldSendANearbyLeaderNothingBehindALargeBatch() throws Exception {
        respondNearby(1);
        proposer.propose(Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[ProposalLimits.LINGER_BYTES_MAX])));
        appended();
        put("a");

        assertNull(after(QUIET, raft.appended));
    }

    /** Once a batch is sent, a client timeout must not be reported as "not applied" or free its sequence number. */
    @Test
    void shouldKeepABatchInFlightAfterItsClientsTimedOut() throws Exception {
        lead(5, 2);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Sent copy = forwarded();
        time.advance(TIMEOUT);
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(outcome));
        CompletableFuture<Outcome> next = put("b");
        assertNull(after(TIMEOUT, transport.sent), "its number is not free");
        lead(6, 3);
        Sent again = forwarded();
        assertEquals(sent(copy), sent(again));
        proposer.applied(sent(copy), executed(2));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(outcome));
        failure(next);
        put("c");
        assertEquals(2, sent(forwarded()).sequence());
    }

    @ParameterizedTest
    @CsvSource({
        "DUPLICATE, OUTCOME_LOST",
        "COVERED, OUTCOME_LOST",
        "UNKNOWN_ORIGIN, STOPPED",
        "OLD_INCARNATION, STOPPED",
        "CLONED, STOPPED"
    })
    void shouldFailWritesWhoseBatchWasSkipped(SkipReason why, UnavailableException.Reason reason) throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        proposer.applied(appended().batch(), new BatchResult.Skipped(why));
        assertEquals(reason, failure(outcome));
        put("b");
        assertEquals(2, appended().batch().sequence(), "the next one goes on");
    }

    @Test
    void shouldIgnoreASecondCopyOfAnExecutedBatch() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Batch batch = appended().batch();
        proposer.applied(batch, executed(2));
        proposer.applied(batch, new BatchResult.Skipped(SkipReason.DUPLICATE));
        assertEquals(new Outcome.Put(2, null), outcome.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldIgnoreBatchesThatItDidNotMake() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Batch own = appended().batch();
        List<Batch> others = List.of(
                new Batch(2, 7, 99, 1, own.commands()),
                new Batch(SELF, 6, 99, 1, own.commands()),
                new Batch(SELF, 7, 98, 1, own.commands()),
                new Batch(SELF, 7, 99, 2, own.commands()));
        others.forEach(other -> proposer.applied(other, executed(9)));
        assertFalse(outcome.isDone());
    }

    @ParameterizedTest
    @CsvSource({"7, 1, true", "7, 2, true", "7, 0, false", "6, 1, false"})
    void shouldDetectThatAnInstalledSnapshotCoversItsBatch(long incarnation, long sequence, boolean in)
            throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        appended();
        proposer.installed(new DedupEntry(SELF, incarnation, 99, sequence));
        assertEquals(in, outcome.isDone());
        if (in) {
            assertEquals(UnavailableException.Reason.OUTCOME_LOST, failure(outcome));
        }
    }

    @Test
    void shouldKeepWaitingWhenAnInstallHasNoRowForIt() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        appended();
        proposer.installed(null);
        assertFalse(outcome.isDone());
    }

    @Test
    void shouldRejectWhatIsTooLargeBeforeItIsQueued() {
        Put large = Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[ProposalLimits.COMMAND_BYTES_MAX]));
        assertEquals(UnavailableException.Reason.TOO_LARGE, failure(proposer.propose(large)));
        assertEquals(0, proposer.waiting());
    }

    @Test
    void shouldRejectWhenTheQueueIsFull() {
        List<CompletableFuture<Outcome>> taken = new ArrayList<>();
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            taken.add(put("k" + i));
        }
        assertTrue(taken.stream().noneMatch(CompletableFuture::isDone));
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, failure(put("one more")));
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SPACE", "TOO_MANY_REQUESTS"})
    void shouldRejectForThePeersReason(UnavailableException.Reason reason) {
        refusal = reason;
        assertEquals(reason, failure(put("a")));
        assertEquals(0, proposer.waiting());
    }

    @Test
    void shouldFailWhatWaitsWhenItStops() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> inFlight = put("a");
        appended();
        CompletableFuture<Outcome> waiting = put("b");
        proposer.close();
        time.advance(Duration.ZERO);
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(inFlight), "it may still be executed");
        assertEquals(UnavailableException.Reason.STOPPED, failure(waiting));
        assertEquals(UnavailableException.Reason.STOPPED, failure(put("c")));
    }

    /** Requests that arrive during shutdown, or that the proposer was about to send, must get a response too. */
    @Test
    void shouldFailEveryWriteThatRacesWithClose() throws Exception {
        try (PeerTransport threads = new PeerTransport("proposer", null)) {
            for (int round = 0; round < 200; round++) {
                Proposer stopping = peer.create(Admissions.unless(() -> null), threads.newStepLoop());
                stopping.start();
                List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
                Thread client = new Thread(() -> {
                    for (int i = 0; i < 50; i++) {
                        outcomes.add(stopping.propose(Put.of(Bytes.utf8("k" + i), Bytes.utf8("v"))));
                    }
                });
                client.start();
                stopping.close();
                client.join();
                for (CompletableFuture<Outcome> outcome : outcomes) {
                    assertEquals(UnavailableException.Reason.STOPPED, failure(outcome));
                }
            }
        }
    }

    private static void accept(Sent call) {
        call.answer(PeerResponse.newBuilder()
                .setPropose(ProposeResponse.newBuilder()
                        .setTerm(call.request().getPropose().getTerm())));
    }
}

package io.cairn.log.propose;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.log.MemoryPlan;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.ScriptedTransport;
import io.cairn.log.peer.ScriptedTransport.Sent;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.ProposeResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.RefusedException;
import io.cairn.log.raft.ScriptedLog;
import io.cairn.log.raft.ScriptedLog.Appended;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import io.cairn.statemachine.command.Operation.Put;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Applied;
import io.cairn.statemachine.store.Applied.SkipReason;
import io.cairn.statemachine.store.DedupEntry;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ProposerTest {
    private static final long SELF = 1;
    private static final OwnIdentity ME = new OwnIdentity(SELF, 7, 99);
    private static final Duration QUIET = Duration.ofMillis(200);

    private final ScriptedLog log = new ScriptedLog();
    private final ScriptedTransport transport = new ScriptedTransport();
    private volatile UnavailableException.Reason refusal;
    private final BlockingQueue<String> explained = new LinkedBlockingQueue<>();
    private SlowRequests slow = new SlowRequests(Duration.ofMinutes(10), explained::add);
    private Proposer proposer = proposer(Duration.ofSeconds(30));

    private Proposer proposer(Duration timeout) {
        return proposer(timeout, new Linger());
    }

    private Proposer proposer(Duration timeout, Linger linger) {
        return new Proposer(
                ME,
                new Forwarder(SELF, log, transport.calls()),
                Admissions.unless(() -> refusal),
                slow,
                MemoryPlan.DEFAULT,
                timeout,
                linger);
    }

    private static Linger patient() {
        return new Linger(Duration.ofMinutes(5), 1_000_000_000);
    }

    @AfterEach
    void stop() {
        proposer.close();
    }

    private CompletableFuture<Outcome> put(String key) {
        return proposer.propose(Put.of(Bytes.utf8(key), Bytes.utf8("v")));
    }

    private void lead(long term, long leader) {
        log.term = term;
        log.leader = leader;
        proposer.wake();
    }

    private Appended appended() throws InterruptedException {
        Appended next = log.appended.poll(60, TimeUnit.SECONDS);
        assertNotNull(next, "nothing was appended");
        return next;
    }

    private Batch sent(Sent call) throws Exception {
        return BatchCodec.decode(call.request().getPropose().getBatch().toByteArray());
    }

    private static Applied executed(int revision) {
        return new Applied.Executed(List.of(new Outcome.Put(revision, null)));
    }

    private static UnavailableException.Reason failure(CompletableFuture<?> outcome) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> outcome.get(60, TimeUnit.SECONDS));
        return ((UnavailableException) e.getCause()).reason();
    }

    @Test
    void shouldAnswerOnlyOnceItsOwnApplyExecutedTheBatch() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Appended copy = appended();
        assertEquals(5, copy.term());
        assertArrayEquals(BatchCodec.encode(copy.batch()), copy.bytes());
        assertFalse(outcome.isDone(), "in a log is not committed");
        proposer.applied(copy.batch(), executed(3));
        assertEquals(new Outcome.Put(3, null), outcome.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldSayWhatSlowWritesWaitedFor() throws Exception {
        slow = new SlowRequests(Duration.ZERO, explained::add);
        proposer = proposer(Duration.ofSeconds(30));
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        proposer.applied(appended().batch(), executed(3));
        outcome.get(60, TimeUnit.SECONDS);
        String line = explained.poll(60, TimeUnit.SECONDS);
        assertTrue(
                line.matches(
                        "slow: 1 write took up to \\d+ ms: \\d+ ms until sent, then \\d+ ms to commit and apply; copies sent: 1"),
                line);
    }

    @Test
    void shouldSayWhyWritesWereNeverSent() throws Exception {
        slow = new SlowRequests(Duration.ZERO, explained::add);
        proposer = proposer(Duration.ofSeconds(2));
        proposer.start();
        assertEquals(UnavailableException.Reason.NOT_SENT, failure(put("a")));
        assertEquals(
                "slow: 1 write had no answer within 2000 ms: there was no leader",
                explained.poll(60, TimeUnit.SECONDS));
    }

    /** Nine of ten clients got their responses together; the tenth arrived meanwhile and waits for them to return. */
    @Test
    void shouldGatherTheClientsOfTheLastBatchIntoTheNext() throws Exception {
        proposer = proposer(Duration.ofSeconds(30), patient());
        answerNine();
        for (int i = 0; i < 7; i++) {
            put("again " + i);
        }
        assertNull(log.appended.poll(QUIET.toMillis(), TimeUnit.MILLISECONDS), "eight of ten are too few to go");
        put("again 7");
        assertEquals(9, appended().batch().commands().size());
    }

    @Test
    void shouldAppendOtherPeersBatchesWhileItLingers() throws Exception {
        proposer = proposer(Duration.ofSeconds(30), patient());
        lead(5, SELF);
        IntStream.range(0, 9).forEach(i -> put("first " + i));
        proposer.start();
        Appended nine = appended();
        // The proposer has only this one wake-up, which ends the batch and must also serve the group commit.
        int before = Collections.frequency(log.asked, "pump");
        proposer.applied(nine.batch(), new Applied.Executed(Collections.nCopies(9, new Outcome.Put(3, null))));
        Await.until("it pumps", () -> Collections.frequency(log.asked, "pump") > before);
    }

    @Test
    void shouldNotWaitForClientsThatDoNotComeAgain() throws Exception {
        proposer = proposer(Duration.ofSeconds(30));
        answerNine();
        assertEquals(1, appended().batch().commands().size());
    }

    @Test
    void shouldNotWaitForAHandfulOfClients() throws Exception {
        proposer = proposer(Duration.ofSeconds(30), patient());
        lead(5, SELF);
        put("a");
        proposer.start();
        Appended alone = appended();
        put("b");
        proposer.applied(alone.batch(), executed(3));
        assertEquals(1, appended().batch().commands().size());
    }

    private void answerNine() throws Exception {
        lead(5, SELF);
        IntStream.range(0, 9).forEach(i -> put("first " + i));
        proposer.start();
        Appended nine = appended();
        assertEquals(9, nine.batch().commands().size());
        put("tenth");
        proposer.applied(nine.batch(), new Applied.Executed(Collections.nCopies(9, new Outcome.Put(3, null))));
    }

    @Test
    void shouldSendTheSameBytesToTheNextLeader() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        Sent first = transport.next();
        assertEquals("2", first.address());
        assertEquals(5, first.request().getPropose().getTerm());
        put("later, and in another batch");
        lead(6, 3);
        Sent second = transport.next();
        assertEquals("3", second.address());
        assertEquals(6, second.request().getPropose().getTerm());
        assertEquals(
                first.request().getPropose().getBatch(),
                second.request().getPropose().getBatch());
    }

    @Test
    void shouldSendAgainWhenAForwardFailedOrWasRefused() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        Sent first = transport.next();
        first.fail();
        Sent second = transport.next();
        second.answer(PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_READY)));
        Sent third = transport.next();
        assertEquals(
                first.request().getPropose().getBatch(),
                third.request().getPropose().getBatch());
    }

    @Test
    void shouldNotSendAgainWhatIsInALog() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        accept(transport.next());
        proposer.wake();
        assertNull(transport.sent.poll(QUIET.toMillis(), TimeUnit.MILLISECONDS));
    }

    /** The leader lost and regained leadership, and its log dropped the batch; only an applied entry reveals that. */
    @Test
    void shouldSendAgainWhenAnEntryOfAHigherTermWasApplied() throws Exception {
        lead(5, 2);
        proposer.start();
        put("a");
        accept(transport.next());
        proposer.reachedTerm(5);
        assertNull(transport.sent.poll(QUIET.toMillis(), TimeUnit.MILLISECONDS), "that one may still hold it");
        proposer.reachedTerm(6);
        proposer.wake();
        transport.next();
    }

    @Test
    void shouldTryAgainWhenItsOwnLogRefuses() throws Exception {
        log.refusal = RefusedException.Reason.NOT_READY;
        lead(5, SELF);
        proposer.start();
        put("a");
        TimeUnit.MILLISECONDS.sleep(50);
        log.refusal = null;
        assertEquals(1, appended().batch().sequence());
    }

    @Test
    void shouldKeepOneBatchInFlight() throws Exception {
        lead(5, SELF);
        proposer.start();
        put("a");
        Appended first = appended();
        put("b");
        put("c");
        assertNull(log.appended.poll(QUIET.toMillis(), TimeUnit.MILLISECONDS));
        proposer.applied(first.batch(), executed(2));
        Appended second = appended();
        assertEquals(2, second.batch().sequence());
        assertEquals(2, second.batch().commands().size());
    }

    /** Clients retry requests that are reported as not sent. */
    @Test
    void shouldTellWhatWasSentFromWhatWasNotWhenTheLeaderIsGone() throws Exception {
        proposer = proposer(Duration.ofMillis(1500));
        lead(5, 2);
        proposer.start();
        CompletableFuture<Outcome> sent = put("a");
        transport.next();
        lead(5, 0);
        assertEquals(UnavailableException.Reason.NOT_SENT, failure(put("b")));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(sent));
    }

    /** Once a batch is sent, a client timeout must not be reported as "not applied" or free its sequence number. */
    @Test
    void shouldKeepABatchInFlightThatNobodyWaitsForAnyMore() throws Exception {
        // Long enough for the request to be sent before it times out.
        proposer = proposer(Duration.ofMillis(1500));
        lead(5, 2);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Sent copy = transport.next();
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(outcome));
        CompletableFuture<Outcome> next = put("b");
        assertNull(transport.sent.poll(20, TimeUnit.MILLISECONDS), "its number is not free");
        lead(6, 3);
        Sent again = transport.next();
        assertEquals(sent(copy), sent(again));
        proposer.applied(sent(copy), executed(2));
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(outcome));
        failure(next);
        put("c");
        assertEquals(2, sent(transport.next()).sequence());
    }

    @ParameterizedTest
    @CsvSource({
        "DUPLICATE, OUTCOME_LOST",
        "COVERED, OUTCOME_LOST",
        "UNKNOWN_ORIGIN, STOPPED",
        "OLD_INCARNATION, STOPPED",
        "CLONED, STOPPED"
    })
    void shouldSayWhatASkippedCopyMeans(SkipReason why, UnavailableException.Reason reason) throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        proposer.applied(appended().batch(), new Applied.Skipped(why));
        assertEquals(reason, failure(outcome));
        put("b");
        assertEquals(2, appended().batch().sequence(), "the next one goes on");
    }

    @Test
    void shouldNotTakeASecondCopyForAnAnswer() throws Exception {
        lead(5, SELF);
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        Batch batch = appended().batch();
        proposer.applied(batch, executed(2));
        proposer.applied(batch, new Applied.Skipped(SkipReason.DUPLICATE));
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
    void shouldReadOutOfAnInstalledRowWhetherItsBatchIsIn(long incarnation, long sequence, boolean in)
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
    void shouldRefuseWhatIsTooLargeBeforeItIsQueued() {
        Put large = Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[ProposalLimits.COMMAND_BYTES_MAX]));
        assertEquals(UnavailableException.Reason.TOO_LARGE, failure(proposer.propose(large)));
        assertEquals(0, proposer.waiting());
    }

    @Test
    void shouldRefuseWhenTheQueueIsFull() {
        List<CompletableFuture<Outcome>> taken = new ArrayList<>();
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            taken.add(put("k" + i));
        }
        assertTrue(taken.stream().noneMatch(CompletableFuture::isDone));
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, failure(put("one more")));
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SPACE", "TOO_MANY_REQUESTS"})
    void shouldRefuseForThePeersReason(UnavailableException.Reason reason) {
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
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(inFlight), "it may still be executed");
        assertEquals(UnavailableException.Reason.STOPPED, failure(waiting));
        assertEquals(UnavailableException.Reason.STOPPED, failure(put("c")));
    }

    /** Requests that arrive during shutdown, or that the proposer was about to send, must get a response too. */
    @Test
    void shouldLeaveNobodyWithoutAnAnswerAtAStop() throws Exception {
        for (int round = 0; round < 200; round++) {
            Proposer stopping = proposer(Duration.ofSeconds(30));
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

    private static void accept(Sent call) {
        call.answer(PeerResponse.newBuilder()
                .setPropose(ProposeResponse.newBuilder()
                        .setTerm(call.request().getPropose().getTerm())));
    }
}

package io.cairn.log.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.log.MemoryPlan;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.ScriptedTransport;
import io.cairn.log.propose.Proposer.Admission;
import io.cairn.log.raft.ScriptedLog;
import io.cairn.log.raft.ScriptedLog.Appended;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Operation.Put;
import io.cairn.statemachine.command.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While the log is full or no cluster exists yet, commands wait in a bounded queue until their clients time out. */
class HeldProposalsTest {
    private static final long SELF = 1;
    private static final int POLLS = 3;

    private final ScriptedLog log = new ScriptedLog();
    private final ScriptedTransport transport = new ScriptedTransport();
    private final AtomicInteger polls = new AtomicInteger();
    private volatile UnavailableException.Reason hold = UnavailableException.Reason.NO_SPACE;
    private Proposer proposer;

    private final Admission admission = new Admission() {
        @Override
        public UnavailableException.Reason refusal(Command command) {
            return null;
        }

        @Override
        public UnavailableException.Reason hold() {
            polls.incrementAndGet();
            return hold;
        }
    };

    private void start(Duration timeout) {
        make(timeout);
        proposer.start();
    }

    private void make(Duration timeout) {
        log.term = 5;
        log.leader = SELF;
        proposer = new Proposer(
                new OwnIdentity(SELF, 7, 99),
                new Forwarder(SELF, log, transport.calls()),
                admission,
                new SlowRequests(timeout),
                MemoryPlan.DEFAULT,
                timeout,
                new Linger());
    }

    @AfterEach
    void stop() {
        proposer.close();
    }

    private CompletableFuture<Outcome> put(String key) {
        return proposer.propose(Put.of(Bytes.utf8(key), Bytes.utf8("v")));
    }

    private static UnavailableException.Reason failure(CompletableFuture<Outcome> outcome) {
        ExecutionException failed =
                assertThrows(ExecutionException.class, () -> outcome.get(60, TimeUnit.SECONDS), "it was answered");
        return assertInstanceOf(UnavailableException.class, failed.getCause()).reason();
    }

    @Test
    void shouldSendWhatWaitedAsSoonAsThereIsRoom() throws Exception {
        start(Duration.ofMinutes(5));
        CompletableFuture<Outcome> first = put("a");
        CompletableFuture<Outcome> second = put("b");
        int before = polls.get();
        while (polls.get() < before + POLLS) {
            TimeUnit.MILLISECONDS.sleep(1);
        }
        assertTrue(log.appended.isEmpty(), "nothing is sent");
        assertFalse(first.isDone() || second.isDone(), "nor refused");
        hold = null;
        Appended sent = log.appended.poll(60, TimeUnit.SECONDS);
        assertNotNull(sent, "sent when there is room");
        assertEquals(2, sent.batch().commands().size(), "all that waited, in one batch");
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SPACE", "NO_LEADER"})
    void shouldSayWhyItWasHeldWhenItWaitedTooLong(UnavailableException.Reason reason) {
        hold = reason;
        start(Duration.ofMillis(200));
        assertEquals(reason, failure(put("a")));
        assertEquals(0, proposer.waiting());
        assertTrue(log.appended.isEmpty(), "what was refused was not sent");
    }

    /** Its client has got, or will get, a timeout, and may have written something newer since. */
    @Test
    void shouldNotSendWhatWaitedTooLongWhenThereIsRoomAgain() {
        hold = null;
        make(Duration.ZERO);
        CompletableFuture<Outcome> early = put("a");
        proposer.start();
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(early));
        assertTrue(log.appended.isEmpty(), "it was not sent");
    }

    @Test
    void shouldLetOnlySoManyWait() {
        start(Duration.ofMinutes(5));
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        for (int i = 0; i < ProposalLimits.WAITING_MAX; i++) {
            waiting.add(put("k" + i));
        }
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, failure(put("one more")));
        assertTrue(waiting.stream().noneMatch(CompletableFuture::isDone));
        proposer.close();
        assertEquals(UnavailableException.Reason.STOPPED, failure(waiting.get(0)));
    }
}

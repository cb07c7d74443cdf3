package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.propose.Proposer.Admission;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** While the log is full or no cluster exists yet, commands wait in a bounded queue until their clients time out. */
class HeldProposalsTest {
    private static final long SELF = 1;
    private static final Duration TIMEOUT = ProposalLimits.REQUEST_TIMEOUT.plus(ProposalLimits.POLL_INTERVAL);

    private final SimulatedProposer peer = new SimulatedProposer();
    private final ScriptedRaft raft = peer.raft;
    private UnavailableException.Reason hold = UnavailableException.Reason.NO_SPACE;

    private final Admission admission = new Admission() {
        @Override
        public UnavailableException.Reason rejection(Command command) {
            return null;
        }

        @Override
        public UnavailableException.Reason hold() {
            return hold;
        }
    };

    private final Proposer proposer = peer.create(admission);

    @BeforeEach
    void lead() {
        raft.term = 5;
        raft.leader = SELF;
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
    void shouldSendHeldWritesWhenTheHoldEnds() throws Exception {
        proposer.start();
        CompletableFuture<Outcome> first = put("a");
        CompletableFuture<Outcome> second = put("b");
        peer.time.advance(Duration.ofSeconds(1));
        assertTrue(raft.appended.isEmpty(), "nothing is sent");
        assertFalse(first.isDone() || second.isDone(), "nor refused");
        hold = null;
        peer.time.advance(ProposalLimits.POLL_INTERVAL);
        Proposed sent = raft.appended.poll();
        assertNotNull(sent, "sent when there is room");
        assertEquals(2, sent.batch().commands().size(), "all that waited, in one batch");
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_SPACE", "NO_LEADER"})
    void shouldFailExpiredWritesWithTheReasonForTheHold(UnavailableException.Reason reason) {
        hold = reason;
        proposer.start();
        CompletableFuture<Outcome> outcome = put("a");
        peer.time.advance(TIMEOUT);

        assertEquals(reason, failure(outcome));
        assertEquals(0, proposer.waiting());
        assertTrue(raft.appended.isEmpty(), "what was refused was not sent");
    }

    /** The client of an expired write gets a timeout, and may have written a newer value since. */
    @Test
    void shouldNotSendExpiredWritesWhenTheHoldEnds() {
        hold = null;
        CompletableFuture<Outcome> early = put("a");
        peer.time.advance(TIMEOUT);
        proposer.start();
        peer.time.advance(Duration.ZERO);
        assertEquals(UnavailableException.Reason.TIMED_OUT, failure(early));
        assertTrue(raft.appended.isEmpty(), "it was not sent");
    }

    @Test
    void shouldBoundTheHeldWrites() {
        proposer.start();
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

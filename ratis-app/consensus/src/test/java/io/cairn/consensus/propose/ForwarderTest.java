package io.cairn.consensus.propose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.peer.ScriptedTransport.Sent;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A batch rejected by a remote leader is retried after a pause, not in a tight loop. */
class ForwarderTest {
    private static final long SELF = 1;
    private static final long TERM = 5;
    private static final Put PUT = Put.of(Bytes.utf8("k"), Bytes.utf8("v"));

    private final SimulatedProposer peer = new SimulatedProposer();
    private final SimulatedTime time = peer.time;
    private final ScriptedRaft raft = peer.raft;
    private final ScriptedTransport transport = peer.transport;
    private final CompletableFuture<Long> woken = new CompletableFuture<>();
    private final Forwarder forwarder =
            new Forwarder(SELF, raft, transport.calls(), time.newScheduler(), () -> woken.complete(time.nanoTime()));

    @BeforeEach
    void haveAnotherLead() {
        raft.term = TERM;
        raft.leader = 2;
    }

    private static void refuse(Sent copy, Refusal.Reason reason) {
        copy.answer(PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(reason)));
    }

    /** Delivers the response and returns the time until the proposer is woken to retry. */
    private Duration pauseAfter(Consumer<Sent> answer) throws Exception {
        Batch batch = new Batch(SELF, 7, 99, 1, List.of(Envelope.of(PUT)));
        InFlight current = new InFlight(batch, BatchCodec.encode(batch), List.of(), 0);
        forwarder.send(current, 0);
        assertFalse(current.needsCopyFor(TERM), "one is on its way");
        long answered = time.nanoTime();
        answer.accept(transport.next());
        assertTrue(current.needsCopyFor(TERM), "whoever looks next may send again");
        time.advance(Duration.ofSeconds(1));
        return Duration.ofNanos(woken.getNow(answered) - answered);
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "WRONG_TERM", "NOT_READY", "TOO_BUSY"})
    void shouldPauseAfterARejection(Refusal.Reason reason) throws Exception {
        assertEquals(ProposalLimits.RETRY_AFTER, pauseAfter(copy -> refuse(copy, reason)));
    }

    @Test
    void shouldPauseAfterALostConnection() throws Exception {
        assertEquals(ProposalLimits.RETRY_AFTER, pauseAfter(Sent::fail));
    }

    /** A leader on an older build cannot parse the retry either; only a different leader can. */
    @Test
    void shouldPauseLongerWhenTheLeaderCannotReadIt() throws Exception {
        assertEquals(ProposalLimits.POLL_INTERVAL, pauseAfter(copy -> refuse(copy, Refusal.Reason.INVALID)));
    }

    /**
     * On a slow link, a batch that times out while queued behind others would be resent and delay later ones further.
     */
    @Test
    void shouldAllowTimeForTheBatchesAhead() throws Exception {
        Sent first = forwardMebibyte();
        Sent second = forwardMebibyte();
        assertEquals(1, second.timeout().minus(first.timeout()).toSeconds());

        first.fail();
        second.answer(PeerResponse.newBuilder());
        assertEquals(first.timeout(), forwardMebibyte().timeout());
    }

    private Sent forwardMebibyte() throws InterruptedException {
        Batch batch = new Batch(SELF, 7, 99, 1, List.of(Envelope.of(PUT)));
        forwarder.send(new InFlight(batch, new byte[1 << 20], List.of(), 0), 0);
        return transport.next();
    }

    @Test
    void shouldNotSendInABusyLoopToALeaderThatRejects() throws Exception {
        Proposer proposer = peer.create(Admissions.unless(() -> null));
        proposer.start();
        proposer.propose(PUT);
        int copies = 0;
        for (int millis = 0; millis < 1000; millis++) {
            time.advance(Duration.ofMillis(1));
            for (Sent copy = transport.sent.poll(); copy != null; copy = transport.sent.poll()) {
                refuse(copy, Refusal.Reason.NOT_READY);
                copies++;
            }
        }
        assertEquals(1000 / ProposalLimits.RETRY_AFTER.toMillis(), copies);
    }
}

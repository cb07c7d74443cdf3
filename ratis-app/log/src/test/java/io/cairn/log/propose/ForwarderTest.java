package io.cairn.log.propose;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.log.MemoryPlan;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.ScriptedTransport;
import io.cairn.log.peer.ScriptedTransport.Sent;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.ScriptedLog;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import io.cairn.statemachine.command.Operation.Put;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    private final ScriptedLog log = new ScriptedLog();
    private final ScriptedTransport transport = new ScriptedTransport();
    private final Forwarder forwarder = new Forwarder(SELF, log, transport.calls());

    @BeforeEach
    void haveAnotherLead() {
        log.term = TERM;
        log.leader = 2;
    }

    private static void refuse(Sent copy, Refusal.Reason reason) {
        copy.answer(PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(reason)));
    }

    /** Delivers the response and returns the nanoseconds until the proposer is woken to retry. */
    private long pauseAfter(Consumer<Sent> answer) throws Exception {
        Batch batch = new Batch(SELF, 7, 99, 1, List.of(PUT));
        InFlight current = new InFlight(batch, BatchCodec.encode(batch), List.of());
        CompletableFuture<Long> woken = new CompletableFuture<>();
        forwarder.send(current, () -> woken.complete(System.nanoTime()));
        assertFalse(current.needsCopyFor(TERM), "one is on its way");
        long answered = System.nanoTime();
        answer.accept(transport.next());
        assertTrue(current.needsCopyFor(TERM), "whoever looks next may send again");
        return woken.get(60, TimeUnit.SECONDS) - answered;
    }

    private static void assertAtLeast(Duration expected, long nanos) {
        assertTrue(nanos >= expected.toNanos(), () -> "woken after " + Duration.ofNanos(nanos));
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_LEADER", "WRONG_TERM", "NOT_READY", "TOO_BUSY"})
    void shouldPauseAfterARefusal(Refusal.Reason reason) throws Exception {
        assertAtLeast(ProposalLimits.RETRY_AFTER, pauseAfter(copy -> refuse(copy, reason)));
    }

    @Test
    void shouldPauseAfterALostConnection() throws Exception {
        assertAtLeast(ProposalLimits.RETRY_AFTER, pauseAfter(Sent::fail));
    }

    /** A leader on an older build cannot parse the retry either; only a different leader can. */
    @Test
    void shouldPauseLongerWhenTheLeaderCannotReadIt() throws Exception {
        assertAtLeast(ProposalLimits.POLL_INTERVAL, pauseAfter(copy -> refuse(copy, Refusal.Reason.INVALID)));
    }

    @Test
    void shouldNotSendInABusyLoopToALeaderThatRefuses() throws Exception {
        int copies = 100;
        OwnIdentity me = new OwnIdentity(SELF, 7, 99);
        Duration timeout = Duration.ofMinutes(5);
        try (Proposer proposer = new Proposer(
                me,
                forwarder,
                Admissions.unless(() -> null),
                new SlowRequests(timeout),
                MemoryPlan.DEFAULT,
                timeout,
                new Linger())) {
            proposer.start();
            proposer.propose(PUT);
            long start = System.nanoTime();
            for (int i = 0; i < copies; i++) {
                refuse(transport.next(), Refusal.Reason.NOT_READY);
            }
            // Expect only half, because a periodic clock check sometimes coincides with the end of a pause.
            assertAtLeast(ProposalLimits.RETRY_AFTER.multipliedBy(copies / 2), System.nanoTime() - start);
        }
    }
}

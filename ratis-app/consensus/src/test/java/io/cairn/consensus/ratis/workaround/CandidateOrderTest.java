package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.ratis.convert.RaftIds;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

/** Peer 2 is the candidate. */
class CandidateOrderTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final long TERM = 3;
    private static final long LAST = 7;

    private final SimulatedTime time = new SimulatedTime();
    private final CandidateOrder order = new CandidateOrder(ELECTION_TIMEOUT, time);

    private static RequestVoteRequestProto request(long candidate, long lastIndex) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftIds.peerId(candidate).toByteString()))
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(TERM).setIndex(lastIndex))
                .setCandidateTerm(TERM)
                .setPreVote(true)
                .build();
    }

    private void assertProceeds() {
        assertFalse(order.yields(request(2, LAST)));
    }

    private void assertYields() {
        assertTrue(order.yields(request(2, LAST)));
    }

    @Test
    void shouldProceedWithoutARival() {
        assertProceeds();
    }

    @Test
    void shouldLetTheLowerIdGoFirst() {
        order.rival(request(3, LAST));
        assertProceeds();
        order.rival(request(1, LAST));
        order.rival(request(3, LAST));
        assertYields();
    }

    @Test
    void shouldLetTheLongerLogGoFirst() {
        order.rival(request(1, LAST - 1));
        assertProceeds();
        order.rival(request(3, LAST + 1));
        assertYields();
    }

    @Test
    void shouldNotYieldTwiceToACandidateThatCannotWin() {
        order.rival(request(1, LAST));
        time.advance(ELECTION_TIMEOUT.dividedBy(2));
        assertProceeds();
        order.rival(request(1, LAST));
        assertProceeds();
    }
}

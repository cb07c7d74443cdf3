package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.cairn.consensus.ratis.convert.RaftIds;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

/** Peer 2 stands for election. */
class CandidateOrderTest {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long TERM = 3;
    private static final long LAST = 7;

    private volatile long currentTerm = TERM;
    private volatile long now;
    private final CandidateOrder order = new CandidateOrder(() -> currentTerm, ELECTION_TIMEOUT, () -> now);

    private static RequestVoteRequestProto request(long candidate, long lastIndex) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftIds.peerId(candidate).toByteString()))
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(TERM).setIndex(lastIndex))
                .setCandidateTerm(TERM)
                .setPreVote(true)
                .build();
    }

    private CompletableFuture<Void> awaitTurn() {
        return CompletableFuture.runAsync(() -> {
            try {
                order.awaitTurn(request(2, LAST));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    private void assertProceeds() {
        assertTimeoutPreemptively(SOON, () -> awaitTurn().join());
    }

    private void assertWaitsUntilAskedForItsVote() throws Exception {
        CompletableFuture<Void> waiting = awaitTurn();
        assertThrows(TimeoutException.class, () -> waiting.get(200, TimeUnit.MILLISECONDS));
        currentTerm++;
        waiting.get(SOON.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldProceedWithoutARival() {
        assertProceeds();
    }

    @Test
    void shouldLetTheLowerIdGoFirst() throws Exception {
        order.rival(request(3, LAST));
        assertProceeds();
        order.rival(request(1, LAST));
        order.rival(request(3, LAST));
        assertWaitsUntilAskedForItsVote();
    }

    @Test
    void shouldLetTheLongerLogGoFirst() throws Exception {
        order.rival(request(1, LAST - 1));
        assertProceeds();
        order.rival(request(3, LAST + 1));
        assertWaitsUntilAskedForItsVote();
    }

    @Test
    void shouldNotWaitTwiceForACandidateThatCannotWin() {
        order.rival(request(1, LAST));
        now = ELECTION_TIMEOUT.toNanos() / 2;
        assertProceeds();
        order.rival(request(1, LAST));
        assertProceeds();
    }
}

package io.cairn.consensus.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.peer.ScriptedTransport.Sent;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.TermResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadIndexTest {
    private static final long TERM = 5;
    private static final List<Participant> THREE =
            List.of(new Participant(1, "1", true), new Participant(2, "2", true), new Participant(3, "3", true));

    @TempDir
    Path directory;

    private final ScriptedRaft raft = new ScriptedRaft();
    private final ScriptedTransport transport = new ScriptedTransport();
    private AppliedEntries applied;
    private ReadIndex barrier;

    @BeforeEach
    void lead() throws IOException {
        applied = new AppliedEntries(directory);
        raft.term = TERM;
        raft.leader = 1;
        raft.ready = true;
        raft.configuration = new Configuration(THREE, List.of());
        barrier = new ReadIndex(1, raft, applied.progress(), transport.calls());
        applied.configuration(THREE);
        applied.put();
        raft.commit = applied.last();
    }

    @AfterEach
    void close() {
        applied.close();
    }

    private static void answer(Sent call, long term) {
        call.answer(PeerResponse.newBuilder()
                .setTerm(TermResponse.newBuilder()
                        .setRound(call.request().getTerm().getRound())
                        .setTerm(term)));
    }

    private UnavailableException.Reason failure(CompletableFuture<Long> index) {
        ExecutionException e = assertThrows(ExecutionException.class, () -> index.get(60, TimeUnit.SECONDS));
        return ((UnavailableException) e.getCause()).reason();
    }

    @Test
    void shouldQueryOnlyAfterItReadTermThenReadinessThenCommit() throws Exception {
        List<Integer> sentBeforeCommit = new ArrayList<>();
        raft.whenAskedForCommit = () -> sentBeforeCommit.add(transport.sent.size());
        CompletableFuture<Long> index = barrier.index();
        assertEquals(List.of("term", "ready", "commit"), raft.asked);
        assertEquals(List.of(0), sentBeforeCommit);
        answer(transport.next(), TERM);
        assertEquals(applied.last(), index.get(60, TimeUnit.SECONDS));
        assertEquals("term", raft.asked.get(raft.asked.size() - 1), "it must still be in its term at the end");
    }

    /**
     * A follower may have committed an entry before the leader, and acknowledged it to a client. The leader can return
     * that entry's index without waiting for its own commit.
     */
    @Test
    void shouldIncludeWhatAFollowerMayHaveCommittedEarly() throws Exception {
        raft.earlyCommit = applied.last() + 2;
        CompletableFuture<Long> own = barrier.index();
        answer(transport.next(), TERM);

        assertEquals(raft.earlyCommit, own.getNow(0L));
        assertEquals(raft.earlyCommit, barrier.index(2, TERM).getNow(0L));
    }

    @Test
    void shouldAdoptTheTermInTheRequestOfAFollower() throws Exception {
        assertEquals(applied.last(), barrier.index(2, TERM).get(60, TimeUnit.SECONDS));
        assertTrue(transport.sent.isEmpty(), "it and the leader are a majority of three");
        assertEquals(List.of("term", "ready", "commit", "term"), raft.asked);
    }

    @ParameterizedTest(name = "peer {0} in term {1}")
    @CsvSource({"2, 4", "2, 6", "2, 0", "9, 5"})
    void shouldQueryTheOthersWhenTheRequesterProvesNothing(long asker, long itsTerm) throws Exception {
        CompletableFuture<Long> index = barrier.index(asker, itsTerm);
        assertFalse(index.isDone());
        answer(transport.next(), TERM);
        assertEquals(applied.last(), index.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldQueryTheOthersWhenItsTermEndsDuringAFollowersRequest() {
        raft.whenAskedForCommit = () -> raft.term = TERM + 1;
        CompletableFuture<Long> index = barrier.index(2, TERM);
        assertFalse(index.isDone());
        assertFalse(transport.sent.isEmpty());
    }

    @Test
    void shouldGiveNoIndexBeforeAMajorityAnswered() throws Exception {
        CompletableFuture<Long> index = barrier.index();
        assertFalse(index.isDone());
        answer(transport.next(), TERM + 1);
        assertFalse(index.isDone());
        answer(transport.next(), TERM);
        assertEquals(applied.last(), index.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldFailWhenTheOthersAreInAnotherTerm() throws Exception {
        CompletableFuture<Long> index = barrier.index();
        answer(transport.next(), TERM + 1);
        answer(transport.next(), TERM - 1);
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, failure(index));
    }

    @Test
    void shouldFailWhenTheOthersAreSilent() throws Exception {
        CompletableFuture<Long> index = barrier.index();
        transport.next().fail();
        transport.next().fail();
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, failure(index));
    }

    @Test
    void shouldFailWhenItsOwnTermWentByMeanwhile() throws Exception {
        CompletableFuture<Long> index = barrier.index();
        raft.term = TERM + 2;
        answer(transport.next(), TERM);
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, failure(index));
    }

    @Test
    void shouldNotCountAnAnswerOfAnotherRoundNorOfAnotherIdentity() throws Exception {
        CompletableFuture<Long> index = barrier.index();
        Sent first = transport.next();
        first.answer(PeerResponse.newBuilder()
                .setTerm(TermResponse.newBuilder()
                        .setRound(first.request().getTerm().getRound() - 1)
                        .setTerm(TERM)));
        Sent second = transport.next();
        second.answerAs(
                9,
                PeerResponse.newBuilder()
                        .setTerm(TermResponse.newBuilder()
                                .setRound(second.request().getTerm().getRound())
                                .setTerm(TERM)));
        assertEquals(UnavailableException.Reason.LEADER_CHANGED, failure(index));
    }

    @Test
    void shouldLetLateComersWaitForTheNextRound() throws Exception {
        CompletableFuture<Long> early = barrier.index();
        Sent first = transport.next();
        transport.next();
        CompletableFuture<Long> late = barrier.index();
        assertTrue(transport.sent.isEmpty(), "one round at a time");
        applied.put();
        raft.commit = applied.last();
        answer(first, TERM);
        early.get(60, TimeUnit.SECONDS);
        assertFalse(late.isDone(), "nobody was asked since it came");
        Sent next = transport.next();
        assertNotEquals(
                first.request().getTerm().getRound(), next.request().getTerm().getRound());
        answer(next, TERM);
        assertEquals(applied.last(), late.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldRejectWhileItIsNotReady() {
        raft.ready = false;
        assertEquals(UnavailableException.Reason.NO_LEADER, failure(barrier.index()));
        assertTrue(transport.sent.isEmpty());
    }

    @Test
    void shouldWaitForItsOwnApplyOfTheCommitIndex() throws Exception {
        raft.commit = applied.last() + 1;
        CompletableFuture<Long> index = barrier.index();
        answer(transport.next(), TERM);
        assertFalse(index.isDone());
        applied.put();
        assertEquals(applied.last(), index.get(60, TimeUnit.SECONDS));
    }

    /**
     * Otherwise a read on an idle follower would wait for an entry that changes nothing, and that the follower may
     * learn of only half a second later.
     */
    @Test
    void shouldNameTheLastEntryThatChangedSomething() throws Exception {
        long change = applied.last();
        applied.advance();
        raft.commit = applied.last();
        CompletableFuture<Long> index = barrier.index();
        answer(transport.next(), TERM);
        assertEquals(change, index.get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldAnswerLocallyWhenItIsAlone() throws Exception {
        raft.configuration = new Configuration(THREE.subList(0, 1), List.of());
        assertEquals(applied.last(), barrier.index().get(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldNotConfirmItselfWhereItHasNoVote() {
        raft.configuration = new Configuration(List.of(new Participant(1, "1", false)), List.of());
        assertEquals(UnavailableException.Reason.NO_LEADER, failure(barrier.index()));
    }
}

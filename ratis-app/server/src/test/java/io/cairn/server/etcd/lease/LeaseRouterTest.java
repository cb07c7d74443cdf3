package io.cairn.server.etcd.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.peer.ScriptedTransport;
import io.cairn.consensus.peer.ScriptedTransport.Sent;
import io.cairn.protocol.LeaseResponse;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaseRouterTest {
    private static final long SOON_SECONDS = 60;

    @TempDir
    Path directory;

    private final ScriptedTransport transport = new ScriptedTransport();
    private LessorFixture run;
    private AppliedEntries applied;
    private LeaseRouter router;

    @BeforeEach
    void open() throws Exception {
        run = new LessorFixture(directory.resolve("lessor"));
        applied = new AppliedEntries(directory);
        applied.configuration(List.of(new Participant(2, "2", true)));
        PeerNetwork network =
                new PeerNetwork(1, () -> Configuration.EMPTY, transport.calls(), new PeerService(1, () -> 0));
        router = new LeaseRouter(
                network,
                run.raft,
                applied.progress().appliedIndex(),
                run.lessor,
                Duration.ofMillis(1500),
                run.time,
                run.time.newScheduler());
    }

    @AfterEach
    void close() {
        router.close();
        applied.close();
        run.close();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(SOON_SECONDS, TimeUnit.SECONDS);
    }

    private static PeerResponse.Builder renewed(Long... seconds) {
        return PeerResponse.newBuilder().setLease(LeaseResponse.newBuilder().addAllRenewed(List.of(seconds)));
    }

    private Sent retry() throws Exception {
        assertNull(transport.sent.poll());
        run.time.advance(LeaseLimits.RETRY_DELAY);
        return transport.next();
    }

    @Test
    void shouldFailAtTheDeadlineWithoutALeader() {
        run.raft.leader = 0;
        CompletableFuture<Long> renewed = router.renew(5, ClientId.LOCAL);
        run.time.advance(LeaseLimits.REQUEST_TIMEOUT.minusMillis(1));
        assertFalse(renewed.isDone());
        run.time.advance(LeaseLimits.RETRY_DELAY);
        assertTrue(renewed.isDone());
        assertEquals(UnavailableException.Reason.NO_LEADER, LessorFixture.reason(renewed));
    }

    @Test
    void shouldFailRequestsThatAwaitARetryWhenClosed() {
        run.raft.leader = 0;
        CompletableFuture<Long> renewed = router.renew(5, ClientId.LOCAL);
        router.close();
        assertTrue(renewed.isDone());
        assertEquals(UnavailableException.Reason.STOPPED, LessorFixture.reason(renewed));
    }

    @Test
    void shouldRoundTheMinimumTtlUp() {
        assertEquals(2, router.minTtlSeconds());
    }

    @Test
    void shouldBatchRequestsThatArriveDuringACall() throws Exception {
        run.raft.leader = 2;
        CompletableFuture<Long> first = router.renew(5, ClientId.LOCAL);
        Sent call = transport.next();
        CompletableFuture<Long> second = router.renew(6, ClientId.LOCAL);
        CompletableFuture<Long> third = router.renew(7, ClientId.LOCAL);
        assertNull(transport.sent.poll());
        call.answer(renewed(50L));
        assertEquals(50, get(first));
        call = transport.next();
        assertEquals("2", call.address());
        assertEquals(List.of(6L, 7L), call.request().getLease().getRenewList());
        call.answer(renewed(0L, 70L));
        assertEquals(0, get(second));
        assertEquals(70, get(third));
    }

    /** For example, the host of the former leader has lost power, so the call would fail only at its timeout. */
    @Test
    void shouldQueryTheNextLeaderWithoutWaitingForTheResponseOfTheLast() throws Exception {
        run.raft.leader = 2;
        CompletableFuture<Long> renewed = router.renew(5, ClientId.LOCAL);
        transport.next();
        run.time.advance(Duration.ofSeconds(1));
        assertNull(transport.sent.poll());

        run.raft.leader = 3;
        run.time.advance(LeaseLimits.POLL_INTERVAL.plus(LeaseLimits.RETRY_DELAY));
        assertEquals(List.of("3"), transport.sent.stream().map(Sent::address).toList());
        transport.next().answer(renewed(50L));
        assertEquals(50, get(renewed));
    }

    @Test
    void shouldAcceptTheResponseOfTheLastLeaderUntilThereIsAnother() throws Exception {
        run.raft.leader = 2;
        CompletableFuture<Long> renewed = router.renew(5, ClientId.LOCAL);
        run.raft.leader = 0;
        run.time.advance(Duration.ofSeconds(1));
        transport.next().answer(renewed(50L));
        assertEquals(50, renewed.getNow(0L));
    }

    @Test
    void shouldRetryAfterALeaderChangeAndWhileTheLeaseIsExpiring() throws Exception {
        run.raft.leader = 2;
        CompletableFuture<Long> renewed = router.renew(5, ClientId.LOCAL);
        Sent call = transport.next();
        run.raft.leader = 3;
        call.answer(PeerResponse.newBuilder().setRefusal(Refusal.newBuilder().setReason(Refusal.Reason.NOT_LEADER)));
        call = retry();
        assertEquals("3", call.address());
        call.answer(renewed(LeaseSchedule.EXPIRING));
        call = retry();
        assertFalse(renewed.isDone());
        call.fail();
        retry().answer(renewed(0L));
        assertEquals(0, get(renewed));
    }

    @Test
    void shouldReturnTheTtlOnlyAfterCatchingUp() throws Exception {
        run.raft.leader = 2;
        CompletableFuture<OptionalLong> left = router.secondsLeft(5, ClientId.LOCAL);
        CompletableFuture<OptionalLong> unknown = router.secondsLeft(6, ClientId.LOCAL);
        transport.next().answer(left(applied.last() + 1, true, 33));
        transport.next().answer(left(applied.last(), false, 0));
        assertEquals(OptionalLong.empty(), get(unknown));
        assertFalse(left.isDone());
        applied.put();
        assertEquals(OptionalLong.of(33), get(left));
    }

    private static PeerResponse.Builder left(long index, boolean known, long seconds) {
        return PeerResponse.newBuilder()
                .setLease(LeaseResponse.newBuilder()
                        .setIndex(index)
                        .addKnown(known)
                        .addLeft(seconds));
    }

    @Test
    void shouldUseTheLocalLessorAsLeader() throws Exception {
        run.raft.leader = 1;
        run.lead(1).grant(7, 10);
        CompletableFuture<Long> renewed = router.renew(7, ClientId.LOCAL);
        run.confirm();
        assertEquals(10, get(renewed));
        assertNull(transport.sent.poll());
    }

    @Test
    void shouldFailRequestsAsStoppedWhenClosed() {
        run.raft.leader = 2;
        router.renew(5, ClientId.LOCAL);
        CompletableFuture<Long> waiting = router.renew(6, ClientId.LOCAL);
        router.close();
        assertEquals(UnavailableException.Reason.STOPPED, LessorFixture.reason(waiting));
        assertEquals(UnavailableException.Reason.STOPPED, LessorFixture.reason(router.renew(7, ClientId.LOCAL)));
    }

    @Test
    @Tag("thorough")
    void shouldRenewAQuietClientsLeaseInTheNextCallDuringAFlood() throws Exception {
        run.raft.leader = 2;
        ClientId flooder = new ClientId.User("flooder");
        CompletableFuture<Long> last = router.renew(5, flooder);
        Sent call = transport.next();
        for (int i = 1; i < LeaseLimits.WAITING_MAX; i++) {
            last = router.renew(5, flooder);
        }
        CompletableFuture<Long> quiet = router.renew(6, new ClientId.User("quiet"));
        assertFalse(quiet.isDone());
        assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, LessorFixture.reason(last));
        call.answer(renewed(50L));
        assertTrue(transport.next().request().getLease().getRenewList().contains(6L));
    }
}

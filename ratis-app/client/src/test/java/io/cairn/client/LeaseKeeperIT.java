package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Leases.Lease;
import io.cairn.testkit.Await;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Tests lease renewal over real gRPC connections. */
class LeaseKeeperIT {
    /** The TTL, which is longer than a stall on a loaded host. */
    private static final long TTL_SECONDS = 5;

    private static final long TIMEOUT_SECONDS = 60;

    /** Renewals are a third of the TTL apart, so the fourth renewal comes after the initial TTL has elapsed. */
    private static final int RENEWALS = 4;

    private final AtomicInteger renewals = new AtomicInteger();
    private volatile long ttl = TTL_SECONDS;
    private volatile boolean broken;

    /** Renews leases for as long as the test allows. */
    private final class Renewing extends LeaseGrpc.LeaseImplBase {
        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(LeaseKeepAliveRequest request) {
                    renewals.incrementAndGet();
                    if (broken) {
                        responses.onError(Status.UNAVAILABLE.asRuntimeException());
                    } else {
                        responses.onNext(LeaseKeepAliveResponse.newBuilder()
                                .setID(request.getID())
                                .setTTL(ttl)
                                .build());
                    }
                }

                @Override
                public void onError(Throwable gone) {
                    broken = true;
                }

                @Override
                public void onCompleted() {
                    if (!broken) {
                        responses.onCompleted();
                    }
                }
            };
        }
    }

    private static CairnClient client(FakeServer peer) {
        return CairnClient.builder(List.of(peer.endpoint()))
                .requestTimeout(Duration.ofSeconds(60))
                .build();
    }

    private static Lease lease(long ttlSeconds) {
        return new Lease(new Header(1, 1, 1, 1), 77, ttlSeconds);
    }

    @Test
    void shouldRenewItsLeaseUntilThatIsGone() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Renewing());
                CairnClient client = client(peer)) {
            assertEquals(77, client.leases().renew(77).id());
            LeaseKeeper keeper = client.leases().keepAlive(lease(TTL_SECONDS));
            int before = renewals.get();
            Await.until("the lease is renewed beyond its TTL", () -> renewals.get() >= before + RENEWALS);
            assertFalse(keeper.lost().isDone(), "it is renewed");
            ttl = 0;
            assertEquals(
                    Kind.NOT_FOUND,
                    keeper.lost().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
            CairnException gone =
                    assertThrows(CairnException.class, () -> client.leases().renew(77));
            assertEquals(Kind.NOT_FOUND, gone.kind());
        }
    }

    @Test
    void shouldReportLossWhenNotRenewedInTime() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Renewing());
                CairnClient client = client(peer)) {
            broken = true;
            long start = System.nanoTime();
            LeaseKeeper keeper = client.leases().keepAlive(lease(1));
            CairnException why = keeper.lost().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            assertEquals(Kind.TIMEOUT, why.kind());
            assertTrue(System.nanoTime() - start >= TimeUnit.SECONDS.toNanos(1), "not before its time");
        }
    }

    /** Virtual time, which advances only while the keeper waits. */
    private static final class Virtual implements LeaseKeeper.Time {
        private Runnable next = () -> {};
        private long now = 5;

        @Override
        public long nanos() {
            return now;
        }

        @Override
        public void after(long nanos, Runnable task) {
            next = () -> {
                now += nanos;
                task.run();
            };
        }

        void pass(Duration duration) {
            now += duration.toNanos();
        }

        void run() {
            next.run();
        }
    }

    private static CompletableFuture<Lease> down() {
        return CompletableFuture.failedFuture(new CairnException(Kind.UNAVAILABLE, Applied.NO, "down", null));
    }

    /**
     * Each renewal takes 5 s to fail. After the second failure, 6 s of the 48 s TTL remain, which is less than the
     * usual pause of 16 s.
     */
    @Test
    void shouldCheckAgainNoLaterThanTheExpiry() {
        Virtual time = new Virtual();
        long granted = time.nanos();
        List<Long> asked = new ArrayList<>();
        LeaseKeeper keeper = new LeaseKeeper(
                () -> {
                    asked.add(TimeUnit.NANOSECONDS.toSeconds(time.nanos() - granted));
                    time.pass(Duration.ofSeconds(5));
                    return down();
                },
                77,
                48,
                granted,
                time,
                Runnable::run);
        time.run();
        time.run();
        assertFalse(keeper.lost().isDone());
        time.run();
        assertTrue(keeper.lost().isDone());
        assertEquals(List.of(16L, 37L, 48L), asked);
    }

    @Test
    void shouldRetryRenewalsUntilTheTtlElapses() {
        Virtual time = new Virtual();
        Deque<CompletableFuture<Lease>> responses = new ArrayDeque<>();
        LeaseKeeper keeper = new LeaseKeeper(responses::remove, 77, 48, time.nanos(), time, Runnable::run);
        for (int i = 0; i < 4; i++) {
            responses.add(down());
            responses.add(CompletableFuture.completedFuture(new Lease(new Header(1, 1, 1, 1), 77, 48)));
            time.run();
            time.run();
        }
        assertEquals(0, responses.size(), "all were asked for");
        assertFalse(keeper.lost().isDone());
    }

    /** Simulates a pause of the whole process, during which none of its timers fire. */
    @Test
    void shouldKnowImmediatelyThatItWasPausedForTooLong() {
        Virtual time = new Virtual();
        CompletableFuture<Lease> response = new CompletableFuture<>();
        LeaseKeeper keeper = new LeaseKeeper(() -> response, 77, 48, time.nanos(), time, Runnable::run);
        time.run();
        assertTrue(keeper.isAlive());
        time.pass(Duration.ofSeconds(32));
        assertFalse(keeper.isAlive());
        assertEquals(Kind.TIMEOUT, keeper.lost().join().kind());
        response.complete(new Lease(new Header(1, 1, 1, 1), 77, 48));
        assertFalse(keeper.isAlive(), "somebody has been told so");
    }

    @Test
    void shouldReportThatItsClientWasClosed() throws Exception {
        try (FakeServer peer = FakeServer.responding(new Renewing())) {
            CairnClient client = client(peer);
            LeaseKeeper keeper = client.leases().keepAlive(lease(TTL_SECONDS));
            client.close();
            assertEquals(
                    Kind.CANCELLED,
                    keeper.lost().get(TIMEOUT_SECONDS, TimeUnit.SECONDS).kind());
        }
    }

    @Test
    void shouldStopWhenClosed() {
        Virtual time = new Virtual();
        LeaseKeeper keeper = new LeaseKeeper(
                () -> {
                    renewals.incrementAndGet();
                    return down();
                },
                77,
                TTL_SECONDS,
                time.nanos(),
                time,
                Runnable::run);
        keeper.close();
        time.pass(Duration.ofSeconds(TTL_SECONDS));
        time.run();
        assertEquals(0, renewals.get());
        assertFalse(keeper.isAlive());
        assertFalse(keeper.lost().isDone());
    }
}

package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Kv.PutResult;
import io.cairn.testkit.Await;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;

/** Uses real gRPC. The first endpoint is chosen at random, so tests that depend on it are repeated. */
class ClientFailoverIT {
    /** Timeout for calls that succeed or fail immediately; generous enough for a slow host. */
    private static final Duration LONG_TIMEOUT = Duration.ofSeconds(120);

    /**
     * How long the test waits for a call to arrive or be cancelled. The wait ends well before the call's deadline,
     * because the deadline would also cancel the call and hide a bug.
     */
    private static final Duration BEFORE_DEADLINE = LONG_TIMEOUT.dividedBy(2);

    /** Timeout for calls that get no response. The request must reach the server within half of this time. */
    private static final Duration IN_VAIN = Duration.ofSeconds(6);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);
    private static final Status UNAVAILABLE = Status.UNAVAILABLE.withDescription("gone");

    @RepeatedTest(6)
    void shouldWriteThroughAnotherEndpointWhenOneRefusesConnections() throws IOException {
        try (FakeServer peer = FakeServer.responding();
                CairnClient client = client(FakeServer.nobody(), peer.endpoint())) {
            assertEquals(2, client.kv().put("a", "1").header().revision());
            assertEquals(1, peer.calls());
        }
    }

    @RepeatedTest(6)
    void shouldReadFromAnotherEndpointWhenOneIsUnavailable() throws IOException {
        try (FakeServer bad = FakeServer.failing(UNAVAILABLE);
                FakeServer good = FakeServer.responding();
                CairnClient client = client(bad.endpoint(), good.endpoint())) {
            assertEquals(7, count(client));
            assertEquals(1, good.calls());
        }
    }

    @RepeatedTest(3)
    void shouldReadFromAnotherEndpointWhenOneIsSilent() throws IOException {
        try (FakeServer silent = FakeServer.silent();
                FakeServer good = FakeServer.responding();
                CairnClient client = client(IN_VAIN, silent.endpoint(), good.endpoint())) {
            assertEquals(7, count(client));
        }
    }

    /**
     * The kernel accepts connections for a frozen process, but nothing responds on them. The test writes without
     * sessions, as the CLI does.
     */
    @Test
    void shouldWriteThroughAnotherEndpointWhenOneIsFrozen() throws IOException {
        try (ServerSocketChannel frozen = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
                FakeServer peer = FakeServer.responding()) {
            frozen.configureBlocking(false);
            String endpoint = "127.0.0.1:" + frozen.socket().getLocalPort();
            int writes = 0;
            for (boolean tried = false; !tried; writes++) {
                try (CairnClient client = CairnClient.builder(List.of(endpoint, peer.endpoint()))
                        .requestTimeout(IN_VAIN)
                        .exactlyOnce(false)
                        .build()) {
                    assertEquals(2, client.kv().put("a", "1").header().revision());
                }
                try (SocketChannel connection = frozen.accept()) {
                    tried = connection != null;
                }
            }
            assertEquals(writes, peer.calls());
        }
    }

    @Test
    void shouldPassOverALearnerUnlessItIsTheOnlyEndpoint() throws IOException {
        Status refusal = Status.FAILED_PRECONDITION.withDescription("etcdserver: rpc not supported for learner");
        try (FakeServer learner = FakeServer.failing(refusal);
                FakeServer voter = FakeServer.responding();
                CairnClient alone = client(learner.endpoint())) {
            while (learner.calls() == 0) {
                try (CairnClient client = client(learner.endpoint(), voter.endpoint())) {
                    assertEquals(2, client.kv().put("a", "1").header().revision());
                }
            }

            assertEquals(Kind.FAILED_PRECONDITION, put(alone).kind());
        }
    }

    @Test
    void shouldNotRepeatAWriteThatMayHaveBeenApplied() throws IOException {
        try (FakeServer one = FakeServer.failing(UNAVAILABLE);
                FakeServer two = FakeServer.failing(UNAVAILABLE);
                CairnClient client = client(one.endpoint(), two.endpoint())) {
            CairnException failure = put(client);
            assertEquals(Applied.UNKNOWN, failure.applied());
            assertEquals(Kind.UNAVAILABLE, failure.kind());
            assertEquals(1, one.calls() + two.calls());
        }
    }

    @Test
    void shouldReportUnknownForAWriteWithoutAResponse() throws IOException {
        try (FakeServer silent = FakeServer.silent();
                FakeServer other = FakeServer.silent();
                CairnClient client = client(IN_VAIN, silent.endpoint(), other.endpoint())) {
            CairnException failure = put(client);
            assertEquals(Applied.UNKNOWN, failure.applied());
            assertEquals(Kind.TIMEOUT, failure.kind());
            assertEquals(1, silent.calls() + other.calls());
        }
    }

    @Test
    void shouldReportUnknownForAWriteWhoseConnectionBroke() throws Exception {
        try (FakeServer silent = FakeServer.silent();
                FakeServer other = FakeServer.silent();
                CairnClient client = client(silent.endpoint(), other.endpoint())) {
            CompletableFuture<PutResult> put = client.kv().async().put("a", "1");
            Await.until("a server has the call", BEFORE_DEADLINE, () -> silent.calls() + other.calls() > 0);
            silent.stop();
            other.stop();
            ExecutionException failed = assertThrows(ExecutionException.class, put::get);
            CairnException failure = assertInstanceOf(CairnException.class, failed.getCause());
            assertEquals(Applied.UNKNOWN, failure.applied());
            assertEquals(1, silent.calls() + other.calls());
        }
    }

    @RepeatedTest(6)
    void shouldRepeatAWriteThatFoundNoLeader() throws IOException {
        Status noLeader = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
        try (FakeServer alone = FakeServer.failing(noLeader);
                FakeServer good = FakeServer.responding();
                CairnClient client = client(alone.endpoint(), good.endpoint())) {
            assertEquals(2, client.kv().put("a", "1").header().revision());
            assertEquals(1, good.calls());
        }
    }

    @Test
    void shouldGiveUpAtTheDeadlineWhenThereIsNoLeader() throws IOException {
        Status noLeader = Status.UNAVAILABLE.withDescription("etcdserver: no leader");
        long start = System.nanoTime();
        try (FakeServer alone = FakeServer.failing(noLeader);
                CairnClient client = client(IN_VAIN, alone.endpoint())) {
            CairnException failure = put(client);
            assertEquals(Kind.NO_LEADER, failure.kind());
            assertEquals(Applied.NO, failure.applied());
            assertTrue(alone.calls() > 1);
        }
        assertTrue(System.nanoTime() - start < LONG_TIMEOUT.toNanos());
    }

    @Test
    void shouldFailFastWhenNoEndpointIsReachable() throws IOException {
        long start = System.nanoTime();
        try (CairnClient client = client(FakeServer.nobody(), FakeServer.nobody())) {
            CairnException failure = put(client);
            assertEquals(Kind.UNAVAILABLE, failure.kind());
            assertEquals(Applied.NO, failure.applied());
            assertTrue(String.valueOf(failure.getMessage()).startsWith("cannot reach 127.0.0.1:"));
            assertTrue(String.valueOf(failure.getMessage()).endsWith("Connection refused"));
        }
        assertTrue(System.nanoTime() - start < LONG_TIMEOUT.toNanos() / 2);
    }

    /**
     * After an outage, reconnect backoff must not keep failing calls. Exponential backoff could add up to two minutes.
     */
    @Test
    void shouldReconnectQuicklyAfterALongOutage() throws IOException {
        FakeServer gone = FakeServer.responding();
        gone.close();
        long away = System.nanoTime();
        try (CairnClient client = client(gone.endpoint())) {
            while (System.nanoTime() - away < Duration.ofSeconds(10).toNanos()) {
                assertEquals(Kind.UNAVAILABLE, put(client).kind());
            }
            try (FakeServer back = FakeServer.after(gone)) {
                assertEquals(2, client.kv().put("a", "1").header().revision());
                assertEquals(1, back.calls());
            }
        }
    }

    @Test
    void shouldNotTryAnotherEndpointWithABadRequest() throws IOException {
        Status bad = Status.INVALID_ARGUMENT.withDescription("etcdserver: key is not provided");
        try (FakeServer one = FakeServer.failing(bad);
                FakeServer two = FakeServer.failing(bad);
                CairnClient client = client(one.endpoint(), two.endpoint())) {
            CairnException failure = put(client);
            assertEquals(Kind.INVALID_REQUEST, failure.kind());
            assertEquals(Applied.NO, failure.applied());
            assertEquals(1, one.calls() + two.calls());
        }
    }

    @Test
    void shouldAbandonTheCallWhoseFutureIsCancelled() throws Exception {
        try (FakeServer silent = FakeServer.silent();
                CairnClient client = client(silent.endpoint())) {
            List<Supplier<CompletableFuture<?>>> calls = List.of(
                    () -> client.kv().async().put("a", "1"),
                    () -> client.kv().async().get("a"),
                    () -> client.status().async().health(silent.endpoint()));
            for (int i = 0; i < calls.size(); i++) {
                int sent = i + 1;
                CompletableFuture<?> call = calls.get(i).get();
                Await.until("the server has the call", BEFORE_DEADLINE, () -> silent.calls() == sent);
                assertTrue(call.cancel(true));
                Await.until("the call is cancelled", BEFORE_DEADLINE, () -> silent.cancelled() == sent);
            }
            assertEquals(calls.size(), silent.calls());
        }
    }

    @Test
    void shouldKnowThatAnInterruptedReadChangedNothing() throws IOException {
        try (FakeServer silent = FakeServer.silent();
                CairnClient client = client(silent.endpoint())) {
            Thread.currentThread().interrupt();
            CairnException write = put(client);
            CairnException read =
                    assertThrows(CairnException.class, () -> client.kv().get("a"));
            assertTrue(Thread.interrupted(), "it stays interrupted");
            assertEquals(List.of(Kind.CANCELLED, Kind.CANCELLED), List.of(write.kind(), read.kind()));
            assertEquals(List.of(Applied.UNKNOWN, Applied.NO), List.of(write.applied(), read.applied()));
        }
    }

    @Test
    void shouldRejectCallsOnceClosed() throws IOException {
        try (FakeServer peer = FakeServer.responding()) {
            CairnClient client = client(peer.endpoint());
            client.close();
            assertThrows(IllegalStateException.class, () -> client.kv().put("a", "1"));
        }
    }

    private static CairnClient client(String... endpoints) {
        return client(LONG_TIMEOUT, endpoints);
    }

    private static CairnClient client(Duration timeout, String... endpoints) {
        return CairnClient.builder(List.of(endpoints))
                .requestTimeout(timeout)
                .connectTimeout(CONNECT_TIMEOUT)
                .build();
    }

    private static long count(CairnClient client) {
        return client.kv()
                .range(KeyRange.all(), GetOptions.DEFAULTS.countOnly())
                .count();
    }

    private static CairnException put(CairnClient client) {
        return assertThrows(CairnException.class, () -> client.kv().put("a", "1"));
    }
}

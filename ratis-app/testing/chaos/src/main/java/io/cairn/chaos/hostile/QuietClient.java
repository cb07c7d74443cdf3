package io.cairn.chaos.hostile;

import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** A client with one small request at a time, which a peer under attack must serve without an error. Not thread-safe. */
public final class QuietClient implements AutoCloseable {
    /** The request timeout, which is longer than a peer's own timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(12);

    private static final Duration PACE = Duration.ofMillis(50);

    private final PeerUnderTest peer;
    private final PeerClient connection;
    private int rounds;
    private long longestNanos;

    /** Connects immediately, so that the connection exists before the attack begins. */
    public QuietClient(PeerUnderTest peer) {
        this.peer = peer;
        this.connection = peer.connect();
        Await.until("the quiet client is connected", connection::connected);
    }

    /**
     * Writes and reads while an attack begins and for this long afterwards, then once more on a new connection. Returns the
     * first failure, if any. A client that waited for the beginning would be idle, and a peer closes such connections first.
     */
    public Optional<String> run(Runnable beginning, Duration duration) {
        CompletableFuture<Void> begun = CompletableFuture.runAsync(beginning, Thread::startVirtualThread);
        Optional<String> early = roundsUntil(begun::isDone);
        begun.join();
        long deadline = System.nanoTime() + duration.toNanos();
        Optional<String> failure = early.or(() -> roundsUntil(() -> System.nanoTime() - deadline >= 0));
        try (PeerClient fresh = peer.connect()) {
            return failure.or(() -> round(fresh, "a new connection"));
        }
    }

    private Optional<String> roundsUntil(BooleanSupplier isOver) {
        Optional<String> failure;
        do {
            failure = round(connection, "its connection");
            Await.pause(PACE);
        } while (failure.isEmpty() && !isOver.getAsBoolean());
        return failure;
    }

    private Optional<String> round(PeerClient client, String which) {
        long began = System.nanoTime();
        String request = "write";
        try {
            client.kv(TIMEOUT)
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(LargeKeys.missing())
                            .build());
            request = "read";
            client.kv(TIMEOUT)
                    .range(RangeRequest.newBuilder().setKey(LargeKeys.missing()).build());
            rounds++;
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.of(
                    peer.name() + " failed a quiet client's " + request + " on " + which + ": " + e.getMessage());
        } finally {
            longestNanos = Math.max(longestNanos, System.nanoTime() - began);
        }
    }

    /** Returns a one-line summary of the requests so far. */
    public String summary() {
        return rounds + " writes and reads, the slowest pair in "
                + Duration.ofNanos(longestNanos).toMillis() + " ms";
    }

    @Override
    public void close() {
        connection.close();
    }
}

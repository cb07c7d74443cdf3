package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.concurrency.Locks;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that the holder of a lock learns that its key was deleted, although its watch missed the deletion. */
class LockLossIT {
    /** Longer than the test, so that no call times out and the lease needs no renewal. */
    private static final Duration LONG = Duration.ofMinutes(10);

    private final CompletableFuture<StreamObserver<WatchResponse>> watch = new CompletableFuture<>();
    private final CompletableFuture<Boolean> readsAllowed = new CompletableFuture<>();

    @Test
    @Timeout(60)
    void shouldReportTheLossIfTheClientWasOverloadedWhenItsWatchWasCompacted() throws Exception {
        try (FakeServer peer = FakeServer.responding(new EmptyStore(), new Granting(), new Watched());
                CairnClient client = CairnClient.builder(List.of(peer.endpoint()))
                        .requestTimeout(LONG)
                        .build()) {
            CompletableFuture<CairnException> lost =
                    Locks.of(client).acquire("door").lost();
            List<CompletableFuture<?>> reads = fillReadQueue(client);

            watch.get()
                    .onNext(WatchResponse.newBuilder()
                            .setCanceled(true)
                            .setCompactRevision(5)
                            .build());
            // This response arrives on the same connection, after the client has handled the compaction.
            client.leases().grant(LONG.toSeconds());
            reads.forEach(read -> read.cancel(false));
            readsAllowed.complete(true);

            assertEquals(Kind.NOT_FOUND, lost.get().kind());
        }
    }

    /**
     * Starts reads until the client rejects one. Returns the newest read first, so that cancelling the reads in that
     * order does not cause a queued read to be sent.
     */
    private static List<CompletableFuture<?>> fillReadQueue(CairnClient client) {
        List<CompletableFuture<?>> reads = new ArrayList<>();
        do {
            reads.add(client.kv().async().range(KeyRange.key("other"), GetOptions.DEFAULTS));
        } while (!reads.get(reads.size() - 1).isDone());
        Collections.reverse(reads);
        return reads;
    }

    private static <T> void respond(StreamObserver<T> call, T response) {
        call.onNext(response);
        call.onCompleted();
    }

    /** Lets every transaction succeed, and finds no keys. */
    private final class EmptyStore extends KVGrpc.KVImplBase {
        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
            respond(
                    call,
                    TxnResponse.newBuilder()
                            .setHeader(ResponseHeader.newBuilder().setRevision(2))
                            .setSucceeded(true)
                            .addResponses(ResponseOp.newBuilder().setResponseRange(RangeResponse.getDefaultInstance()))
                            .build());
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> call) {
            readsAllowed.thenRun(() -> respond(call, RangeResponse.getDefaultInstance()));
        }
    }

    private static final class Granting extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
            respond(
                    call,
                    LeaseGrantResponse.newBuilder()
                            .setID(1)
                            .setTTL(LONG.toSeconds())
                            .build());
        }
    }

    private final class Watched extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> responses) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    watch.complete(responses);
                }

                @Override
                public void onError(Throwable cancelled) {
                    // The client cancels the stream after the compaction.
                }

                @Override
                public void onCompleted() {
                    responses.onCompleted();
                }
            };
        }
    }
}

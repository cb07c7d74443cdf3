package io.cairn.chaos.load;

import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A client of one peer at a time that sends each request once and records its outcome. Not thread-safe. */
final class RecordingClient implements AutoCloseable {
    private final int client;
    private final Recorder recorder;
    private final Duration within;
    private @Nullable PeerUnderTest peer;
    private @Nullable PeerClient line;
    private long connection;
    private int process;

    /**
     * @param client the client's number
     * @param within the request timeout
     */
    RecordingClient(int client, Recorder recorder, Duration within) {
        this.client = client;
        this.recorder = recorder;
        this.within = within;
    }

    /** Switches to the given peer. */
    void turnTo(PeerUnderTest next) {
        if (next == peer && next.starts() == process) {
            return;
        }
        close();
        peer = next;
        process = next.starts();
        line = next.connect();
        connection = recorder.nextId();
    }

    Completion call(Message request) {
        PeerUnderTest asked = peer;
        PeerClient through = line;
        if (asked == null || through == null) {
            throw new IllegalStateException("turned to nobody yet");
        }
        long id = recorder.nextId();
        long called = System.nanoTime();
        Completion outcome = outcome(through, request);
        long returned = System.nanoTime();
        recorder.note(new Invocation(id, client, connection, asked.name(), request, called, returned, outcome));
        if (outcome instanceof Completion.Acknowledged acknowledged) {
            recorder.saw(Revisions.of(acknowledged.response()));
        } else {
            // The next response may come from a different process.
            connection = recorder.nextId();
            through.reconnect();
        }
        return outcome;
    }

    private Completion outcome(PeerClient through, Message request) {
        try {
            return new Completion.Acknowledged(answer(through, request));
        } catch (StatusRuntimeException e) {
            return Refusals.of(e);
        }
    }

    private Message answer(PeerClient through, Message request) {
        if (request instanceof RangeRequest range) {
            return through.kv(within).range(range);
        } else if (request instanceof PutRequest put) {
            return through.kv(within).put(put);
        } else if (request instanceof TxnRequest txn) {
            return through.kv(within).txn(txn);
        } else if (request instanceof DeleteRangeRequest delete) {
            return through.kv(within).deleteRange(delete);
        } else if (request instanceof CompactionRequest compaction) {
            return through.kv(within).compact(compaction);
        } else if (request instanceof LeaseGrantRequest grant) {
            return through.leases(within).leaseGrant(grant);
        } else if (request instanceof LeaseRevokeRequest revoke) {
            return through.leases(within).leaseRevoke(revoke);
        } else if (request instanceof LeaseKeepAliveRequest keepAlive) {
            return OneKeepAlive.ask(through.keepAlives(), keepAlive, within);
        }
        throw new IllegalArgumentException("no request of this workload: " + request);
    }

    @Override
    public void close() {
        PeerClient open = line;
        if (open != null) {
            open.close();
        }
    }

    /** Uses one stream per request, so that a late response cannot be mistaken for the next request's. */
    static final class OneKeepAlive implements StreamObserver<LeaseKeepAliveResponse> {
        private final CompletableFuture<LeaseKeepAliveResponse> answer = new CompletableFuture<>();

        private OneKeepAlive() {}

        static LeaseKeepAliveResponse ask(LeaseGrpc.LeaseStub stub, LeaseKeepAliveRequest request, Duration within) {
            OneKeepAlive observer = new OneKeepAlive();
            StreamObserver<LeaseKeepAliveRequest> stream = stub.withDeadlineAfter(
                            within.toMillis(), TimeUnit.MILLISECONDS)
                    .leaseKeepAlive(observer);
            try {
                stream.onNext(request);
                return observer.answer.get(within.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                throw e.getCause() instanceof StatusRuntimeException failure
                        ? failure
                        : Status.fromThrowable(e.getCause()).asRuntimeException();
            } catch (TimeoutException e) {
                throw Status.DEADLINE_EXCEEDED.asRuntimeException();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw Status.CANCELLED.withCause(e).asRuntimeException();
            } finally {
                stream.onError(Status.CANCELLED.asRuntimeException());
            }
        }

        @Override
        public void onNext(LeaseKeepAliveResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(
                    Status.UNAVAILABLE.withDescription("the stream ended").asRuntimeException());
        }
    }
}

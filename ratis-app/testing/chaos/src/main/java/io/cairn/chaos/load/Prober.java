package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerClient;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.history.Revisions;
import io.cairn.chaos.load.Workload.Actor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;

/**
 * Writes and reads through the connected endpoints round-robin, like a multi-endpoint client. Sends on schedule without
 * waiting for responses, so that it measures cluster downtime rather than one request's latency.
 */
final class Prober implements Actor {
    private static final Duration PACE = Duration.ofMillis(20);

    /**
     * The request timeout. It is longer than the cluster ever takes to respond, so that no request that would get a
     * response times out.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final List<PeerClient> endpoints;
    private final Recorder recorder;
    private final ByteString key = SharedKeys.all().concat(ByteString.copyFromUtf8("probe"));
    private int turn;

    Prober(List<PeerUnderTest> peers, Recorder recorder) {
        this.endpoints = peers.stream().map(PeerUnderTest::connect).toList();
        this.recorder = recorder;
    }

    @Override
    public Duration act() {
        PeerClient endpoint = next();
        PutRequest put = PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFromUtf8("probe-" + recorder.nextId()))
                .build();
        endpoint.kvAsync(TIMEOUT).put(put, new ResponseRecorder<>(put));
        RangeRequest get = RangeRequest.newBuilder().setKey(key).build();
        endpoint.kvAsync(TIMEOUT).range(get, new ResponseRecorder<>(get));
        return PACE;
    }

    private PeerClient next() {
        for (int i = 0; i < endpoints.size(); i++) {
            turn = (turn + 1) % endpoints.size();
            if (endpoints.get(turn).connected()) {
                break;
            }
        }
        return endpoints.get(turn);
    }

    /** Records one request's outcome. Requests overlap, so each is attributed to a different client. */
    private final class ResponseRecorder<R extends Message> implements StreamObserver<R> {
        private final Message request;
        private final long id = recorder.nextId();
        private final long called = System.nanoTime();

        ResponseRecorder(Message request) {
            this.request = request;
        }

        @Override
        public void onNext(R response) {
            recorder.saw(Revisions.of(response));
            record(new Completion.Acknowledged(response));
        }

        @Override
        public void onError(Throwable failure) {
            record(FailureClassifier.of(Status.fromThrowable(failure).asRuntimeException()));
        }

        @Override
        public void onCompleted() {}

        private void record(Completion outcome) {
            long returned = System.nanoTime();
            recorder.record(new Invocation(id, (int) id, id, Workload.ANY_PEER, request, called, returned, outcome));
        }
    }

    @Override
    public void close() {
        endpoints.forEach(PeerClient::close);
    }
}

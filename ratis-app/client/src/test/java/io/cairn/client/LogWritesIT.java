package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.OpenSessionResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the client sends and what it returns to its caller after each possible response to an append. */
class LogWritesIT {
    private static final StatusRuntimeException BROKEN =
            Status.UNAVAILABLE.withDescription("gone").asRuntimeException();
    private static final StatusRuntimeException UNKNOWN =
            Status.INTERNAL.withDescription("who knows").asRuntimeException();
    private static final StatusRuntimeException FULL = Status.RESOURCE_EXHAUSTED
            .withDescription("etcdserver: mvcc: database space exceeded")
            .asRuntimeException();
    private static final StatusRuntimeException WRONG =
            ApiError.WRONG_POSITION.exception("the next position of the log a 1 is ", 43);

    private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();
    private final List<String> ids = new CopyOnWriteArrayList<>();
    private final AtomicInteger streams = new AtomicInteger();
    private final AtomicInteger endedStreams = new AtomicInteger();
    private volatile boolean silent;
    private FakeServer server;
    private CairnClient client;

    private final class Scripted implements SessionGrpc.AsyncService, LogGrpc.AsyncService, ServerInterceptor {
        private final AtomicInteger opened = new AtomicInteger();

        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
            call.onNext(OpenSessionResponse.newBuilder()
                    .setSession("s" + opened.incrementAndGet())
                    .build());
            call.onCompleted();
        }

        @Override
        public void append(AppendRequest request, StreamObserver<AppendResponse> call) {
            respond(AppendResponse.getDefaultInstance(), call);
        }

        @Override
        public StreamObserver<AppendRequest> appendStream(StreamObserver<AppendResponse> call) {
            streams.incrementAndGet();
            String[] first = ids.remove(ids.size() - 1).split("/");
            AtomicLong sequence = new AtomicLong(Long.parseLong(first[1]));
            return new StreamObserver<>() {
                private boolean failed;

                @Override
                public void onNext(AppendRequest request) {
                    ids.add(first[0] + "/" + sequence.getAndIncrement());
                    StatusRuntimeException failure = failures.poll();
                    failed = failure != null;
                    if (failure != null) {
                        call.onError(failure);
                    } else if (!silent) {
                        call.onNext(AppendResponse.getDefaultInstance());
                    }
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {
                    endedStreams.incrementAndGet();
                    if (!failed && !silent) {
                        call.onCompleted();
                    }
                }
            };
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> call) {
            respond(PutResponse.getDefaultInstance(), call);
        }

        private <R> void respond(R response, StreamObserver<R> call) {
            StatusRuntimeException failure = failures.poll();
            if (failure == null) {
                call.onNext(response);
                call.onCompleted();
            } else {
                call.onError(failure);
            }
        }

        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            Optional.ofNullable(headers.get(Metadata.Key.of("cairn-request-id", Metadata.ASCII_STRING_MARSHALLER)))
                    .ifPresent(ids::add);
            return next.startCall(call, headers);
        }
    }

    @BeforeEach
    void start() throws IOException {
        Scripted scripted = new Scripted();
        server = FakeServer.responding(
                () -> ServerInterceptors.intercept(SessionGrpc.bindService(scripted), scripted),
                () -> ServerInterceptors.intercept(LogGrpc.bindService(scripted), scripted));
        client = CairnClient.builder(List.of(server.endpoint()))
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private void append(StatusRuntimeException... responses) {
        failures.addAll(List.of(responses));
        client.log("l").append("x");
    }

    private CairnException failed(StatusRuntimeException... responses) {
        return assertThrows(CairnException.class, () -> append(responses));
    }

    /** If the next append used another session, a delayed request of the failed append could be applied after it. */
    @Test
    void shouldKeepTheSessionOfAnAppendInDoubtForTheNextAppend() {
        assertEquals(Applied.UNKNOWN, failed(UNKNOWN).applied());
        client.kv().put("a", "1");
        assertEquals(Applied.NO, failed(FULL).applied());
        client.kv().put("a", "1");
        append(BROKEN);
        client.kv().put("a", "1");

        assertEquals(List.of("s1/1", "s2/1", "s1/2", "s2/2", "s1/3", "s1/3", "s1/4"), ids);
    }

    @Test
    void shouldTrustOnlyARejectionThatTheSessionRemembers() {
        CairnException wrong = failed(BROKEN, WRONG);

        assertEquals(
                List.of(Kind.WRONG_POSITION, Applied.NO, 43L),
                List.of(wrong.kind(), wrong.applied(), wrong.position()));
        assertEquals(Applied.UNKNOWN, failed(BROKEN, FULL).applied());
    }

    @Test
    void shouldKeepSessionsForKeysIfTheServerHasNoLogs() {
        assertEquals(
                Kind.UNIMPLEMENTED,
                failed(Status.UNIMPLEMENTED.asRuntimeException()).kind());
        client.kv().put("a", "1");

        assertEquals(List.of("s1/1", "s1/2"), ids);
    }

    private void appendUntilAStreamIsShared() {
        Await.until("two appends share a stream", () -> {
            int before = streams.get();
            append();
            append();
            return streams.get() - before < 2;
        });
    }

    @Test
    void shouldShareAStreamOnlyWhileItsSequenceNumbersAreRightAndThenCloseIt() {
        for (int i = 0; i < 20; i++) {
            appendUntilAStreamIsShared();
            client.kv().put("a", "1");
        }

        assertEquals(
                IntStream.rangeClosed(1, ids.size())
                        .mapToObj(sequence -> "s1/" + sequence)
                        .toList(),
                ids);
        Await.until("all streams have ended", () -> endedStreams.get() == streams.get());
    }

    @Test
    void shouldKnowThatAnAppendOnASharedStreamMayBeApplied() {
        for (int i = 0; i < 20; i++) {
            appendUntilAStreamIsShared();
            assertEquals(Applied.UNKNOWN, failed(UNKNOWN).applied());
        }
    }

    @Test
    void shouldSendALargeAppendOnAStreamToo() {
        client.log("l").append("x".repeat(200_000));

        assertEquals(1, streams.get());
    }

    @Test
    void shouldTimeOutOnAStream() {
        client.close();
        client = CairnClient.builder(List.of(server.endpoint()))
                .requestTimeout(Duration.ofSeconds(3))
                .build();
        appendUntilAStreamIsShared();
        silent = true;

        CairnException late = failed();

        assertEquals(List.of(Kind.TIMEOUT, Applied.UNKNOWN), List.of(late.kind(), late.applied()));
    }
}

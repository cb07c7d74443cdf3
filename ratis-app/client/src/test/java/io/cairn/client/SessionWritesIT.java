package io.cairn.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.OpenSessionResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the client sends after each possible response to a session write. */
class SessionWritesIT {
    private static final StatusRuntimeException BROKEN =
            Status.UNAVAILABLE.withDescription("gone").asRuntimeException();
    private static final StatusRuntimeException EXPIRED = ApiError.SESSION_EXPIRED.exception();
    private static final StatusRuntimeException LOST = ApiError.ALREADY_APPLIED.exception();

    private final Queue<StatusRuntimeException> failures = new ConcurrentLinkedQueue<>();
    private final List<String> ids = new CopyOnWriteArrayList<>();
    private final MetricRegistry metrics = new MetricRegistry();
    private FakeServer server;
    private CairnClient client;

    private final class Scripted extends SessionGrpc.SessionImplBase implements ServerInterceptor {
        private final AtomicInteger opened = new AtomicInteger();

        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> call) {
            call.onNext(OpenSessionResponse.newBuilder()
                    .setSession("s" + opened.incrementAndGet())
                    .build());
            call.onCompleted();
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> call) {
            StatusRuntimeException failure = failures.poll();
            if (failure == null) {
                call.onNext(PutResponse.getDefaultInstance());
                call.onCompleted();
            } else {
                call.onError(failure);
            }
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> call) {
            call.onError(LOST);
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
        Scripted sessions = new Scripted();
        server = FakeServer.responding(() -> ServerInterceptors.intercept(sessions, sessions));
        client = CairnClient.builder(List.of(server.endpoint()))
                .requestTimeout(Duration.ofMinutes(2))
                .connectTimeout(Duration.ofMinutes(2))
                .observer(new DropwizardObserver(metrics))
                .build();
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private void put(StatusRuntimeException... first) {
        failures.addAll(List.of(first));
        client.kv().put("a", "1");
    }

    private Applied failedPut(StatusRuntimeException... responses) {
        return assertThrows(CairnException.class, () -> put(responses)).applied();
    }

    @Test
    void shouldSendTheSameIdAgainAndThenTheNext() {
        put(BROKEN);
        put();
        assertEquals(List.of("s1/1", "s1/1", "s1/2"), ids);
        assertEquals(2, metrics.timer("cairn.client.calls.KV.Put.OK").getCount());
        assertEquals(1, metrics.timer("cairn.client.calls.KV.Put.UNAVAILABLE").getCount());
    }

    @Test
    void shouldReplaceAnExpiredSession() {
        put(EXPIRED);
        assertEquals(List.of("s1/1", "s2/1"), ids);
    }

    @Test
    void shouldNeverTakeAWriteInDoubtOutOfItsSession() {
        assertEquals(Applied.UNKNOWN, failedPut(BROKEN, EXPIRED));
        assertEquals(Applied.UNKNOWN, failedPut(BROKEN, Status.UNIMPLEMENTED.asRuntimeException()));
        assertEquals(List.of("s1/1", "s1/1", "s1/2", "s1/2"), ids);
        assertEquals(0, server.calls());
    }

    @Test
    void shouldWriteWithoutASessionWhereThereAreNone() {
        put(Status.UNIMPLEMENTED.asRuntimeException());
        put();
        assertEquals(2, server.calls());
        assertEquals(List.of("s1/1"), ids);
    }

    @Test
    void shouldReportWhetherTheWriteWasApplied() {
        assertEquals(Applied.NO, failedPut(Status.NOT_FOUND.asRuntimeException()));
        assertEquals(Applied.UNKNOWN, failedPut(BROKEN, Status.NOT_FOUND.asRuntimeException()));
        assertEquals(Applied.YES, failedPut(BROKEN, LOST));
    }

    @Test
    void shouldNotGuessWhichBranchRanIfTheResponseIsLost() {
        Txn plain = Txn.when().then(Op.put("a", "1"));
        Txn guarded = Txn.when(Compare.missing("a")).then(Op.put("a", "1"));
        assertEquals(Applied.YES, failed(plain).applied());
        assertEquals(Applied.UNKNOWN, failed(guarded).applied());
        Txn nested = Txn.when().then(Op.txn(guarded));
        assertEquals(Applied.UNKNOWN, failed(nested).applied());
    }

    @Test
    void shouldNotSkipARecordWhoseConditionalCommitLostItsResponse() {
        Cursor cursor = new Cursor(null, CursorName.getDefaultInstance(), CursorResponse.getDefaultInstance(), null);
        assertEquals(Kind.RESPONSE_LOST, failedMove(Txn.when(), cursor, 1));
        assertEquals(Kind.RESPONSE_LOST, failedMove(Txn.when(Compare.missing("a")), cursor, 2));
        assertEquals(Kind.REJECTED, failedMove(Txn.when(), cursor, 3));
    }

    private Kind failedMove(Txn txn, Cursor cursor, long sequence) {
        Op move = Op.move(MoveCursorRequest.getDefaultInstance(), new Cursor.Move(cursor, sequence));
        return failed(txn.then(move)).kind();
    }

    private CairnException failed(Txn txn) {
        return assertThrows(CairnException.class, () -> client.kv().commit(txn));
    }
}

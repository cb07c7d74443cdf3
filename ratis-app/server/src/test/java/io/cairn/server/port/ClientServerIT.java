package io.cairn.server.port;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.election.ElectionGrpc;
import io.cairn.api.health.HealthGrpc;
import io.cairn.server.metrics.PrometheusText;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClientServerIT {
    private static final PutRequest PUT =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    private static final RangeRequest RANGE =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();

    private final TestServer server = new TestServer();

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void shouldRejectCallsThatRequireALeaderWhenThereIsNone() {
        server.peer.respondWith(new Outcome.Put(3, null));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        KVGrpc.KVBlockingStub requiring =
                server.kv().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
        assertEquals(3, requiring.put(PUT).getHeader().getRevision());
        server.peer.leader = 0;
        assertEquals("UNAVAILABLE etcdserver: no leader", error(() -> requiring.put(PUT)));
        assertEquals(3, server.kv().put(PUT).getHeader().getRevision());
    }

    @Test
    void shouldSurviveAnUnexpectedException() {
        server.peer.onPropose = command -> {
            throw new IllegalStateException("on the event loop");
        };
        String text = "UNKNOWN cairn: unexpected IllegalStateException; see the log of the server";
        assertEquals(text, error(() -> server.kv().put(PUT)));
        server.peer.onRead = what -> {
            throw new IllegalStateException("on a worker");
        };
        assertEquals(text, error(() -> server.kv().range(RANGE)));
        server.peer.onPropose = command -> CompletableFuture.completedFuture(new Outcome.Compacted(1));
        assertEquals(
                "UNKNOWN cairn: unexpected ClassCastException; see the log of the server",
                error(() -> server.kv().put(PUT)));
        server.peer.respondWith(new Outcome.Put(3, null));
        assertEquals(3, server.kv().put(PUT).getHeader().getRevision());
        assertTrue(server.stops.isEmpty());
        server.peer.assertNoViewLeft();
    }

    @Test
    void shouldHandAFaultToTheFailStop() {
        FaultException fault = new FaultException("corrupt");
        server.peer.onRead = what -> {
            throw fault;
        };
        assertEquals(
                "UNKNOWN cairn: unexpected FaultException; see the log of the server",
                error(() -> server.kv().range(RANGE)));
        assertEquals(fault, server.stops.poll());
        server.peer.failWith(fault);
        error(() -> server.kv().put(PUT));
        assertEquals(fault, server.stops.poll());
    }

    @Test
    void shouldCountCalls() {
        server.peer.respondWith(new Outcome.Put(3, null));
        server.kv().put(PUT);
        error(() -> server.kv().put(PutRequest.getDefaultInstance()));
        String labels = "{grpc_type=\"unary\",grpc_service=\"etcdserverpb.KV\",grpc_method=\"Put\"";
        assertEquals(
                2,
                server.registry
                        .counter("grpc_server_started_total" + labels + "}")
                        .getCount());
        awaitCount("grpc_server_handled_total" + labels + ",grpc_code=\"OK\"}");
        awaitCount("grpc_server_handled_total" + labels + ",grpc_code=\"InvalidArgument\"}");
        String page = PrometheusText.of(List.of(server.registry));
        assertTrue(page.contains("grpc_server_handling_seconds_count" + labels + "} 2\n"), page);
    }

    @Test
    void shouldFinishCallsInFlightBeforeStopping() throws Exception {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        server.peer.onPropose = command -> outcome;
        Future<PutResponse> inFlight = KVGrpc.newFutureStub(server.channel).put(PUT);
        Await.until("the put is proposed", () -> !server.peer.proposed.isEmpty());
        CompletableFuture<Void> stopping = CompletableFuture.runAsync(() -> server.close(Duration.ofSeconds(60)));
        Await.holds("closing waits for the put", Duration.ofMillis(100), () -> !stopping.isDone());
        outcome.complete(new Outcome.Put(3, null));
        assertEquals(3, inFlight.get(60, TimeUnit.SECONDS).getHeader().getRevision());
        stopping.get(60, TimeUnit.SECONDS);
    }

    /** Clients would keep these calls open forever, and would not retry after a cancellation. */
    @Test
    void shouldCloseStreamsAndWaitingCallsOnShutdown() throws Exception {
        server.peer.respondWith(new Outcome.Put(3, null));
        List<Ending<?>> endings = new ArrayList<>();
        for (MethodDescriptor<?, ?> method : List.of(
                WatchGrpc.getWatchMethod(),
                LeaseGrpc.getLeaseKeepAliveMethod(),
                ElectionGrpc.getObserveMethod(),
                HealthGrpc.getWatchMethod())) {
            endings.add(open(method));
        }
        server.kv().put(PUT);
        CompletableFuture.runAsync(() -> server.close(Duration.ofDays(1))).get(60, TimeUnit.SECONDS);
        for (Ending<?> ending : endings) {
            Status status = ending.status.get(60, TimeUnit.SECONDS);
            assertEquals(ApiError.STOPPED.status().toString(), status.toString(), ending.method);
        }
    }

    private <Q, R> Ending<R> open(MethodDescriptor<Q, R> method) {
        ClientCall<Q, R> call = server.channel.newCall(method, CallOptions.DEFAULT);
        Ending<R> ending = new Ending<>(method.getFullMethodName());
        call.start(ending, new Metadata());
        call.request(Integer.MAX_VALUE);
        if (method.getType() == MethodType.SERVER_STREAMING) {
            call.sendMessage(method.parseRequest(InputStream.nullInputStream()));
            call.halfClose();
        }
        return ending;
    }

    private static final class Ending<R> extends ClientCall.Listener<R> {
        private final String method;
        private final CompletableFuture<Status> status = new CompletableFuture<>();

        private Ending(String method) {
            this.method = method;
        }

        @Override
        public void onClose(Status end, Metadata trailers) {
            status.complete(end);
        }
    }

    @Test
    void shouldStopAtTheDeadlineWhateverIsInFlight() throws Exception {
        KVGrpc.newFutureStub(server.channel).put(PUT);
        Await.until("the put is proposed", () -> !server.peer.proposed.isEmpty());
        CompletableFuture.runAsync(() -> server.close(Duration.ofMillis(200))).get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldGiveEveryErrorADistinctText() {
        assertEquals(
                ApiError.values().length,
                Arrays.stream(ApiError.values()).map(ApiError::text).distinct().count());
        assertEquals("UNKNOWN etcdserver: too many requests", wire(ApiError.TOO_MANY_REQUESTS));
    }

    private void awaitCount(String name) {
        Await.passes(() -> assertEquals(1, server.registry.counter(name).getCount(), name));
    }
}

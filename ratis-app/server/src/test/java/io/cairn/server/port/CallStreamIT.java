package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.common.Bytes;
import io.cairn.consensus.Requester;
import io.cairn.consensus.metrics.MetricName;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.LogErrors;
import io.cairn.server.rpc.RequestIds;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.machine.Submit;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streams of writes at the real client port, over a scripted peer. */
class CallStreamIT {
    private final PortBudgets budgets = TestBudgets.of(4 << 20, 8 << 20, 1 << 20);
    private final TestServer server = new TestServer(budgets, 100);
    private final BlockingQueue<CompletableFuture<Outcome>> pending = new LinkedBlockingQueue<>();
    private final Metadata headers = new Metadata();

    @BeforeEach
    void script() {
        server.peer.onPropose = command -> {
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            pending.add(outcome);
            return outcome;
        };
    }

    @AfterEach
    void close() {
        server.close();
        assertTrue(server.stops.isEmpty());
    }

    private BlockingClientCall<SubmitRequest, SubmitResponse> open(String... commands) throws Exception {
        var stream = MachineGrpc.newBlockingV2Stub(server.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .submitStream();
        for (String command : commands) {
            stream.write(SubmitRequest.newBuilder()
                    .setCommand(ByteString.copyFromUtf8(command))
                    .build());
        }
        return stream;
    }

    private CompletableFuture<Outcome> proposed() throws InterruptedException {
        return Objects.requireNonNull(pending.poll(1, TimeUnit.MINUTES));
    }

    private void apply(String result) throws InterruptedException {
        CompletableFuture<Outcome> outcome = proposed();
        assertTrue(pending.isEmpty(), "two writes of one stream ran at once");
        outcome.complete(new Outcome.MachineResult(1, Bytes.utf8(result)));
    }

    private static String error(BlockingClientCall<?, ?> stream) {
        Status status = assertThrows(StatusException.class, stream::read).getStatus();
        return status.getCode() + " " + status.getDescription();
    }

    private long handled(String code) {
        return server.registry
                .counter(MetricName.of(
                        "grpc_server_handled_total",
                        "grpc_type",
                        "unary",
                        "grpc_service",
                        MachineGrpc.SERVICE_NAME,
                        "grpc_method",
                        "Submit",
                        "grpc_code",
                        code))
                .getCount();
    }

    @Test
    void shouldRespondToEachRequestInTurnAndCountItAsACall() throws Exception {
        var stream = open("a", "b", "c");
        stream.halfClose();

        for (String result : List.of("1", "2".repeat(2 << 20), "3")) {
            apply(result);
            assertEquals(result, stream.read().getResult().toStringUtf8());
        }

        assertNull(stream.read());
        assertEquals(
                List.of(
                        new Submit(Bytes.utf8("a"), ""),
                        new Submit(Bytes.utf8("b"), ""),
                        new Submit(Bytes.utf8("c"), "")),
                List.copyOf(server.peer.proposed));
        assertEquals(3, handled("OK"));
    }

    @Test
    void shouldRunNothingAfterAnError() throws Exception {
        var stream = open("a", "b");

        proposed().complete(new Outcome.Fenced(1));

        assertEquals(TestServer.wire(LogErrors.fenced()), error(stream));
        server.stop(Await.LONG);
        assertEquals(1, server.peer.proposed.size());
        assertEquals(1, handled("FailedPrecondition"));
    }

    @Test
    void shouldRespondBeforeTheTransportRejectsTheNextRequest() throws Exception {
        var stream = open("a", "x".repeat(5 << 20));
        CompletableFuture<Outcome> running = proposed();
        // This call shares the connection, so it arrives after the beginning of the large request.
        TestServer.error(() -> server.logs().append(AppendRequest.getDefaultInstance()));

        running.complete(new Outcome.MachineResult(1, Bytes.utf8("1")));

        assertEquals("1", stream.read().getResult().toStringUtf8());
        assertThrows(StatusException.class, stream::read);
    }

    @Test
    void shouldCancelTheRunningWriteWithItsStream() throws Exception {
        var stream = open("a");
        proposed();

        stream.cancel("enough", null);

        Await.until("the write is counted", () -> handled("Canceled") == 1);
        Requester requester = server.peer.requesters.get(server.peer.proposed.element());
        Await.until("the proposer may drop the write", requester::isCancelled);
    }

    @Test
    void shouldChargeALargeRequestUntilItIsApplied() throws Exception {
        String large = "x".repeat(600 << 10);
        var stream = open(large);
        CompletableFuture<Outcome> outcome = proposed();
        Await.until("the request is charged once", () -> budgets.requests().used() / large.length() == 1);

        outcome.complete(new Outcome.MachineResult(1, Bytes.EMPTY));
        stream.read();

        Await.until("the request is released", () -> budgets.requests().used() == 0);
    }

    @Test
    void shouldCloseIdleStreamsAndFinishTheRunningWriteWhenThePeerStops() throws Exception {
        var idle = open("a");
        apply("1");
        idle.read();
        var busy = open("b");
        CompletableFuture<Outcome> running = proposed();

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> server.stop(Await.LONG));

        assertEquals(TestServer.wire(ApiError.STOPPED), error(idle));
        running.complete(new Outcome.MachineResult(1, Bytes.utf8("2")));
        assertEquals("2", busy.read().getResult().toStringUtf8());
        busy.halfClose();
        stopped.join();
    }

    @Test
    void shouldNotDenyTheRunningWriteIfThereIsNoMemoryForTheNext() throws Exception {
        var stream = open("a");
        proposed();
        Budget buffers = budgets.buffers();
        long taken = buffers.limit() - buffers.used();
        assertTrue(buffers.tryAcquire(taken));

        SubmitRequest next = SubmitRequest.newBuilder()
                .setCommand(ByteString.copyFrom(new byte[500]))
                .build();
        Status status = assertThrows(StatusException.class, () -> {
                    for (int i = 0; i < 500; i++) {
                        stream.write(next);
                    }
                    stream.read();
                })
                .getStatus();

        assertEquals(Status.Code.UNAVAILABLE, status.getCode());
        assertEquals("cairn: too many writes are waiting on this stream", status.getDescription());
    }

    @Test
    void shouldRaiseTheSequenceNumber() {
        Metadata.Key<String> id = Metadata.Key.of("cairn-request-id", Metadata.ASCII_STRING_MARSHALLER);
        headers.put(id, "3-ab/9");

        assertIterableEquals(
                List.of("3-ab/10"), RequestIds.after(headers, 1, false).getAll(id));
        assertIterableEquals(
                List.of("3-ab/11+"), RequestIds.after(headers, 2, true).getAll(id));
    }
}

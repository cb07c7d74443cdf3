package io.cairn.server.rpc;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.BackupFile;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.port.PingingConnection;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Requests, calls and connections beyond the budgets of the real client port. */
class RequestBudgetIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final String PUT = KVGrpc.getPutMethod().getFullMethodName();

    private final PortBudgets budgets = TestBudgets.of(4 << 20, 8 << 20, 8 << 20);
    private final CompletableFuture<Outcome> applied = new CompletableFuture<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private TestServer server;

    private void start(int streams) {
        server = new TestServer(budgets, streams);
        server.peer.onPropose = command -> applied.copy();
    }

    private void start() {
        start(Integer.MAX_VALUE);
    }

    private void applyAll() {
        applied.complete(new Outcome.Put(2, null));
    }

    @AfterEach
    void stopAndCheckThatAllIsReturned() throws Exception {
        applyAll();
        for (AutoCloseable client : clients) {
            client.close();
        }
        server.close();
        for (Budget budget : budgets.all()) {
            Await.until(budget.name() + " is empty", () -> budget.used() == 0);
        }
    }

    private ManagedChannel connect() {
        ManagedChannel channel = server.channel(1 << 20);
        clients.add(channel::shutdownNow);
        return channel;
    }

    private static PutRequest put(int valueBytes) {
        return PutRequest.newBuilder()
                .setKey(KEY)
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
    }

    private static List<Future<PutResponse>> flood(ManagedChannel channel, int puts, int valueBytes) {
        List<Future<PutResponse>> responses = new ArrayList<>();
        PutRequest put = put(valueBytes);
        for (int i = 0; i < puts; i++) {
            responses.add(KVGrpc.newFutureStub(channel).put(put));
        }
        return responses;
    }

    private static void assertResponded(List<Future<PutResponse>> responses) throws Exception {
        for (Future<PutResponse> response : responses) {
            assertEquals(2, response.get(3, TimeUnit.MINUTES).getHeader().getRevision());
        }
    }

    @Test
    void shouldLetAFloodOfWritesWaitAtItsClientAndServeAnother() throws Exception {
        start();
        int valueBytes = 64 << 10;
        List<Future<PutResponse>> flood = flood(connect(), 400, valueBytes);
        Await.until("writes wait", () -> budgets.buffers().used() > 0 && server.peer.proposed.size() > 25);

        List<Future<PutResponse>> quiet = flood(connect(), 1, 1 << 20);
        Await.until(
                "the other write is proposed",
                () -> server.peer.proposed.stream()
                        .anyMatch(command -> ((Put) command).value().length() > valueBytes));

        assertTrue(
                server.peer.proposed.size() * valueBytes <= budgets.requests().limit());
        applyAll();
        assertResponded(quiet);
        assertResponded(flood);
    }

    /** Shrinking the flow-control windows must not block streams that are already open. */
    @Test
    void shouldReadAWatchsRequestsWhileWritesOfItsConnectionWait() throws Exception {
        start();
        ManagedChannel channel = connect();
        try (WatchClient watch = WatchClient.of(channel)) {
            WatchCreateRequest.Builder create =
                    WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[700]));
            for (int i = 0; i < 50; i++) {
                assertTrue(watch.create(create).next().getCreated());
            }
            List<Future<PutResponse>> flood = flood(channel, 100, 64 << 10);
            Await.until("writes wait", () -> budgets.buffers().used() > 0 && server.peer.proposed.size() > 25);

            for (int i = 0; i < 50; i++) {
                assertTrue(watch.create(create).next().getCreated());
            }
            applyAll();
            assertResponded(flood);
        }
    }

    @Test
    void shouldDisconnectClientsThatNeverFinishTheirRequestsOnceAnotherWaits() throws Exception {
        start();
        applyAll();
        List<PingingConnection> stalled = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            PingingConnection connection = new PingingConnection(server.address());
            clients.add(connection);
            stalled.add(connection);
            connection.call(PUT);
            connection.data(ByteBuffer.allocate(5).putInt(1, (1 << 20) - 5).array());
        }
        Await.until(
                "they hold the budget",
                () -> budgets.requests().used() == budgets.requests().limit());

        assertResponded(flood(connect(), 1, 100));
        assertTrue(stalled.stream().noneMatch(connection -> connection.goAway.isDone()));
        assertResponded(flood(connect(), 1, 1 << 20));
        Await.until("one is gone", () -> stalled.stream().anyMatch(connection -> connection.goAway.isDone()));
    }

    /**
     * The requests have fully arrived but are not applied, as during an election. The delay is the peer's fault, so the
     * clients must not count as stalled.
     */
    @Test
    @Tag("slow")
    void shouldNotDisconnectClientsWhoseWritesWaitForTheLog() throws Exception {
        start();
        List<Future<PutResponse>> writes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            writes.addAll(flood(connect(), 1, 1 << 20));
        }
        Await.until("one waits", () -> budgets.requests().shortages() > 0);

        Await.pause(ConnectionMemory.STALL_TIMEOUT.plusSeconds(2));
        applyAll();

        assertResponded(writes);
    }

    @Test
    void shouldKeepABurstOfRenewalsCompactly() {
        start();
        CompletableFuture<Long> renewed = new CompletableFuture<>();
        server.peer.onRenew = lease -> renewed;
        AtomicInteger responses = new AtomicInteger();
        ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
                connect().newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(LeaseKeepAliveResponse response) {
                        responses.incrementAndGet();
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        int renewals = 40_000;
        for (int lease = 1; lease <= renewals; lease++) {
            call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        }
        Await.until("they pile up", () -> budgets.buffers().used() >= 256 << 10);

        assertTrue(budgets.buffers().used() < 1 << 20);
        renewed.complete(60L);
        Await.until("all have a response", () -> responses.get() == renewals);
    }

    @Test
    void shouldWithdrawTheClaimOfAConnectionThatHasClosed() throws IOException {
        start();
        Budget requests = budgets.requests();
        requests.charge(requests.limit() - (100 << 10));
        try (PingingConnection leaving = new PingingConnection(server.address())) {
            leaving.call(PUT);
            leaving.data(ByteBuffer.allocate(5).putInt(1, 1 << 20).array());
            Await.until("it waits", () -> !requests.hasAvailable(1));
        }

        Await.until("no request waits", () -> requests.hasAvailable(1));
        requests.release(requests.limit() - (100 << 10));
    }

    @Test
    void shouldChargeAWriteThatWasCancelledUntilItLeavesTheQueue() {
        start();
        Future<PutResponse> write = flood(connect(), 1, 1 << 20).get(0);
        Await.until("it is proposed", () -> server.peer.proposed.size() == 1);
        long withCall = budgets.connections().used();

        write.cancel(true);
        Await.until("its stream has closed", () -> budgets.connections().used() < withCall);

        assertTrue(budgets.requests().used() >= 1 << 20);
        applyAll();
        Await.until("it is returned", () -> budgets.requests().used() == 0);
    }

    @Test
    void shouldRejectARequestWhoseFieldsWouldNotFit() {
        start();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < 50_000; i++) {
            txn.addCompare(Compare.getDefaultInstance());
        }

        assertEquals(wire(ApiError.REQUEST_TOO_LARGE), error(() -> server.kv().txn(txn.build())));
    }

    @Test
    void shouldAdmitABackupThatListsManyFiles() {
        start();
        server.peer.retained = CompletableFuture.failedFuture(Status.ABORTED.asRuntimeException());
        BackupFile file = BackupFile.newBuilder().setName("000001.sst").build();
        SaveBackupRequest save = SaveBackupRequest.newBuilder()
                .addAllHave(Collections.nCopies(1000, file))
                .build();

        assertEquals("ABORTED null", error(() -> server.admin().saveBackup(save).hasNext()));
    }

    @Test
    void shouldBoundRenewalsInProgress() {
        start();
        AtomicInteger inProgress = new AtomicInteger();
        server.peer.onRenew = lease -> {
            inProgress.incrementAndGet();
            return new CompletableFuture<>();
        };
        ManagedChannel channel = connect();
        int streams = 20;
        for (int i = 0; i < streams; i++) {
            ClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> call =
                    channel.newCall(LeaseGrpc.getLeaseKeepAliveMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {}, new Metadata());
            for (int lease = 1; lease <= 512; lease++) {
                call.sendMessage(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
            }
        }

        Await.until("a window cannot grow", () -> budgets.renewals().shortages() > 0);
        KVGrpc.newBlockingStub(channel)
                .range(RangeRequest.newBuilder().setKey(KEY).build());

        assertTrue(inProgress.get() > 512 && inProgress.get() < 7000, inProgress + " renewals");
    }

    @Test
    void shouldNotChargeTheClientPortForTheMetricsPortsConnections() throws IOException {
        start();
        Socket first = new Socket();
        clients.add(first);
        first.connect(server.httpAddress());
        for (int i = 0; i < 400; i++) {
            Socket idle = new Socket();
            clients.add(idle);
            idle.connect(server.httpAddress());
        }

        first.setSoTimeout(60_000);
        assertEquals(-1, first.getInputStream().read());

        assertEquals(0, budgets.connections().used());
    }

    @Test
    void shouldFailOnlyTheCallDuringWhichTheJvmFailed() {
        start();
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        Function<Object, Object> sound = server.peer.onRead;
        server.peer.onRead = read -> {
            throw new StackOverflowError("as the test wants it");
        };

        assertTrue(error(() -> server.kv().range(get)).startsWith("UNKNOWN cairn: unexpected StackOverflowError"));

        server.peer.onRead = sound;
        assertEquals(0, server.kv().range(get).getCount());
        assertTrue(server.stops.isEmpty());
    }

    @Test
    void shouldObeyMaxConcurrentStreams() throws Exception {
        start(3);
        server.kv().range(RangeRequest.newBuilder().setKey(KEY).build());

        List<Future<PutResponse>> writes = flood(server.channel, 5, 10);
        Await.until("three are proposed", () -> server.peer.proposed.size() >= 3);
        KVGrpc.newBlockingStub(connect())
                .range(RangeRequest.newBuilder().setKey(KEY).build());

        assertEquals(3, server.peer.proposed.size());
        applyAll();
        assertResponded(writes);
    }

    @Test
    void shouldCloseIdleConnectionsForNewOnesButNotBusyOnes() throws IOException {
        start();
        try (WatchClient watch = WatchClient.of(server.channel)) {
            watch.create(WatchCreateRequest.newBuilder().setKey(KEY)).next();
            PingingConnection oldest = new PingingConnection(server.address());
            clients.add(oldest);
            for (int i = 0; i < 500; i++) {
                Socket idle = new Socket();
                clients.add(idle);
                idle.connect(server.address());
            }

            Await.until("the oldest is closed", oldest.goAway::isDone);

            RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
            assertEquals(0, KVGrpc.newBlockingStub(connect()).range(get).getCount());
            assertTrue(budgets.connections().used() <= budgets.connections().limit() + (16 << 10));
            assertFalse(watch.end.isDone());
        }
    }

    @Test
    void shouldRejectCallsBeyondTheBudgetButNotAConnectionsFirst() {
        start();
        RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
        try (WatchClient watch = WatchClient.of(server.channel)) {
            watch.create(WatchCreateRequest.newBuilder().setKey(KEY)).next();
            List<Future<PutResponse>> writes = new ArrayList<>();
            List<ManagedChannel> channels = List.of(connect(), connect(), connect());
            for (int i = 0; i < 400; i++) {
                channels.forEach(channel -> writes.addAll(flood(channel, 1, 10)));
            }

            Await.until("some are rejected", () -> writes.stream().anyMatch(Future::isDone));

            assertEquals(0, server.kv().range(get).getCount());
            assertTrue(server.peer.proposed.size() < 1100);
        }
    }
}

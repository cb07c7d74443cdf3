package io.cairn.server.rpc;

import static io.cairn.server.rpc.TestServer.error;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeRequest.SortOrder;
import io.cairn.api.etcd.RangeRequest.SortTarget;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.Bytes;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.store.keys.Put;
import io.cairn.testkit.Await;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests responses that are several times larger than the port's total response budget, over a real store. */
@Tag("slow")
class LargeResponsesIT {
    private static final int RESPONSE_BYTES = 2 << 20;
    private static final int KEYS = 120;
    private static final int VALUE_BYTES = 50_000;
    private static final long LEASE = 7;
    private static final ByteString FROM = ByteString.copyFromUtf8("k");
    private static final ByteString TO = ByteString.copyFromUtf8("l");
    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(FROM).setRangeEnd(TO).build();

    @TempDir
    Path directory;

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<KeyValue> written = new ArrayList<>();
    private PortBudgets budgets;
    private StoreServer run;

    private void start() throws IOException {
        start(TestBudgets.of(4 << 20, 8 << 20, RESPONSE_BYTES));
    }

    /** Writes the keys out of key order, with few distinct values so that sorts have ties. */
    private void start(PortBudgets with) throws IOException {
        budgets = with;
        run = new StoreServer(directory, new TestServer(budgets, Integer.MAX_VALUE));
        run.grant(LEASE);
        for (int i = 0; i < KEYS; i++) {
            byte[] value = new byte[VALUE_BYTES];
            new Random(i % 7).nextBytes(value);
            ByteString key = ByteString.copyFromUtf8("k%03d".formatted(i * 37 % KEYS));
            run.apply(new Put(WireBytes.fromWire(key), Bytes.unsafeWrap(value), LEASE, false, false, false));
            written.add(KeyValue.newBuilder()
                    .setKey(key)
                    .setValue(ByteString.copyFrom(value))
                    .setCreateRevision(i + 2)
                    .setModRevision(i + 2)
                    .setVersion(1)
                    .setLease(LEASE)
                    .build());
        }
        written.sort(by(SortTarget.KEY));
    }

    @AfterEach
    void stopAndCheckThatAllIsReturned() {
        channels.forEach(ManagedChannel::shutdownNow);
        run.close();
        assertTrue(run.server.stops.isEmpty());
        for (Budget budget : budgets.all()) {
            Await.until(budget.name() + " is empty", () -> budget.used() == 0);
        }
    }

    private static Comparator<KeyValue> by(SortTarget target) {
        Comparator<ByteString> bytes = ByteString.unsignedLexicographicalComparator();
        return switch (target) {
            case VALUE -> Comparator.comparing(KeyValue::getValue, bytes);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            default -> Comparator.comparing(KeyValue::getKey, bytes);
        };
    }

    @Test
    void shouldServeRangesInEveryOrder() throws IOException {
        start();
        for (SortTarget target : List.of(SortTarget.KEY, SortTarget.MOD, SortTarget.VALUE)) {
            for (SortOrder order : List.of(SortOrder.ASCEND, SortOrder.DESCEND)) {
                for (int limit : new int[] {0, 1, KEYS - 1}) {
                    List<KeyValue> expected = written.stream()
                            .sorted(
                                    order == SortOrder.ASCEND
                                            ? by(target)
                                            : by(target).reversed())
                            .limit(limit == 0 ? KEYS : limit)
                            .toList();

                    RangeResponse response = run.server
                            .kv()
                            .range(ALL.toBuilder()
                                    .setSortTarget(target)
                                    .setSortOrder(order)
                                    .setLimit(limit)
                                    .build());

                    assertTrue(expected.equals(response.getKvsList()), target + " " + order + " " + limit);
                    assertEquals(limit != 0, response.getMore());
                    assertEquals(KEYS, response.getCount());
                }
            }
        }
    }

    @Test
    void shouldServeAReadOnlyTransactionAndItsJson() throws Exception {
        start();
        RequestOp all = RequestOp.newBuilder().setRequestRange(ALL).build();
        RequestOp keys = RequestOp.newBuilder()
                .setRequestRange(ALL.toBuilder().setKeysOnly(true).setLimit(2))
                .build();
        TxnRequest txn = TxnRequest.newBuilder()
                .addSuccess(all)
                .addSuccess(keys)
                .addSuccess(all)
                .build();

        TxnResponse response = run.server.kv().txn(txn);

        assertTrue(written.equals(response.getResponses(0).getResponseRange().getKvsList()));
        assertTrue(response.getResponses(1).getResponseRange().getMore());
        assertTrue(written.equals(response.getResponses(2).getResponseRange().getKvsList()));
        assertTrue(json(response).equals(post("/v3/kv/txn", txn)));
    }

    private static String json(Message message) throws IOException {
        return JsonFormat.printer()
                .preservingProtoFieldNames()
                .omittingInsignificantWhitespace()
                .print(message);
    }

    private String post(String path, Message request) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + ((InetSocketAddress) run.server.address()).getPort() + path);
        HttpRequest post = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString(json(request)))
                .build();
        return HttpClient.newHttpClient()
                .send(post, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    void shouldKeepUnreadResponsesOnDiskAndServeOthers() throws IOException {
        start();
        int readers = 8;
        for (int i = 0; i < readers; i++) {
            unread(ALL);
        }

        Await.until("all are spooled", () -> budgets.spools().disk().used() > (long) readers * KEYS * VALUE_BYTES);

        assertTrue(budgets.responses().used() <= RESPONSE_BYTES);
        assertEquals(KEYS, run.server.kv().range(ALL).getKvsCount());
    }

    @Test
    void shouldDisconnectAStalledReaderWhenAnotherNeedsItsDiskSpace() throws IOException {
        long oneAndAHalf = KEYS * VALUE_BYTES * 3L / 2;
        start(TestBudgets.withDisk(RESPONSE_BYTES, oneAndAHalf));
        unread(ALL);
        Await.until("it is spooled", () -> budgets.spools().disk().used() > (long) KEYS * VALUE_BYTES);

        assertEquals(KEYS, run.server.kv().range(ALL).getKvsCount());

        Await.until("the stalled reader is gone", () -> budgets.spools().disk().used() == 0);
    }

    @Test
    void shouldFailOnlyTheCallThatExceedsMemoryAndDisk() throws IOException {
        start(TestBudgets.withDisk(RESPONSE_BYTES, 0));

        assertEquals(
                "RESOURCE_EXHAUSTED cairn: the response fits neither in memory nor on this peer's disk; request fewer"
                        + " keys",
                error(() -> run.server.kv().range(ALL)));
        assertEquals(
                15, run.server.kv().range(ALL.toBuilder().setLimit(15).build()).getKvsCount());
    }

    /** Sends the request on a connection of its own, and reads nothing. */
    private void unread(RangeRequest request) {
        ManagedChannel channel = run.server.channel(1 << 16);
        channels.add(channel);
        ClientCall<RangeRequest, RangeResponse> call = channel.newCall(KVGrpc.getRangeMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(request);
        call.halfClose();
    }

    @Test
    void shouldServeASmallRangeWhileLargeOnesOccupyTheirThreads() throws IOException {
        start(TestBudgets.withDisk(RESPONSE_BYTES, KEYS * VALUE_BYTES * 3L / 2));
        for (int i = 0; i < 20; i++) {
            unread(ALL);
        }
        Await.until("one waits for disk space", () -> budgets.spools().disk().shortages() > 10);

        RangeResponse small = run.server
                .kv()
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .range(ALL.toBuilder().setKeysOnly(true).setLimit(3).build());

        assertEquals(3, small.getKvsCount());
    }

    @Test
    void shouldReturnThePreviousValuesOfADelete() throws IOException {
        start();

        DeleteRangeRequest delete = DeleteRangeRequest.newBuilder()
                .setKey(FROM)
                .setRangeEnd(TO)
                .setPrevKv(true)
                .build();

        assertTrue(written.equals(run.server.kv().deleteRange(delete).getPrevKvsList()));
    }

    @Test
    void shouldSendWatchersTheValuesOfALargeDelete() throws IOException {
        start();
        WatchCreateRequest.Builder create =
                WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(TO).setPrevKv(true);
        try (WatchClient complete = WatchClient.of(run.server.channel);
                WatchClient fragments = WatchClient.of(run.server.channel)) {
            complete.create(create).next();
            fragments.create(create.clone().setFragment(true)).next();

            run.revoke(LEASE);

            assertTrue(written.equals(previous(complete.next().getEventsList())));
            WatchResponse first = fragments.next();
            assertTrue(first.getFragment() && first.getSerializedSize() < 2 << 20);
            List<Event> events = new ArrayList<>(first.getEventsList());
            events.addAll(fragments.nextEvents(KEYS - events.size()));
            assertTrue(written.equals(previous(events)));
        }
    }

    private static List<KeyValue> previous(List<Event> events) {
        return events.stream().map(Event::getPrevKv).toList();
    }

    @Test
    void shouldCutAPageOfDeletesWhosePreviousValuesAreLarge() throws IOException {
        start();
        long from = run.revision() + 1;
        for (KeyValue kv : written) {
            run.server
                    .kv()
                    .deleteRange(
                            DeleteRangeRequest.newBuilder().setKey(kv.getKey()).build());
        }
        try (WatchClient watch = WatchClient.of(run.server.channel)) {
            watch.create(WatchCreateRequest.newBuilder()
                            .setKey(FROM)
                            .setRangeEnd(TO)
                            .setPrevKv(true)
                            .setStartRevision(from))
                    .next();

            List<Event> events = new ArrayList<>(watch.next().getEventsList());

            assertTrue(events.size() * VALUE_BYTES < 1 << 20, events.size() + " events in one response");
            events.addAll(watch.nextEvents(KEYS - events.size()));
            assertTrue(written.equals(previous(events)));
        }
    }

    @Test
    void shouldListTheKeysOfALeaseAndSendTheirDeletionInOneResponse() throws IOException {
        start();
        int longKeys = 60;
        for (int i = 0; i < longKeys; i++) {
            Bytes key = Bytes.utf8("long%03d".formatted(i) + "x".repeat(VALUE_BYTES));
            run.apply(new Put(key, Bytes.EMPTY, LEASE, false, false, false));
        }
        run.server.peer.left = CompletableFuture.completedFuture(OptionalLong.of(9));
        LeaseTimeToLiveRequest list =
                LeaseTimeToLiveRequest.newBuilder().setID(LEASE).setKeys(true).build();
        assertEquals(KEYS + longKeys, run.server.lease().leaseTimeToLive(list).getKeysCount());
        long revoked = run.revision() + 1;
        WatchCreateRequest.Builder everything =
                WatchCreateRequest.newBuilder().setKey(FROM).setRangeEnd(ByteString.copyFromUtf8("z"));
        try (WatchClient live = WatchClient.of(run.server.channel);
                WatchClient oneKey = WatchClient.of(run.server.channel);
                WatchClient late = WatchClient.of(run.server.channel)) {
            live.create(everything).next();
            oneKey.create(WatchCreateRequest.newBuilder().setKey(written.get(5).getKey()))
                    .next();

            run.revoke(LEASE);
            run.server.kv().put(PutRequest.newBuilder().setKey(FROM).build());

            assertEquals(KEYS + longKeys, live.next().getEventsCount());
            assertEquals(FROM, live.next().getEvents(0).getKv().getKey());
            assertEquals(1, oneKey.next().getEventsCount());
            late.create(everything.setStartRevision(revoked - 1)).next();
            assertEquals(1, late.next().getEventsCount());
            assertEquals(KEYS + longKeys, late.next().getEventsCount());
            assertEquals(FROM, late.next().getEvents(0).getKv().getKey());
        }
    }

    @Test
    void shouldBoundTheMemoryOfStalledWatchers() throws IOException {
        start();
        List<WatchClient> stalled = new ArrayList<>();
        ManagedChannel channel = run.server.channel(1 << 10);
        channels.add(channel);
        for (int i = 0; i < 200; i++) {
            stalled.add(new WatchClient(channel, new Metadata(), 1)
                    .create(WatchCreateRequest.newBuilder().setKey(FROM)));
        }
        stalled.forEach(WatchClient::next);
        try (WatchClient quiet = WatchClient.of(run.server.channel)) {
            quiet.create(WatchCreateRequest.newBuilder().setKey(FROM)).next();
            for (int i = 0; i < 5; i++) {
                run.server
                        .kv()
                        .put(PutRequest.newBuilder()
                                .setKey(FROM)
                                .setValue(written.get(i).getValue())
                                .build());

                assertEquals(1, quiet.next().getEventsCount());
                assertTrue(budgets.responses().used() <= RESPONSE_BYTES);
            }
        }
        assertTrue(budgets.responses().shortages() > 0, "the watchers never used up the budget");
    }
}

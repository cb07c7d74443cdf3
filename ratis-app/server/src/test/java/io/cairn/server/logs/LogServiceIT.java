package io.cairn.server.logs;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.Permission;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.Bytes;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Records;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The real client port over a real store. */
class LogServiceIT {
    private static final String DENIED = wire(EtcdError.PERMISSION_DENIED);

    @TempDir
    Path directory;

    private StoreServer run;
    private LogGrpc.LogBlockingStub logs;

    @BeforeEach
    void open() throws IOException {
        run = new StoreServer(directory);
        logs = run.server.logs();
    }

    @AfterEach
    void close() {
        run.close();
        assertTrue(run.server.stops.isEmpty());
    }

    private static AppendRequest.Builder records(String log, String... records) {
        return AppendRequest.newBuilder()
                .setLog(log)
                .addAllRecords(Stream.of(records).map(ByteString::copyFromUtf8).toList());
    }

    private long append(String log, String... records) {
        return logs.append(records(log, records).build()).getPosition();
    }

    private static ReadRequest.Builder from(long position) {
        return ReadRequest.newBuilder().setLog("l").setFrom(position);
    }

    private static List<String> texts(ReadResponse page) {
        return page.getRecordsList().stream()
                .map(record -> record.getPosition() + record.getValue().toStringUtf8())
                .toList();
    }

    private Future<ReadResponse> waitAt(long position, Metadata headers) {
        Future<ReadResponse> poll = LogGrpc.newFutureStub(run.server.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .read(from(position).setWaitMs(Long.MAX_VALUE).build());
        Await.until("a waiting reader", () -> run.server.arrivals.count() == 1);
        return poll;
    }

    /** Well within the minute after which the wait would end by itself. */
    private static ReadResponse soon(Future<ReadResponse> poll) throws Throwable {
        try {
            return poll.get(30, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw e.getCause();
        }
    }

    @Test
    void shouldNameThePositionThatIsRight() {
        append("l", "a", "b", "c");
        logs.trim(TrimRequest.newBuilder().setLog("l").setBefore(3).build());

        String wrong = "FAILED_PRECONDITION cairn: wrong position; the next position of the log l is 4";
        assertEquals(
                wrong, error(() -> logs.append(records("l", "x").setExpected(3).build())));
        assertEquals(
                wrong,
                error(() -> logs.trim(TrimRequest.newBuilder()
                        .setLog("l")
                        .setBefore(Long.MAX_VALUE)
                        .build())));
        for (long wait : new long[] {0, 50_000}) {
            assertEquals(wrong, error(() -> logs.read(from(5).setWaitMs(wait).build())));
            assertEquals(
                    wrong,
                    error(() -> logs.read(from(Long.MAX_VALUE).setWaitMs(wait).build())));
            assertEquals(
                    "OUT_OF_RANGE cairn: trimmed; the first position of the log l is 3",
                    error(() -> logs.read(from(2).setWaitMs(wait).build())));
            assertEquals(List.of("3c"), texts(logs.read(from(0).setWaitMs(wait).build())));
        }
        assertEquals(List.of(), texts(logs.read(from(4).build())));
        assertEquals(0, run.server.arrivals.count());
    }

    @Test
    void shouldRejectBadInputBeforeTheLogAlsoInTransactions() {
        for (String name : List.of("", "a\0b", "a\nb", "ä".repeat(128))) {
            assertEquals(wire(EtcdError.LOG_NAME), error(() -> append(name, "x")));
            assertEquals(
                    wire(EtcdError.LOG_NAME),
                    error(() -> logs.read(from(1).setLog(name).build())));
            assertEquals(
                    wire(EtcdError.LOG_NAME),
                    error(() -> logs.info(InfoRequest.newBuilder().setLog(name).build())));
            assertEquals(wire(EtcdError.LOG_NAME), inTxn(RequestOp.newBuilder().setRequestAppend(records(name, "x"))));
        }
        String negative = wire(EtcdError.NEGATIVE);
        assertEquals(negative, error(() -> logs.read(from(-1).build())));
        assertEquals(negative, error(() -> logs.read(from(1).setLimit(-1).build())));
        assertEquals(negative, error(() -> logs.read(from(1).setWaitMs(-1).build())));
        assertEquals(
                negative,
                inTxn(RequestOp.newBuilder()
                        .setRequestTrim(TrimRequest.newBuilder().setLog("l").setBefore(-1))));
        assertEquals(
                negative,
                inTxn(RequestOp.newBuilder()
                        .setRequestRetain(RetainRequest.newBuilder()
                                .setLog("l")
                                .setRetention(LogRetention.newBuilder().setAgeMs(-1)))));
        assertEquals(wire(EtcdError.NO_RECORDS), inTxn(RequestOp.newBuilder().setRequestAppend(records("l"))));
        assertEquals(wire(EtcdError.REQUEST_TOO_LARGE), error(() -> append("l", "x".repeat(1_572_864))));
        assertEquals(List.of(), List.copyOf(run.server.peer.proposed));
    }

    private String inTxn(RequestOp.Builder op) {
        return error(
                () -> run.server.kv().txn(TxnRequest.newBuilder().addFailure(op).build()));
    }

    @Test
    void shouldServeJson() throws Exception {
        assertEquals("{\"position\":\"1\"}", post("log/append", "{'log': 'l', 'records': ['YQ==']}"));
        assertTrue(post("kv/txn", "{'success': [{'request_append': {'log': 'l', 'records': ['Yg==']}}]}")
                .contains("{\"response_append\":{\"position\":\"2\"}}"));
        assertTrue(post("log/read", "{'log': 'l', 'from': 2, 'wait_ms': 1}")
                .startsWith("{\"records\":[{\"position\":\"2\",\"value\":\"Yg==\"}]"));
    }

    private String post(String path, String json) throws IOException, InterruptedException {
        URI uri =
                URI.create("http://127.0.0.1:" + ((InetSocketAddress) run.server.address()).getPort() + "/v3/" + path);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .POST(BodyPublishers.ofString(json.replace('\'', '"')))
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.ofString())
                .body()
                .strip();
    }

    @Test
    void shouldRejectAppendsButNotReadsOrTrimsWithoutSpace() {
        append("l", "a", "b");
        run.server
                .maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(FakePeer.MEMBER)
                        .build());

        assertEquals(wire(EtcdError.NO_SPACE), error(() -> append("l", "c")));
        logs.trim(TrimRequest.newBuilder().setLog("l").setBefore(2).build());
        assertEquals(List.of("2b"), texts(logs.read(from(0).build())));
    }

    @Test
    void shouldChargeTinyRecordsForTheirHeap() {
        try (TestServer small = new TestServer(TestBudgets.of(4 << 20, 4 << 20, 4 << 20), 100)) {
            AppendRequest tiny = records("l")
                    .addAllRecords(Collections.nCopies(100_000, ByteString.EMPTY))
                    .build();

            assertEquals(
                    wire(EtcdError.REQUEST_TOO_LARGE), error(() -> small.logs().append(tiny)));
        }
    }

    /** Its fields would be charged to the budget of all requests for as long as it waits. */
    @Test
    void shouldRejectAReadThatIsPaddedWithFields() {
        UnknownFieldSet.Builder padding = UnknownFieldSet.newBuilder();
        IntStream.range(100, 200).forEach(field -> padding.mergeVarintField(field, 1));
        ReadRequest padded = ReadRequest.newBuilder()
                .setLog("l")
                .setWaitMs(1)
                .setUnknownFields(padding.build())
                .build();

        assertEquals(wire(EtcdError.REQUEST_TOO_LARGE), error(() -> logs.read(padded)));
    }

    @Test
    void shouldBoundPagesButReturnARecordOfAnySize() {
        append("l", Collections.nCopies(5000, "").toArray(String[]::new));
        String third = "x".repeat(RecordPage.BYTES_MAX / 3);
        append("l", third, third, third, third);
        // As a state machine may.
        run.apply(new Operation.Append("l", Records.of(List.of(Bytes.unsafeWrap(new byte[3 << 20]), Bytes.EMPTY)), 0));

        assertEquals(4096, logs.read(from(1).setLimit(Long.MAX_VALUE).build()).getRecordsCount());
        assertEquals(7, logs.read(from(1).setLimit(7).build()).getRecordsCount());
        assertEquals(3, logs.read(from(5001).build()).getRecordsCount());
        assertEquals(1, logs.read(from(5004).build()).getRecordsCount());
        ReadResponse large = logs.read(from(5005).build());
        assertEquals(
                List.of(3 << 20),
                large.getRecordsList().stream()
                        .map(record -> record.getValue().size())
                        .toList());
    }

    @Test
    void shouldWakeAReaderWithoutAReadIndex() throws Throwable {
        run.server.peer.barrier = new CompletableFuture<>();
        Future<ReadResponse> poll = waitAt(1, new Metadata());
        append("other", "x");
        assertEquals(1, run.server.arrivals.count());

        append("l", "a");

        assertEquals(List.of("1a"), texts(soon(poll)));
        assertEquals(List.of("1a"), texts(logs.read(from(1).setWaitMs(1).build())));
        assertNull(run.server.peer.barriers.get("linearizable"));
    }

    @Test
    void shouldCatchUpBeforeItDeniesAPosition() throws Throwable {
        run.server.peer.barrier = new CompletableFuture<>();
        Future<ReadResponse> poll = LogGrpc.newFutureStub(run.server.channel)
                .read(from(2).setWaitMs(50_000).build());
        Await.until("a ReadIndex", () -> run.server.peer.barriers.containsKey("linearizable"));

        append("l", "a", "b");
        run.server.peer.barrier.complete(null);

        assertEquals(List.of("2b"), texts(soon(poll)));
    }

    @Test
    void shouldFailAWaitThatEndsOnAPeerThatIsCutOff() {
        assertEquals(List.of(), texts(logs.read(from(1).setWaitMs(1).build())));
        run.server.peer.barrier =
                CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));

        assertEquals(
                wire(EtcdError.NO_LEADER),
                error(() -> logs.read(from(1).setWaitMs(1).build())));
    }

    @Test
    void shouldEndAWaitOnCancelAndOnShutdown() {
        waitAt(1, new Metadata()).cancel(true);
        Await.until("no reader", Duration.ofSeconds(30), () -> run.server.arrivals.count() == 0);

        Future<ReadResponse> poll = waitAt(1, new Metadata());
        run.server.stop(Duration.ofSeconds(20));

        assertEquals(wire(EtcdError.STOPPED), error(() -> soon(poll)));
    }

    @Test
    void shouldBoundTheReadersThatWaitButServeTheOthers() {
        append("l", "a");
        IntStream.range(0, Arrivals.WAITING_MAX).forEach(i -> run.server.arrivals.next("other"));

        assertEquals(
                wire(EtcdError.TOO_MANY_REQUESTS),
                error(() -> logs.read(from(2).setWaitMs(1).build())));
        assertEquals(List.of("1a"), texts(logs.read(from(1).setWaitMs(1).build())));
    }

    @Test
    void shouldNeedThePermissionsOfTheKeyOfTheSameName() {
        append("l", "a");
        append("secret", "s");
        Metadata token = readerOfL();
        LogGrpc.LogBlockingStub reader = logs.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token));

        assertEquals(List.of("1a"), texts(reader.read(from(1).build())));
        assertEquals(
                List.of("l"),
                reader.list(ListRequest.getDefaultInstance()).getLogsList().stream()
                        .map(LogSummary::getName)
                        .toList());
        callsOn(reader, "secret").forEach(call -> assertEquals(DENIED, error(call)));
        callsOn(reader, "l").subList(0, 3).forEach(write -> assertEquals(DENIED, error(write)));
        callsOn(logs, "l").forEach(call -> assertEquals(wire(EtcdError.USER_NAME_EMPTY), error(call)));
        assertEquals(wire(EtcdError.USER_NAME_EMPTY), error(() -> logs.list(ListRequest.getDefaultInstance())));
    }

    @Test
    void shouldEndAWaitWhenThePermissionIsRevoked() {
        Future<ReadResponse> poll = waitAt(1, readerOfL());

        auth().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName("u")
                        .setRole("r")
                        .build());

        assertEquals(DENIED, error(() -> soon(poll)));
    }

    /** The three writes come first. */
    private static List<Executable> callsOn(LogGrpc.LogBlockingStub stub, String log) {
        return List.of(
                () -> stub.append(records(log, "x").build()),
                () -> stub.trim(
                        TrimRequest.newBuilder().setLog(log).setBefore(2).build()),
                () -> stub.retain(RetainRequest.newBuilder().setLog(log).build()),
                () -> stub.info(InfoRequest.newBuilder().setLog(log).build()),
                () -> stub.read(from(1).setLog(log).build()),
                () -> stub.read(from(1).setLog(log).setWaitMs(50_000).build()),
                () -> stub.read(from(2).setLog(log).setWaitMs(Long.MAX_VALUE).build()));
    }

    /** Enables authentication, and logs in as a user who may only read the log l. */
    private Metadata readerOfL() {
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("r")
                .setPerm(Permission.newBuilder().setKey(ByteString.copyFromUtf8("l")))
                .build());
        Map.of("u", "r", "root", "root").forEach((user, role) -> {
            auth().userAdd(AuthUserAddRequest.newBuilder().setName(user).build());
            auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(role)
                    .build());
        });
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
        return token("u");
    }

    private Metadata token(String user) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                auth().authenticate(
                                AuthenticateRequest.newBuilder().setName(user).build())
                        .getToken());
        return headers;
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(run.server.channel);
    }
}

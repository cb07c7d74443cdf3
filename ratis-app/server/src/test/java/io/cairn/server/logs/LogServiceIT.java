package io.cairn.server.logs;

import static io.cairn.server.rpc.TestServer.error;
import static io.cairn.server.rpc.TestServer.wire;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.AlarmType;
import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserDeleteRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.AuthUserRevokeRoleRequest;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.Permission;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.AcquireCursorRequest;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.Heartbeat;
import io.cairn.api.log.InfoRequest;
import io.cairn.api.log.ListCursorsRequest;
import io.cairn.api.log.ListRequest;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.Bytes;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.StoreServer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Records;
import io.cairn.store.model.Tenant;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** The real client port over a real store. */
class LogServiceIT {
    private static final String DENIED = wire(ApiError.PERMISSION_DENIED);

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

    /** A Follow call whose responses are taken one by one. */
    private final class Following implements ClientResponseObserver<FollowRequest, FollowResponse> {
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        private ClientCallStreamObserver<FollowRequest> call;

        Following(Metadata headers) {
            LogGrpc.newStub(run.server.channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .follow(this);
        }

        Following create(long id, ReadRequest.Builder read) {
            call.onNext(FollowRequest.newBuilder().setId(id).setCreate(read).build());
            return this;
        }

        /** Returns the next response, or throws the status with which the call failed. */
        FollowResponse any() {
            call.request(1);
            Object next = Await.value("a response", () -> received.poll(1, TimeUnit.SECONDS), Objects::nonNull);
            if (next instanceof RuntimeException failure) {
                throw failure;
            }
            return (FollowResponse) next;
        }

        FollowResponse next() {
            return Stream.generate(this::any)
                    .filter(response -> !response.hasHeartbeat())
                    .findFirst()
                    .orElseThrow();
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<FollowRequest> started) {
            call = started;
            call.disableAutoRequestWithInitial(0);
        }

        @Override
        public void onNext(FollowResponse response) {
            received.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            received.add(failure);
        }

        @Override
        public void onCompleted() {}
    }

    /** Returns once the peer has accepted the subscriber. */
    private Following followEmpty(long id, Metadata headers) {
        Following following = new Following(headers).create(id, from(1));
        assertEquals(List.of(), texts(following.next()));
        return following;
    }

    private static List<String> texts(FollowResponse page) {
        return texts(
                ReadResponse.newBuilder().addAllRecords(page.getRecordsList()).build());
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
        assertEquals(wrong, error(() -> logs.read(from(5).build())));
        assertEquals(wrong, error(() -> logs.read(from(Long.MAX_VALUE).build())));
        assertEquals(wrong, error(new Following(new Metadata()).create(0, from(5))::next));
        assertEquals(
                "OUT_OF_RANGE cairn: trimmed; the first position of the log l is 3",
                error(() -> logs.read(from(2).build())));
        assertEquals(List.of("3c"), texts(logs.read(from(0).build())));
        assertEquals(List.of(), texts(logs.read(from(4).build())));
        assertEquals(0, run.server.subscriptions.count());
    }

    @Test
    void shouldRejectBadInputBeforeTheLogAlsoInTransactions() {
        for (String name : List.of("", "a\0b", "a\nb", "ä".repeat(128))) {
            assertEquals(wire(ApiError.LOG_NAME), error(() -> append(name, "x")));
            assertEquals(
                    wire(ApiError.LOG_NAME),
                    error(() -> logs.read(from(1).setLog(name).build())));
            assertEquals(
                    wire(ApiError.LOG_NAME),
                    error(() -> logs.info(InfoRequest.newBuilder().setLog(name).build())));
            assertEquals(wire(ApiError.LOG_NAME), inTxn(RequestOp.newBuilder().setRequestAppend(records(name, "x"))));
        }
        String negative = wire(ApiError.NEGATIVE);
        assertEquals(negative, error(() -> logs.read(from(-1).build())));
        assertEquals(negative, error(() -> logs.read(from(1).setLimit(-1).build())));
        assertEquals(negative, error(() -> logs.read(from(1).setLast(-1).build())));
        assertEquals(
                wire(ApiError.PREFIX_POSITION),
                error(() -> logs.read(from(1).setPrefix("l").build())));
        assertEquals(
                wire(ApiError.LOG_NAME),
                inTxn(RequestOp.newBuilder().setRequestMoveCursor(MoveCursorRequest.getDefaultInstance())));
        assertEquals(
                wire(ApiError.LOG_NAME),
                inTxn(RequestOp.newBuilder().setRequestDeleteLog(DeleteLogRequest.getDefaultInstance())));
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
        assertEquals(wire(ApiError.NO_RECORDS), inTxn(RequestOp.newBuilder().setRequestAppend(records("l"))));
        assertEquals(wire(ApiError.REQUEST_TOO_LARGE), error(() -> append("l", "x".repeat(1_572_864))));
        assertEquals(List.of(), List.copyOf(run.server.peer.proposed));
    }

    @Test
    void shouldNotTakeTheNameOfALogForAPattern() {
        RetainRequest retain = RetainRequest.newBuilder()
                .setLog("order/*")
                .setRetention(LogRetention.newBuilder().setRecords(7))
                .build();
        String rejection = error(() -> logs.retain(retain));
        assertTrue(rejection.startsWith("INVALID_ARGUMENT cairn: there is no log order/*"), rejection);
        assertEquals(rejection, inTxn(RequestOp.newBuilder().setRequestRetain(retain)));
        assertEquals(List.of(), List.copyOf(run.server.peer.proposed));

        run.server
                .kv()
                .txn(TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestAppend(records("order/*", "a")))
                        .addSuccess(RequestOp.newBuilder().setRequestRetain(retain))
                        .build());
        assertEquals(7, logs.retain(retain).getRetention().getRecords());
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
        assertTrue(post("log/read", "{'log': 'l', 'from': 2}")
                .startsWith("{\"records\":[{\"position\":\"2\",\"value\":\"Yg==\",\"sequence\":\"2\"}]"));
    }

    @Test
    void shouldServeEventsAndResumeAfterTheLastOne() throws Exception {
        append("l/1", "a");
        append("other", "x");
        append("l/2", "b");
        HttpResponse<Stream<String>> events = get("prefix=l/", "Last-Event-ID", "1-1");
        assertEquals(Optional.of("text/event-stream"), events.headers().firstValue("Content-Type"));
        Iterator<String> lines = events.body()
                .filter(line -> !line.isEmpty() && !line.equals(":"))
                .iterator();
        assertEquals("id: 3-3", lines.next());
        assertEquals("data: {\"position\":\"1\",\"value\":\"Yg==\",\"sequence\":\"3\",\"log\":\"l/2\"}", lines.next());

        run.apply(new Txn(
                List.of(),
                List.of(new Append("l/3", Records.of(List.of(Bytes.EMPTY)), 0), new Trim("l/3", 2)),
                List.of()));

        assertEquals(
                "event: error",
                Stream.generate(lines::next)
                        .filter(line -> !line.startsWith("id: "))
                        .findFirst()
                        .orElseThrow());
        assertEquals(
                "data: {\"code\":11,\"message\":\"cairn: trimmed; the first position of the log l/3 is 2\",\"reason\":\"TRIMMED\",\"position\":\"2\"}",
                lines.next());
        for (String bad : List.of("", "log=l&prefix=l", "log=l&after=x", "log=l&form=1", "log=l&from=1&last=1")) {
            assertEquals(400, get(bad, "Accept", "*/*").statusCode(), bad);
        }
    }

    private HttpResponse<Stream<String>> get(String query, String header, String value)
            throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + ((InetSocketAddress) run.server.address()).getPort() + "/v3/log/follow?" + query);
        return HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(uri)
                                .version(HttpClient.Version.HTTP_1_1)
                                .header(header, value)
                                .build(),
                        BodyHandlers.ofLines());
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

        assertEquals(wire(ApiError.NO_SPACE), error(() -> append("l", "c")));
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
                    wire(ApiError.REQUEST_TOO_LARGE), error(() -> small.logs().append(tiny)));
        }
    }

    @Test
    void shouldBoundPagesButReturnARecordOfAnySize() {
        append("l", Collections.nCopies(5000, "").toArray(String[]::new));
        String third = "x".repeat(RecordPage.BYTES_MAX / 3);
        append("l", third, third, third, third);
        // A state machine can append a record this large.
        run.apply(new Append("l", Records.of(List.of(Bytes.unsafeWrap(new byte[3 << 20]), Bytes.EMPTY)), 0));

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
    void shouldPushWithoutAReadIndexAndOnePageForEachAcknowledgment() {
        Following following = followEmpty(7, new Metadata());
        run.server.peer.barrier = new CompletableFuture<>();

        append("l", "a");
        assertEquals(List.of("1a"), texts(following.next()));
        append("l", "b");
        append("l", "c");
        following.call.onNext(
                FollowRequest.newBuilder().setId(7).setAcknowledge(true).build());

        assertEquals(List.of("2b", "3c"), texts(following.next()));
    }

    @Test
    void shouldPushSmallPagesWithoutAcknowledgmentsUntilTheWindowIsFull() {
        Following following = new Following(new Metadata());
        following.call.onNext(FollowRequest.newBuilder()
                .setId(7)
                .setCreate(from(1))
                .setWindowed(true)
                .build());
        following.next();
        String half = "x".repeat(SubscriberState.WINDOW_BYTES / 2);

        append("l", half);
        assertTrue(following.next().getContinues());
        append("l", half);
        assertFalse(following.next().getContinues());
        append("l", "c");
        append("l", "d");
        following.call.onNext(
                FollowRequest.newBuilder().setId(7).setAcknowledge(true).build());

        FollowResponse resumed = following.next();
        assertEquals(List.of("3c", "4d"), texts(resumed));
        assertTrue(resumed.getContinues());
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 1", "3, 1, 3", "4, 2, 2", "-1, 1, 16"})
    void shouldSendOnlyTheRequestedPagesAhead(int requested, int pagesPerRecord, int sent) {
        String record = "x".repeat(pagesPerRecord * RecordPage.BYTES_MAX);
        IntStream.rangeClosed(0, sent).forEach(i -> append("l", record));
        Following following = new Following(new Metadata());
        following.call.onNext(FollowRequest.newBuilder()
                .setId(7)
                .setCreate(from(1))
                .setPagesAhead(requested)
                .build());
        IntStream.range(0, sent).forEach(i -> assertTrue(following.next().getBehind()));

        assertEquals(8, following.create(8, from(sent + 2)).next().getId());
        following.call.onNext(
                FollowRequest.newBuilder().setId(7).setAcknowledge(true).build());

        FollowResponse last = following.next();
        assertEquals(sent + 1, last.getRecords(0).getPosition());
        assertFalse(last.getBehind());
    }

    @Test
    void shouldReportThatAWatchedCursorWasAcquiredAndRejectAnInvalidWatch() {
        CursorName cursor = CursorName.newBuilder().setLog("l").setName("c").build();
        Following following = new Following(new Metadata());
        following.call.onNext(
                FollowRequest.newBuilder().setId(7).setWatchCursor(cursor).build());
        assertFalse(following.next().hasError());

        logs.acquireCursor(AcquireCursorRequest.newBuilder().setCursor(cursor).build());
        assertEquals(7, following.next().getId());

        following.call.onNext(FollowRequest.newBuilder()
                .setId(8)
                .setWatchCursor(cursor.toBuilder().clearName())
                .build());
        assertTrue(following.next().hasError());
    }

    @Test
    void shouldCatchUpBeforeItDeniesAPosition() {
        run.server.peer.barrier = new CompletableFuture<>();
        Following following = new Following(new Metadata()).create(1, from(2));
        Await.until("a ReadIndex", () -> run.server.peer.barriers.containsKey("linearizable"));

        append("l", "a", "b");
        run.server.peer.barrier.complete(null);

        assertEquals(List.of("2b"), texts(following.next()));
    }

    @Test
    void shouldTerminateTheCallOnAPeerThatIsCutOff() {
        Following following = followEmpty(1, new Metadata());
        append("other", "x");
        assertEquals(
                Heartbeat.newBuilder().setSequence(1).addIds(1).build(),
                following.any().getHeartbeat());

        run.server.peer.barrier =
                CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));

        assertEquals(wire(ApiError.NO_LEADER), error(following::next));
    }

    @Test
    void shouldCloseSubscribersOnCancelAndOnShutdown() {
        followEmpty(1, new Metadata()).call.cancel("gone", null);
        Await.until("no follower", () -> run.server.subscriptions.count() == 0);

        Following following = followEmpty(1, new Metadata());
        run.server.stop(Duration.ofSeconds(20));
        assertEquals(wire(ApiError.STOPPED), error(following::next));
    }

    @Test
    void shouldRejectOnlyTheSubscriberThatIsOneTooMany() {
        Following following = followEmpty(1, new Metadata());
        LongStream.range(1, MemoryPlan.DEFAULT.subscribers())
                .forEach(i -> run.server.subscriptions.add(LogSelector.log("other"), Tenant.ADMIN, () -> {}));

        assertEquals(
                ApiError.TOO_MANY_SUBSCRIBERS.text(),
                following.create(2, from(1)).next().getError().getMessage());
        append("l", "a");
        assertEquals(List.of("1a"), texts(following.next()));
    }

    @Test
    void shouldStopReadingForAClientThatDoesNot() {
        Following following = followEmpty(0, new Metadata());
        String large = "x".repeat(RecordPage.BYTES_MAX);
        IntStream.range(0, 200).forEach(i -> append("l", large));

        logs.trim(TrimRequest.newBuilder().setLog("l").setBefore(201).build());

        AtomicInteger sent = new AtomicInteger();
        assertEquals(
                "OUT_OF_RANGE cairn: trimmed; the first position of the log l is 201",
                error(() -> Stream.generate(following::next).forEach(page -> sent.incrementAndGet())));
        assertTrue(sent.get() < 50, sent + " pages");
    }

    @Test
    void shouldNotLetAProducerRemoveRecordsOrAReaderOfOneLogReadItsPrefix() {
        append("w", "a");
        LogGrpc.LogBlockingStub user = logs.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(readerOfL()));
        CursorName.Builder cursor = CursorName.newBuilder().setLog("l").setName("w");

        user.append(records("w", "b").build());
        callsOn(user, "w").subList(1, 4).forEach(removal -> assertEquals(DENIED, error(removal)));
        assertEquals(
                DENIED,
                error(() -> user.read(ReadRequest.newBuilder().setPrefix("l").build())));
        user.acquireCursor(AcquireCursorRequest.newBuilder().setCursor(cursor).build());
        for (CursorName.Builder other :
                List.of(cursor.clone().setPrefix("l"), cursor.clone().setName("theirs"))) {
            assertEquals(
                    DENIED,
                    error(() -> user.acquireCursor(
                            AcquireCursorRequest.newBuilder().setCursor(other).build())));
        }
        asRoot().acquireCursor(AcquireCursorRequest.newBuilder()
                .setCursor(cursor.clone().setPrefix(""))
                .build());
        assertEquals(
                List.of(cursor.build()),
                user.listCursors(ListCursorsRequest.getDefaultInstance()).getCursorsList().stream()
                        .map(CursorSummary::getCursor)
                        .toList());
    }

    private LogGrpc.LogBlockingStub asRoot() {
        return logs.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")));
    }

    @Test
    void shouldLogWhoRemovesRecords() {
        append("l", "a");
        readerOfL();
        ListAppender<ILoggingEvent> audit = new ListAppender<>();
        ch.qos.logback.classic.Logger logger = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Audit.class);
        logger.setLevel(Level.INFO);
        logger.addAppender(audit);
        audit.start();
        try {
            asRoot().trim(TrimRequest.newBuilder().setLog("l").setBefore(2).build());
            RequestOp delete = RequestOp.newBuilder()
                    .setRequestDeleteLog(DeleteLogRequest.newBuilder().setLog("l"))
                    .build();
            run.server
                    .kv()
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                    .txn(TxnRequest.newBuilder()
                            .addSuccess(delete)
                            .addFailure(delete)
                            .build());

            Await.until("two lines", () -> audit.list.size() >= 2);
            assertEquals(
                    List.of("Trim[log=l, before=2] by root", "DeleteLog[log=l, forced=false] by root"),
                    audit.list.stream()
                            .map(line -> line.getFormattedMessage().replaceAll(" from .*", ""))
                            .toList());
        } finally {
            logger.detachAppender(audit);
        }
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
        callsOn(reader, "l").subList(0, 4).forEach(write -> assertEquals(DENIED, error(write)));
        callsOn(logs, "l").forEach(call -> assertEquals(wire(ApiError.USER_NAME_EMPTY), error(call)));
        assertEquals(wire(ApiError.USER_NAME_EMPTY), error(() -> logs.list(ListRequest.getDefaultInstance())));
        assertEquals(wire(ApiError.USER_NAME_EMPTY), error(new Following(new Metadata())::any));
    }

    @Test
    void shouldCheckTheTokenForEachAppendOfAStream() throws Exception {
        var stream = LogGrpc.newBlockingV2Stub(run.server.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(readerOfL()))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .appendStream();
        stream.write(records("w", "a").build());
        assertEquals(1, stream.read().getPosition());

        auth().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                .userDelete(AuthUserDeleteRequest.newBuilder().setName("u").build());
        stream.write(records("w", "b").build());

        assertEquals(
                ApiError.INVALID_TOKEN.text(),
                assertThrows(StatusException.class, stream::read).getStatus().getDescription());
    }

    @Test
    void shouldCheckThePermissionForEachReadOfAStream() throws Exception {
        var stream = LogGrpc.newBlockingV2Stub(run.server.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(readerOfL()))
                .withDeadlineAfter(1, TimeUnit.MINUTES)
                .readStream();
        stream.write(from(1).build());
        assertEquals("l", stream.read().getLog().getName());
        stream.write(from(1).setLog("other").build());

        assertEquals(
                Status.Code.PERMISSION_DENIED,
                assertThrows(StatusException.class, stream::read).getStatus().getCode());
    }

    @Test
    void shouldServeOnlySmallPermittedReadsInABatch() {
        append("l", "a", "x".repeat(40_000), "c");
        append("other", "secret");
        run.apply(new Upgrade(ClusterVersion.latest(), null));
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        Stream.of(from(3), from(1), from(9), from(1).setLog("other"), from(1).setLimit(1))
                .forEach(read -> batch.addRequestsBuilder().setRead(read));

        BatchGrpc.BatchBlockingStub batches = BatchGrpc.newBlockingStub(run.server.channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(readerOfL()));

        // A batch that has taken long leaves its remaining reads to calls of their own.
        List<BatchedResult> results = Await.value(
                "a batch reaches its last read",
                () -> batches.read(batch.build()).getResultsList(),
                all -> all.getLast().hasRead());

        assertEquals(
                List.of(true, false, false, false, true),
                results.stream().map(BatchedResult::hasRead).toList());
        assertEquals(List.of("3c"), texts(results.getFirst().getRead()));
        assertEquals(List.of("1a"), texts(results.getLast().getRead()));
    }

    @Test
    void shouldSendRunsOnlyOnRequestAndNoMoreRecordsThanTheLimit() {
        append("l", "a", "", "ccc");

        assertEquals(List.of("1a", "2", "3ccc"), texts(logs.read(from(1).build())));
        assertEquals(
                List.of("1a", "2"),
                texts(logs.read(from(1).setRuns(true).setLimit(2).build())));
        ReadResponse page = logs.read(from(1).setRuns(true).build());
        assertEquals(List.of("1a"), texts(page));
        assertEquals("\0\3ccc", page.getRecords(0).getFollowing().toStringUtf8());

        Following following = new Following(new Metadata());
        following.call.onNext(
                FollowRequest.newBuilder().setCreate(from(1)).setLimit(2).build());
        assertEquals(List.of("1a", "2"), texts(following.next()));
        assertTrue(following.any().hasHeartbeat());
    }

    @Test
    void shouldRecoverTheJobOfALostResponseInADelayedTake() {
        run.grant(5);
        append("l", "a");
        TakeJobsRequest take = TakeJobsRequest.newBuilder()
                .setQueue(CursorName.newBuilder().setLog("l").setName("q"))
                .setLease(5)
                .setLastReceipt(0)
                .setAwaitMs(-1)
                .build();
        logs.takeJobs(take);

        TakeJobsResponse again = logs.takeJobs(take);

        assertEquals(
                List.of(1, 1L), List.of(again.getJobsCount(), again.getJobs(0).getAttempt()));
        assertEquals(
                0,
                logs.takeJobs(take.toBuilder()
                                .setLastReceipt(again.getReceipt())
                                .build())
                        .getJobsCount());
        Await.until("no take waits", () -> run.server.subscriptions.count() == 0);
    }

    @Test
    void shouldCloseASubscriberWhenThePermissionIsRevoked() {
        Following following = followEmpty(0, readerOfL());

        auth().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token("root")))
                .userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                        .setName("u")
                        .setRole("r")
                        .build());

        assertEquals(DENIED, error(following::next));
    }

    /** Returns four writes to the log, followed by two reads. */
    private static List<Executable> callsOn(LogGrpc.LogBlockingStub stub, String log) {
        return List.of(
                () -> stub.append(records(log, "x").build()),
                () -> stub.trim(
                        TrimRequest.newBuilder().setLog(log).setBefore(2).build()),
                () -> stub.retain(RetainRequest.newBuilder().setLog(log).build()),
                () -> stub.delete(DeleteLogRequest.newBuilder().setLog(log).build()),
                () -> stub.info(InfoRequest.newBuilder().setLog(log).build()),
                () -> stub.read(from(1).setLog(log).build()));
    }

    /** Enables authentication, and logs in as a user who may only read the log "l" and write the log "w". */
    private Metadata readerOfL() {
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("r")
                .setPerm(Permission.newBuilder().setKey(ByteString.copyFromUtf8("l")))
                .build());
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("r")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.WRITE)
                        .setKey(ByteString.copyFromUtf8("w")))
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

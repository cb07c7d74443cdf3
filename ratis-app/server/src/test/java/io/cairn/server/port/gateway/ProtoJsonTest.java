package io.cairn.server.port.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.machine.SubmitResponse;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.TestBudgets;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class ProtoJsonTest {
    private final Routes routes = new Routes();

    @Test
    void shouldPrintLikeEtcd() throws IOException {
        RangeResponse response = RangeResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setClusterId(-1).setRevision(2))
                .addKvs(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("foo?>"))
                        .setCreateRevision(2)
                        .setVersion(1))
                .setCount(1)
                .build();
        StringBuilder out = new StringBuilder();
        ProtoJson.print(response, out);
        assertEquals(
                "{\"header\":{\"cluster_id\":\"18446744073709551615\",\"revision\":\"2\"},"
                        + "\"kvs\":[{\"key\":\"Zm9vPz4=\",\"create_revision\":\"2\",\"version\":\"1\"}],\"count\":\"1\"}",
                out.toString());
    }

    @Test
    void shouldPrintAResultVerbatimEvenIfItIsSpooled() throws IOException {
        String json = "\"" + "é€".repeat(10_000) + "\"";
        ByteString result = ByteString.copyFromUtf8(json);
        Message submitted =
                SubmitResponse.newBuilder().setResult(result).setSequence(7).build();
        Message queried = QueryResponse.newBuilder().setResult(result).build();
        assertEquals("", verbatim(new Response.Parsed(SubmitResponse.getDefaultInstance())));
        for (Message message : List.of(submitted, queried)) {
            assertEquals(json, verbatim(new Response.Parsed(message)));
            try (Spool spool = TestBudgets.ample().spools().create()) {
                message.writeTo(spool);
                assertEquals(json, verbatim(new Response.Spooled(spool.open(), message.getDefaultInstanceForType())));
            }
        }
    }

    private static String verbatim(Response response) throws IOException {
        try (response) {
            StringWriter out = new StringWriter();
            MachineBodies.print(response, out);
            return out.toString();
        }
    }

    @Test
    void shouldRejectTheIdempotencyHeaderOfARequestWithoutAKey() {
        HttpHeaders keyed = new DefaultHttpHeaders().add("Idempotency-Key", "once");
        for (String body : List.of(
                "{\"success\":[{\"request_append\":{}}]}",
                "{\"failure\":[{\"request_submit\":{}}]}",
                "{\"success\":[{\"request_put\":{}}]}",
                "{\"success\":[{\"request_txn\":{\"failure\":[{\"request_append\":{}}]}}]}")) {
            Message txn = txn(body);
            assertMalformed(body, () -> MachineBodies.withKey(txn, keyed));
            assertEquals(txn, MachineBodies.withKey(txn, new DefaultHttpHeaders()));
        }
        assertMalformed("a put", () -> MachineBodies.withKey(route("/v3/kv/put").request(), keyed));
    }

    private Message txn(String body) {
        return ProtoJson.requests(route("/v3/kv/txn"), body).get(0);
    }

    @Test
    void shouldAcceptAllSpellings() {
        RangeRequest expected = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("foo?>"))
                .setRangeEnd(ByteString.copyFromUtf8("g"))
                .setLimit(7)
                .setSortOrder(RangeRequest.SortOrder.DESCEND)
                .build();
        for (String body : List.of(
                "{\"key\":\"Zm9vPz4=\",\"range_end\":\"Zw==\",\"limit\":\"7\",\"sort_order\":\"DESCEND\"}",
                "{\"key\":\"Zm9vPz4\",\"rangeEnd\":\"Zw\",\"limit\":7,\"sortOrder\":2}",
                " \n"
                        + "{\"key\":\"Zm9vPz4=\",\"range_end\":\"Zw==\",\"bogus\":{\"a\":[1]},\"limit\":7,\"sort_order\":2}\r\n")) {
            assertEquals(List.of(expected), range(body), body);
        }
        assertEquals(List.of(RangeRequest.getDefaultInstance()), range(""));
    }

    @Test
    void shouldUseAllOfABodyOrNoneOnEveryRoute() {
        for (Route route : routes.all().values()) {
            if (route.format() == Route.Format.MESSAGES) {
                assertMalformed(route + " with text after it", () -> ProtoJson.requests(route, "{} trailing"));
                if (!route.streamsRequests()) {
                    assertMalformed(route + " with two objects", () -> ProtoJson.requests(route, "{}\n{}\n"));
                }
            }
        }
    }

    @Test
    void shouldRejectWhatTheParserWouldDropOrReplace() {
        assertMalformed("a guard in capitals", () -> txn("{\"Compare\": []}"));
        assertMalformed("a value in capitals", () -> txn("{\"success\": [{\"request_put\": {\"Value\": \"\"}}]}"));
        for (String append : List.of(
                "{\"log\": \"a\", \"records\": [\"YQ==\"], \"records\": [\"Yg==\"]}",
                "{\"log\": \"a\", \"expectd\": 7}",
                "{\"log\": \"a\\ud83d\"}",
                "{\"log\": \"a\\uDE00\"}")) {
            assertMalformed(append, () -> ProtoJson.requests(route("/v3/log/append"), append));
            assertMalformed(
                    append,
                    () -> txn("{\"success\": [{\"request_txn\": {\"failure\": [{\"request_append\": " + append
                            + "}]}}]}"));
        }
        assertMalformed("a misspelled guard", () -> txn("{\"compares\": [], \"success\": [{\"request_append\": {}}]}"));
        assertEquals(
                txn(
                        "{\"success\": [{\"request_append\": {\"log\": \"log:\uD83D\uDE00\\\\ud83d\"}}, {\"request_append\": {\"log\": \"log\"}}]}"),
                txn(
                        "{\"success\": [{\"request_append\": {\"log\": \"log:\\ud83d\\ude00\\\\ud83d\"}}, {\"request_append\": {\"log\": \"log\"}}]}"));
    }

    @Test
    void shouldAcceptSeveralMessagesOnlyForStreamingMethods() {
        Route keepAlive = route("/v3/lease/keepalive");
        List<Message> requests = ProtoJson.requests(keepAlive, "{\"ID\":7}{\"ID\":\"8\"}\n");
        assertEquals(
                List.of(
                        LeaseKeepAliveRequest.newBuilder().setID(7).build(),
                        LeaseKeepAliveRequest.newBuilder().setID(8).build()),
                requests);
        assertEquals(List.of(), ProtoJson.requests(keepAlive, " "));
        assertMalformed("too many", () -> ProtoJson.requests(keepAlive, "{}".repeat(2000)));
    }

    @Test
    void shouldRejectMalformedJson() {
        for (String body : List.of(
                "x",
                "[]",
                "\"a\"",
                "{",
                "{\"key\":",
                "{\"key\":\"}",
                "{\"key\":\"\\\"}",
                "{\"key\":\"!!\"}",
                "{\"limit\":\"many\"}",
                "{\"limit\":\"9223372036854775808\"}",
                "{\"serializable\":1}",
                "{\"sort_order\":\"UPWARDS\"}",
                "{" + "\"a\":{".repeat(300) + "}".repeat(301))) {
            assertMalformed(body, () -> range(body));
        }
    }

    /** Each value, however short, becomes an object of a few hundred bytes. */
    @Test
    void shouldBoundTheParsedSizeOfABody() {
        Route txn = route("/v3/kv/txn");
        assertEquals(
                1,
                ProtoJson.requests(txn, "{\"compare\":[" + "{},".repeat(40_000) + "{}]}")
                        .size());
        assertMalformed("objects", () -> ProtoJson.requests(txn, "{\"compare\":[" + "{},".repeat(60_000) + "{}]}"));
        assertMalformed("numbers", () -> range("{\"bogus\":[" + "1,".repeat(120_000) + "1]}"));
        String text = "{\"key\":\"" + ",".repeat(120_000) + "\"}";
        StatusRuntimeException rejected = assertThrows(StatusRuntimeException.class, () -> range(text));
        assertFalse(String.valueOf(rejected.getMessage()).contains("values"), rejected.getMessage());
    }

    @Test
    void shouldKnowAllPaths() {
        assertEquals(77, routes.all().size());
        routes.all().forEach((path, route) -> assertNotNull(route.request(), path));
    }

    @Test
    void shouldKnowTheOldNameOfAPath() {
        assertEquals(route("/v3/kv/range"), route("/v3beta/kv/range"));
    }

    private static void assertMalformed(String body, Executable parse) {
        StatusRuntimeException rejected = assertThrows(StatusRuntimeException.class, parse, body);
        assertEquals(Status.Code.INVALID_ARGUMENT, rejected.getStatus().getCode());
    }

    private List<Message> range(String body) {
        return ProtoJson.requests(route("/v3/kv/range"), body);
    }

    private Route route(String path) {
        Route route = routes.find(path);
        assertNotNull(route, path);
        return route;
    }

    /** A misspelled condition would make the append unconditional. */
    @Test
    void shouldRejectAnUnknownFieldInARequestOfCairn() {
        Route append = Route.to(LogGrpc.getAppendMethod());

        assertThrows(StatusRuntimeException.class, () -> ProtoJson.requests(append, "{\"log\": \"l\", \"expect\": 7}"));
    }

    private static String mistake(Route route, String body) {
        return String.valueOf(assertThrows(StatusRuntimeException.class, () -> ProtoJson.requests(route, body), body)
                .getStatus()
                .getDescription());
    }

    @Test
    void shouldNameAnyFieldOfAnyRouteThatHasAWrongValue() {
        for (Route route : routes.all().values()) {
            for (FieldDescriptor field : route.request().getDescriptorForType().getFields()) {
                if (field.getType() != FieldDescriptor.Type.STRING) {
                    String value = field.isRepeated() ? "[\"a b!\"]" : "\"a b!\"";
                    String mistake = mistake(route, "{\"" + field.getName() + "\": " + value + "}");
                    assertTrue(mistake.startsWith("cairn: malformed JSON: " + field.getName()), mistake);
                    assertFalse(mistake.contains("Exception"), mistake);
                }
            }
        }
    }

    @Test
    void shouldNameTheCauseOfAMistakeInATransaction() {
        Map.of(
                        "{\"success\": [{}, {\"request_put\": {\"key\": \"/a b\"}}]}",
                        "success[1].request_put.key must be a string in base64",
                        "{\"success\": [{\"request_apend\": {}}]}",
                        "a transaction has no operation request_apend",
                        "{\"success\" []}",
                        "Expected ':' at line 1 column 13 path $.success")
                .forEach((body, cause) ->
                        assertEquals("cairn: malformed JSON: " + cause, mistake(route("/v3/kv/txn"), body)));
    }
}

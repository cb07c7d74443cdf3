package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.TypedKv;
import io.cairn.common.Codec;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** KV operations and bad input through Cairn's own client. Results must match on Cairn and a real etcd. */
@Tag("slow")
class ClientKvIT {
    @TempDir
    static Path directory;

    private static BothServers servers;

    @BeforeAll
    static void start() {
        servers = new BothServers(directory);
    }

    @AfterAll
    static void stop() {
        servers.close();
    }

    static Set<String> both() {
        return servers.names();
    }

    private static CairnClient.Builder client(String server) {
        return CairnClient.builder(List.of(servers.endpoint(server).address())).requestTimeout(Await.LONG);
    }

    private static CairnException assertRefused(Kind kind, Runnable call) {
        CairnException failure = assertThrows(CairnException.class, call::run);
        assertEquals(kind, failure.kind(), failure::toString);
        assertEquals(Applied.NO, failure.applied());
        return failure;
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldAppendToCairnAndChangeNothingInEtcd(String server) {
        try (CairnClient client = client(server).build()) {
            Txn txn = Txn.when().then(Op.put("appended", "1"), Op.txn(Txn.when().then(Op.append("l", "a"))));
            if (server.equals("etcd")) {
                assertRefused(Kind.UNIMPLEMENTED, () -> client.kv().commit(txn));
                assertRefused(Kind.UNIMPLEMENTED, () -> client.log("l").append("b"));
                assertEquals(Optional.empty(), client.kv().get("appended"));
            } else {
                client.kv().commit(txn);
                assertEquals(2, client.log("l").append("b"));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldScanPagesOfOneRevision(String server) {
        try (CairnClient client = client(server).build()) {
            TypedKv<Long> numbers = client.kv().typed(Codec.LONG);
            LongStream.range(0, 5).forEach(i -> numbers.put("page/" + i, i));
            numbers.put("pages", 9L);
            Stream<Map.Entry<String, Long>> scan = numbers.scan(KeyRange.prefix("page/"), 2);
            client.kv().delete("page/3");
            assertEquals(
                    List.of(0L, 1L, 2L, 3L, 4L), scan.map(Map.Entry::getValue).toList());
            assertEquals(0, numbers.scan(KeyRange.prefix("none/"), 2).count());
            assertThrows(IllegalArgumentException.class, () -> numbers.scan(KeyRange.all(), 0));
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldRetryAnUpdateAfterAConcurrentWrite(String server) {
        try (CairnClient client = client(server).build()) {
            TypedKv<Long> numbers = client.kv().typed(Codec.LONG);
            assertEquals(11, numbers.update("sum", 0L, sum -> {
                if (sum == 0) {
                    numbers.put("sum", 10L);
                }
                return sum + 1;
            }));
            assertEquals(Optional.of(11L), numbers.get("sum"));
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldWriteMoreConcurrentlyThanMayBeInFlight(String server) {
        try (CairnClient client = client(server).build()) {
            Stream.generate(() -> client.kv().async().put("many", ""))
                    .limit(600)
                    .toList()
                    .forEach(CompletableFuture::join);
            assertEquals(600, client.kv().get("many").orElseThrow().version());
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldReadNothingOlderThanARevision(String server) {
        try (CairnClient client = client(server).build()) {
            long revision = client.kv().put("own", "1").header().revision();
            KeyRange own = KeyRange.key("own");
            assertEquals(
                    1,
                    client.kv()
                            .range(own, GetOptions.DEFAULTS.notOlderThan(revision))
                            .count());
            assertRefused(
                    Kind.FUTURE_REVISION,
                    () -> client.kv().range(own, GetOptions.DEFAULTS.notOlderThan(revision + 1000)));
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldAcceptDeeplyNestedTransactions(String server) {
        try (CairnClient client = client(server).build()) {
            Txn deep = Txn.when().then(Op.put("deep", "1"));
            for (int i = 0; i < 60; i++) {
                deep = Txn.when().otherwise(Op.txn(deep));
            }
            assertTrue(client.kv().commit(deep).succeeded());
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldRejectBadArgumentsAndStayUsable(String server) {
        try (CairnClient client = client(server).build()) {
            assertRefused(Kind.INVALID_REQUEST, () -> client.kv().put("", "1"));
            assertRefused(Kind.TOO_LARGE, () -> client.kv().put("bad", "x".repeat(1600 << 10)));
            assertThrows(NullPointerException.class, () -> client.kv().put("bad", null));
            assertThrows(
                    NullPointerException.class,
                    () -> client.kv().typed(Codec.LONG).put("bad", null));
            client.kv().put("bad", "1");
            assertEquals(1, client.kv().get("bad").orElseThrow().version());
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldSendNothingWithTlsToAPlainPort(String server) {
        try (CairnClient client = client(server).insecureSkipVerify().build()) {

            String message = assertRefused(Kind.UNAVAILABLE, () -> client.kv().put("tls", "1"))
                    .getMessage();
            assertTrue(message.startsWith("cannot reach"), message);
        }
    }
}

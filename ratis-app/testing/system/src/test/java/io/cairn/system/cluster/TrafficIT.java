package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ChangeStream;
import io.cairn.client.Compare;
import io.cairn.client.KeyRange;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.WatchOptions;
import io.cairn.client.admin.Auth;
import io.cairn.client.admin.Traffic.Change;
import io.cairn.client.admin.Traffic.Group;
import io.cairn.client.admin.Traffic.Load;
import io.cairn.client.admin.Traffic.LoadRow;
import io.cairn.client.admin.Traffic.Recording;
import io.cairn.client.admin.Traffic.RequestLog;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Root writes through one peer and Eve through the other; each peer reports its own clients. */
@Tag("slow")
class TrafficIT {
    private static final Bytes KEY = Bytes.utf8("e/key");

    @TempDir
    static Path directory;

    private static Cluster cluster;
    private static String first;
    private static String second;
    private static CairnClient root;
    private static CairnClient eve;

    @BeforeAll
    static void start() {
        cluster = new Cluster(directory, 2, "--bcrypt-cost=4");
        cluster.start();
        first = cluster.peer(1).address().clientUrl();
        second = cluster.peer(2).address().clientUrl();
        try (CairnClient anybody = at(first).build()) {
            Auth auth = anybody.auth();
            auth.addUser("root", "r");
            auth.grantRole("root", "root");
            auth.addUser("eve", "e");
            auth.addRole("e");
            auth.grantPermission("e", new Auth.Permission(Auth.Permission.Kind.READ_WRITE, KeyRange.prefix("e/")));
            auth.grantRole("eve", "e");
            auth.enable();
        }
        root = at(first).user("root", "r").build();
        // The test counts Eve's calls, and opening a session would add one.
        eve = at(second).user("eve", "e").exactlyOnce(false).build();
        root.kv().get("e/");
        eve.kv().get("e/");
    }

    private static CairnClient.Builder at(String endpoint) {
        return CairnClient.builder(List.of(endpoint)).requestTimeout(Await.LONG).connectTimeout(Await.LONG);
    }

    @AfterAll
    static void stop() {
        cluster.close();
        root.close();
        eve.close();
    }

    @Test
    void shouldReportOnlyTheUsersWhoChangedTheKey() {
        long put = root.kv().put("e/key", "1").header().revision();
        // The next two calls change nothing, so their responses carry the revision of root's put.
        eve.kv().delete("e/missing");
        eve.kv()
                .commit(Txn.when(Compare.missing("e/key"))
                        .then(Op.put("e/key", "2"))
                        .otherwise(Op.get("e/key")));
        eve.kv().delete("e/key");
        eve.kv().commit(Txn.when(Compare.missing("e/key")).then(Op.put("e/key", "33")));

        assertEquals(
                List.of(
                        new Change(put + 2, false, 2, 0),
                        new Change(put + 1, true, 0, 0),
                        new Change(put, false, 1, 0)),
                root.traffic().history(KEY, 0, 10).join());
        Set<Long> revisions = Set.of(put, put + 1, put + 2);
        assertEquals(Map.of(put, "root"), users(first, revisions));
        assertEquals(Map.of(put + 1, "eve", put + 2, "eve"), users(second, revisions));
        assertRefused("between 1 and 1000", root.traffic().history(KEY, 0, 1001));
        root.kv().compact(put + 1);
        assertRefused("compacted", root.traffic().history(KEY, put, 1));
    }

    private static Map<Long, String> users(String endpoint, Set<Long> revisions) {
        return root.traffic().authors(endpoint, revisions).join().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().user()));
    }

    @Test
    void shouldCountCallsAndTheEventsOfAWatchThatWasOpenBefore() throws InterruptedException {
        long revision = root.kv().put("e/watched", "1").header().revision();
        try (ChangeStream watch =
                eve.watches().tail(KeyRange.prefix("e/watched"), WatchOptions.DEFAULTS.fromRevision(revision))) {
            watch.poll(Await.LONG).orElseThrow();
            Recording<Load> top = root.traffic().top(Group.USER, 0);
            top.poll(second, false).join();
            root.kv().put("e/watched", "x".repeat(5000));
            watch.poll(Await.LONG).orElseThrow();
            eve.kv().put("e/own", "x".repeat(2000));
            assertThrows(CairnException.class, () -> eve.kv().get("forbidden"));

            List<LoadRow> rows = top.poll(second, true).join().rows();
            assertEquals(
                    List.of("eve"), rows.stream().map(row -> row.name().text()).toList());
            LoadRow row = rows.get(0);
            assertEquals(2, row.requests());
            assertEquals(1, row.errors());
            assertEquals(2000, row.receivedBytes(), 200);
            assertEquals(5000, row.sentBytes(), 200);
            assertFalse(row.max().isZero());
        }
    }

    @Test
    void shouldLogTransactionsByAnyKeyAndClientsOfTheGatewayByTheirAddress() throws Exception {
        Recording<RequestLog> log = root.traffic().requests(Bytes.utf8("e/l"), "127.0.0.1", "");
        log.poll(second, false).join();
        eve.kv().get("e/other");
        eve.kv().commit(Txn.when(Compare.missing("e/other")).then(Op.put("e/logged", "1")));
        HttpRequest json = HttpRequest.newBuilder(URI.create(second + "/v3/kv/range"))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(Await.LONG)
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"ZS9s\"}"))
                .build();
        HttpClient.newHttpClient().send(json, HttpResponse.BodyHandlers.discarding());
        assertEquals(
                List.of("Txn e/logged OK by eve", "Range e/l INVALID_ARGUMENT by "),
                log.poll(second, true).join().requests().stream()
                        .map(one -> "%s %s %s by %s"
                                .formatted(
                                        one.method(),
                                        one.key(),
                                        one.code(),
                                        one.author().user()))
                        .toList());
    }

    @Test
    void shouldNotRevealTheLengthOfAPassword() {
        Recording<RequestLog> log = root.traffic().requests(Bytes.EMPTY, "", "root");
        log.poll(first, false).join();
        root.auth().addUser("ana", "secret");
        assertEquals(
                List.of("UserAdd 0"),
                log.poll(first, true).join().requests().stream()
                        .map(one -> one.method() + " " + one.receivedBytes())
                        .toList());
    }

    @Test
    void shouldReportToAnyUserTheTimesOfRevisionsThatAnotherPeerTook() {
        Instant before = Instant.now();
        long put = root.kv().put("e/timed", "1").header().revision();

        Map<Long, Instant> times = eve.kv().timesOf(Set.of(put, put + 1000));

        assertEquals(Set.of(put), times.keySet());
        assertTrue(Duration.between(before, times.get(put)).abs().compareTo(Await.LONG) < 0, times::toString);
        assertEquals(put, eve.kv().revisionAt(times.get(put).plusSeconds(1)));
        CairnException early = assertThrows(CairnException.class, () -> eve.kv().revisionAt(Instant.EPOCH));
        assertEquals(CairnException.Kind.FAILED_PRECONDITION, early.kind());
        assertTrue(early.getMessage().contains("1970-01-01T00:00:00Z"), early.getMessage());
    }

    @Test
    void shouldDenyAllUsersButRoot() {
        assertRefused("permission denied", eve.traffic().top(Group.KEY, 0).poll(second, false));
        assertRefused("permission denied", eve.traffic().requests(KEY, "", "").poll(second, false));
        assertRefused("permission denied", eve.traffic().history(KEY, 0, 1));
        assertRefused("permission denied", eve.traffic().authors(second, Set.of(2L)));
    }

    private static void assertRefused(String why, CompletableFuture<?> call) {
        String message = assertThrows(CompletionException.class, call::join).getMessage();
        assertTrue(message.contains(why), message);
    }
}

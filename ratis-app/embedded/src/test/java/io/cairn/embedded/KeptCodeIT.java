package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.Codec;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Peers that load their state machine from a file. The tests share a cluster, and each leaves it running. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeptCodeIT {
    private static final String SOURCE = """
        import io.cairn.common.*;
        import io.cairn.statemachine.*;
        public class Sums implements StateMachine {
            public Bytes apply(Bytes command, Transaction transaction) {
                String[] words = command.text().split(" ");
                if (words[0].equals("recurse")) { return apply(command, transaction); }
                long amount = Long.parseLong(words[1]);
                if (amount > LIMIT) { throw new Rejection("too much"); }
                Bytes sum = Codec.LONG.encode(Codec.LONG.decode(query(Bytes.utf8(words[0]), transaction)) + amount);
                transaction.put(Bytes.utf8(words[0]), sum);
                if (words[0].equals("hold")) { transaction.schedule(command, transaction.time()); }
                return sum;
            }
            public void onTimer(Bytes id, Transaction transaction) { transaction.append("released", id); }
            public Bytes query(Bytes name, Keys keys) {
                return keys.get(name) == null ? Codec.LONG.encode(0L) : keys.get(name);
            }
        }
        """;

    private Path file;
    private CairnCluster cluster;
    private CairnClient client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        file = directory.resolve("Sums.java");
        write("100");
        cluster = CairnCluster.builder()
                .peers(3)
                .setting("state-machine", file.toString())
                .start();
        client = connect();
        Await.until(
                "it is active", () -> client.machineAdmin().status().inactive().isEmpty());
    }

    @AfterAll
    void close() {
        CloseStack.inOrder(client, cluster);
    }

    private CairnClient connect() {
        return CairnClient.builder(cluster.endpoints())
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build();
    }

    private void write(String limit) throws IOException {
        Files.writeString(file, SOURCE.replace("LIMIT", limit));
    }

    private String submit(String command) {
        return client.machine().submit(command).text();
    }

    private String failure(Kind kind, Executable call) {
        CairnException failure = assertThrows(CairnException.class, call);
        assertEquals(kind, failure.kind(), failure::toString);
        return failure.getMessage();
    }

    @Test
    void shouldReplayEachCommandWithTheCodeOfItsTimeAndGoBack() throws Exception {
        assertEquals("100", submit("replay 100"));
        write("10");
        MachineAdmin.Activated stricter = client.machineAdmin().reload();
        failure(Kind.REJECTED, () -> submit("replay 100"));
        assertEquals("110", submit("replay 10"));
        write("1");

        List<String> names = cluster.running();
        names.forEach(cluster::kill);
        cluster.wipe("n3");
        CompletableFuture.allOf(names.stream()
                        .map(name -> CompletableFuture.runAsync(() -> restart(name), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();

        for (String name : names) {
            assertEquals(
                    "110",
                    Await.result(cluster.peer(name).query(Bytes.utf8("replay"))).text());
        }
        assertEquals("120", submit("replay 10"));
        client.machineAdmin().activate(stricter.previous().substring(0, 8));
        assertEquals("220", submit("replay 100"));
    }

    private void restart(String name) {
        try {
            cluster.start(name);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldRejectCodeThatCannotReadTheStoredKeys() throws IOException {
        submit("typed/a 7");
        String declaration =
                "static final TypedKeys<Long, Long> TOTALS = new TypedKeys<>(\"typed/\", Codec.LONG, Codec.LONG);";
        Files.writeString(
                file, SOURCE.replace("LIMIT", "100").replace("StateMachine {", "StateMachine {" + declaration));

        assertTrue(failure(Kind.FAILED_PRECONDITION, client.machineAdmin()::reload)
                .contains("cannot read the key typed/a: "));
        write("100");
    }

    @Test
    void shouldAcceptCodeIfTheRunningCodeCannotReadAKeyEither() throws IOException {
        String source = SOURCE.replace(
                "StateMachine {",
                "StateMachine { static final TypedKeys<Long, Long> KEYS = new TypedKeys<>(\"mixed/\", Codec.LONG, Codec.LONG);");
        Files.writeString(file, source.replace("LIMIT", "100"));
        client.machineAdmin().reload();
        submit("mixed/count 1");

        Files.writeString(file, source.replace("LIMIT", "101"));
        client.machineAdmin().reload();
        assertEquals("102", submit("mixed/count 101"));
        write("100");
        client.machineAdmin().reload();
    }

    private void writeWith(String members) throws IOException {
        Files.writeString(file, SOURCE.replace("LIMIT", "100").replace("StateMachine {", "StateMachine {" + members));
    }

    @Test
    void shouldRejectCodeWithAMutableField() throws IOException {
        writeWith("long calls; public Bytes apply(Object unused) { calls++; return null; }");

        assertTrue(failure(Kind.FAILED_PRECONDITION, client.machineAdmin()::forceReload)
                .contains("the field Sums.calls"));
        write("100");
    }

    @Test
    void shouldCheckARollbackAndReportWhatItLeftOut() throws IOException {
        MachineAdmin admin = client.machineAdmin();
        writeWith("final TypedKeys<Long, Long> keys = new TypedKeys<>(\"later/\", Codec.LONG, Codec.LONG);");
        String old = admin.reload().checksum();
        write("100");
        admin.reload();
        submit("later/a 1");

        assertTrue(
                failure(Kind.FAILED_PRECONDITION, () -> admin.activate(old)).contains("cannot read the key later/a"));
        assertTrue(admin.forceActivate(old).unchecked().get(0).contains("cannot read the key later/a"));
        assertTrue(admin.reload().unchecked().get(0).startsWith("the keys that no TypedKeys field covers, such as "));
    }

    @Test
    void shouldRejectCodeThatHidesTheKeysOfTheRunningCode() throws IOException {
        writeWith("final TypedKeys<String, String> keys = new TypedKeys<>(\"moved/\", Codec.STRING, Codec.STRING);");
        String before = client.machineAdmin().reload().previous();
        submit("moved/a 1");
        assertTrue(failure(Kind.FAILED_PRECONDITION, () -> client.machineAdmin().activate(before))
                .contains("no TypedKeys field for the prefix \"moved/\""));
        write("100");
        client.machineAdmin().forceReload();
    }

    @Test
    void shouldKeepTheCodeIfTheFileDoesNotCompile() throws Exception {
        write("nonsense");
        assertTrue(failure(Kind.FAILED_PRECONDITION, client.machineAdmin()::reload)
                .contains("line 8: cannot find symbol"));
        assertEquals("1", submit("broken 1"));
        assertTrue(client.maintenance().planUpgrade().warnings().get(0).contains("line 8: cannot find symbol"));

        cluster.kill("n3");
        cluster.wipe("n3");
        restart("n3");
        assertEquals(
                "1",
                Await.result(cluster.peer("n3").query(Bytes.utf8("broken"))).text());
    }

    @Test
    void shouldSuspendAfterAStackOverflowAndResumeInOneStep() {
        assertTrue(failure(Kind.FAILED_PRECONDITION, () -> submit("recurse")).contains("suspended"));

        client.kv().put("meanwhile", "served");
        assertEquals("0", client.machine().query("overflow").text());
        assertTrue(client.machineAdmin()
                .status()
                .suspension()
                .orElseThrow()
                .reason()
                .contains("the command 'recurse' failed: java.lang.StackOverflowError, at Sums.apply(Sums.java:"));
        client.machineAdmin().resume("");
        assertEquals("1", submit("overflow 1"));
    }

    @Test
    void shouldNameTheLineOfAFailure() {
        assertTrue(failure(Kind.MACHINE_FAILED, () -> submit("line one")).endsWith(", at Sums.apply(Sums.java:7)"));
    }

    @Test
    void shouldKeepTheOrderOfAsynchronousCommandsAndFailEachSeparately() {
        List<CompletableFuture<Bytes>> sums = IntStream.range(0, 600)
                .mapToObj(i -> client.machine().async().submit(i % 2 == 0 ? "order 1" : "order 1000"))
                .toList();

        for (int i = 0; i < sums.size(); i += 2) {
            assertEquals(String.valueOf(i / 2 + 1), sums.get(i).join().text());
            SubmitAndQueryIT.assertFails(Kind.REJECTED, sums.get(i + 1));
        }
    }

    @Test
    void shouldRunACommandOnceForEachKeyAcrossClientsAndHttp() throws Exception {
        try (CairnClient other = connect()) {
            assertEquals(5L, other.machine().typed(Codec.STRING, Codec.LONG).submit("once 5", "order-17"));
        }

        HttpRequest repeated = HttpRequest.newBuilder(
                        URI.create("http://" + cluster.endpoints().get(1) + "/v3/machine/submit/json"))
                .header("Idempotency-Key", "\"order-17\"")
                .version(HttpClient.Version.HTTP_1_1)
                .POST(HttpRequest.BodyPublishers.ofString("once 5"))
                .build();

        assertEquals(
                "5",
                HttpClient.newHttpClient()
                        .send(repeated, HttpResponse.BodyHandlers.ofString())
                        .body());
        assertEquals(
                List.of(Map.entry(Bytes.utf8("once"), Bytes.utf8("5"))),
                client.machineAdmin()
                        .keys(Bytes.utf8("once"), Bytes.EMPTY, 0, false)
                        .keys());
    }

    @Test
    void shouldRunTheTimersThatFailedUnderBadCodeAfterGoingBack() throws IOException {
        String good = client.machineAdmin().status().code().get(0).checksum();
        Files.writeString(
                file,
                SOURCE.replace("LIMIT", "100")
                        .replace("transaction.append(\"released\", id);", "id.text().charAt(100);"));
        client.machineAdmin().reload();
        submit("hold 7");
        Await.until("the timer has failed", () -> client.machineAdmin().status().failedTimers() == 1);
        assertEquals(
                "hold 7", client.machineAdmin().failedTimers(10).get(0).id().text());

        client.machineAdmin().activate(good);

        Await.until("the timer has run", () -> client.log("released").info().next() == 2);
        assertEquals(0, client.machineAdmin().retryFailedTimers());
    }

    @Test
    void shouldAnswerARepeatedCommandWhileTheStateMachineIsSuspended() {
        Bytes first = client.machine().submit(Bytes.utf8("repeated 5"), "once");
        failure(Kind.FAILED_PRECONDITION, () -> submit("recurse"));
        try {
            List<CompletableFuture<Bytes>> repeats = Stream.generate(
                            () -> client.machine().async().submit(Bytes.utf8("repeated 5"), "once"))
                    .limit(5)
                    .toList();
            repeats.forEach(repeat -> assertEquals(first, repeat.join()));
            failure(Kind.FAILED_PRECONDITION, () -> client.machine().submit(Bytes.utf8("repeated 5"), "new"));
        } finally {
            client.machineAdmin().resume("");
        }
    }

    @Test
    void shouldExportOneStateWhileKeysAreAdded() throws InterruptedException {
        Bytes value = Bytes.unsafeWrap(new byte[100_000]);
        IntConsumer add =
                i -> client.machineAdmin().importKeys(List.of(Map.entry(Bytes.utf8("export/" + (1000 + i)), value)));
        IntStream.range(0, 100).forEach(add);
        AtomicInteger added = new AtomicInteger(100);
        AtomicInteger exported = new AtomicInteger();

        client.machineAdmin().exportKeys(Bytes.utf8("export/"), 0, false, page -> {
            exported.addAndGet(page.keys().size());
            add.accept(added.getAndIncrement());
        });

        assertEquals(100, exported.get());
        failure(
                Kind.REJECTED,
                () -> client.machineAdmin().importKeys(List.of(Map.entry(Bytes.utf8("export/1000"), Bytes.EMPTY))));
    }
}

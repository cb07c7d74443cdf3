package io.cairn.client.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.KeyRange;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.client.Start;
import io.cairn.client.admin.Auth.Permission;
import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.junit.CairnTest;
import io.cairn.junit.examples.Seats;
import io.cairn.statemachine.Rejection;
import io.cairn.testkit.Await;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** These tests are not in cairn-client, because that module cannot start a cluster. Each test uses its own log. */
@CairnTest
@Timeout(300)
class LogReplicaIT {
    private static final SnapshotRule EAGER = new SnapshotRule(1, Duration.ofMillis(20));

    private final CairnClient client;
    private final String name;
    private final Log log;
    private final SnapshotPair<Words> snapshots;

    LogReplicaIT(CairnClient client) {
        this.client = client;
        this.name = "log-" + new Random().nextLong();
        this.log = client.log(name);
        this.snapshots = new SnapshotPair<>(client, name, Words::new);
    }

    /** A state that records every applied command. */
    private static class Words implements MemoryState {
        final List<String> all = new ArrayList<>();
        int applied;

        @Override
        public Bytes apply(LogRecord command) {
            applied++;
            all.add(command.value().text());
            return Bytes.utf8(all.size() + " " + command.value().text());
        }

        @Override
        public void save(DataOutputStream out) throws IOException {
            out.writeInt(all.size());
            for (String word : all) {
                out.writeUTF(word);
            }
        }

        @Override
        public void load(DataInputStream in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                all.add(in.readUTF());
            }
        }

        @Override
        public String name() {
            return "Words";
        }

        String text() {
            return String.join(" ", all);
        }
    }

    /** Appends a command, and returns what a replica would save then. */
    private SavedState savedAfter(String word) {
        log.append(word);
        StateAt<Words> restored = snapshots.restore();
        List<LogRecord> rest = log.read(Start.position(restored.position() + 1)).toList();
        rest.forEach(restored.state()::apply);
        LogRecord last = rest.get(rest.size() - 1);
        return SavedState.of(new StateAt<>(restored.state(), last.position(), last.time(), StateId.NONE));
    }

    private void snapshotAfter(String... words) {
        for (String word : words) {
            snapshots.write(snapshots.survey(), savedAfter(word));
        }
    }

    private List<Long> snapshotPositions() {
        return snapshots.survey().stream().map(SnapshotLog::position).toList();
    }

    private void assertNewcomer(String text, int applied) {
        try (LogReplica<Words> newcomer = LogReplica.open(client, name, Words::new)) {
            assertEquals(text, newcomer.read(Words::text));
            assertEquals(applied, (int) newcomer.read(words -> words.applied));
        }
    }

    private static <T> CompletableFuture<T> inThread(Supplier<T> task) {
        return CompletableFuture.supplyAsync(task, run -> new Thread(run).start());
    }

    private static void assertFails(Kind kind, Applied applied, CompletableFuture<?> call) {
        Throwable cause =
                assertThrows(ExecutionException.class, () -> Await.result(call)).getCause();
        CairnException failure = assertInstanceOf(CairnException.class, cause);
        assertEquals(List.of(kind, applied), List.of(failure.kind(), failure.applied()));
    }

    @Test
    void shouldRunTheExampleOfTheDocs() throws IOException {
        try (LogReplica<Seats> seats = LogReplica.open(client, name, Seats::new)) {
            assertEquals("ticket 2", seats.submit("12A ana").text());
            assertEquals(
                    "12A is taken",
                    assertThrows(Rejection.class, () -> seats.submit("12A bo")).getMessage());
            log.append("nonsense");
            log.append("12B bo");
            assertEquals(2, seats.read(Seats::taken));
            SavedState saved = seats.read(state -> SavedState.of(new StateAt<>(state, 4, Instant.EPOCH, StateId.NONE)));
            assertEquals(2, saved.loadInto(new Seats()).state().taken());
        }
        String source = Files.readString(Path.of("src/test/java/io/cairn/junit/examples/Seats.java"));
        assertTrue(Files.readString(Path.of("../../docs/guides/replica.md"))
                .contains(source.substring(source.indexOf("public final class"))));
    }

    @Test
    void shouldGiveEachCallerItsOwnResultAndReadWhatOthersWrote() throws Exception {
        try (LogReplica<Words> one = LogReplica.open(client, name, Words::new);
                LogReplica<Words> other = LogReplica.open(client, name, Words::new)) {
            List<CompletableFuture<Void>> callers = IntStream.range(0, 8)
                    .mapToObj(id -> LogReplicaIT.<Void>inThread(() -> {
                        for (int i = 0; i < 10; i++) {
                            String[] result = (id % 2 == 0 ? one : other)
                                    .submit(id + "/" + i)
                                    .text()
                                    .split(" ");
                            assertEquals(id + "/" + i, result[1]);
                            int index = Integer.parseInt(result[0]) - 1;
                            assertEquals(result[1], (id % 2 == 0 ? other : one).read(words -> words.all.get(index)));
                        }
                        return null;
                    }))
                    .toList();
            for (CompletableFuture<Void> caller : callers) {
                Await.result(caller);
            }
            assertEquals(80, (int) one.read(words -> words.applied));
        }
    }

    @Test
    @Tag("slow")
    void shouldSnapshotAndTrimAutomaticallyWhileTwoWritersCompete() {
        try (LogReplica<Words> one = LogReplica.open(client, name, Words::new, EAGER);
                LogReplica<Words> other = LogReplica.open(client, name, Words::new, EAGER)) {
            AtomicInteger appended = new AtomicInteger();
            for (int round = 0; round < 3; round++) {
                long first = log.info().first();
                Await.until(
                        "the log is trimmed",
                        () -> log.append("x") > 0
                                && appended.incrementAndGet() > 0
                                && log.info().first() > first);
            }
            String all = String.join(" ", Collections.nCopies(appended.get(), "x"));
            assertEquals(all, one.read(Words::text));
            assertEquals(all, other.read(Words::text));
            try (LogReplica<Words> newcomer = LogReplica.open(client, name, Words::new)) {
                assertEquals(all, newcomer.read(Words::text));
            }
        }
    }

    @Test
    void shouldFinishASnapshotInAnApplicationThatClosesImmediately() {
        log.append(Collections.nCopies(20, Bytes.utf8("x".repeat(60_000))));
        LogReplica.open(client, name, Words::new).close();
        assertEquals(List.of(21L, 0L), snapshotPositions());
        assertEquals(20, snapshots.restore().state().all.size());
    }

    @Test
    void shouldBeDueOnlyWhenTheCommandsOutweighTheStateAndNobodyHasWrittenLately() {
        Optional<SavedState.Seal> seal = Optional.of(new SavedState.Seal(100, Instant.EPOCH, 3 << 20, 0, StateId.NONE));
        List<SnapshotLog> logs = List.of(new SnapshotLog(client, name, 1, 2, Instant.EPOCH, seal));
        assertTrue(isDue(3, logs, 10));
        assertFalse(isDue(2, logs, 10));
        assertFalse(isDue(3, logs, 9));
    }

    private boolean isDue(long mebibytes, List<SnapshotLog> logs, int seconds) {
        Log.Info commands = new Log.Info(name, 101, 101 + mebibytes, mebibytes << 20, Log.Retention.NONE);
        return SnapshotRule.DEFAULT.isDue(commands, logs, Instant.ofEpochSecond(seconds));
    }

    @Test
    void shouldRestartFromTheNewestSnapshotAndTrimBehindTheOlder() {
        snapshotAfter("a", "b", "c");
        log.append("d");
        assertEquals(2, log.info().first());
        assertNewcomer("a b c d", 1);
    }

    @Test
    void shouldSaveItsStateWhenAnotherClientHasTrimmedTheLog() {
        SnapshotRule neverDue = new SnapshotRule(Long.MAX_VALUE, EAGER.quiet());
        try (LogReplica<Words> running = LogReplica.open(client, name, Words::new, neverDue)) {
            for (int kept = 1; kept >= 0; kept--) {
                running.submit("a");
                running.submit("b");
                log.trim(log.info().next() - kept);

                Await.until(
                        "a snapshot covers the trim",
                        () -> snapshotPositions().get(0) >= log.info().first());
                assertNewcomer(running.read(Words::text), 0);
            }
        }
    }

    @Test
    void shouldIgnoreAndThenRemoveWhatADeadWriterLeft() {
        snapshotAfter("a", "b");
        Log older = client.log(snapshots.survey().get(1).name());
        older.trim(older.append("a first piece"));
        assertNewcomer("a b", 0);
        snapshotAfter("c");
        assertEquals(List.of(3L, 2L), snapshotPositions());
        assertEquals(2, older.read(Start.OLDEST).count());
    }

    @Test
    void shouldKeepOutAWriterThatWasOvertaken() {
        snapshotAfter("a");
        List<SnapshotLog> stale = snapshots.survey();
        SavedState late = savedAfter("b");
        snapshotAfter("c", "d");
        assertEquals(
                Kind.WRONG_POSITION,
                assertThrows(CairnException.class, () -> snapshots.write(stale, late))
                        .kind());
        assertNewcomer("a b c d", 0);
    }

    @Test
    @Tag("slow")
    void shouldFallBackFromACorruptSnapshotAndOverwriteThatOne() {
        snapshotAfter("a", "b");
        SnapshotLog newest = snapshots.survey().get(0);
        List<Bytes> loadsButIsWrong = List.of(Bytes.copyOf(new byte[Integer.BYTES]));
        newest.overwrite(new SavedState(newest.seal().orElseThrow(), loadsButIsWrong), Op.trim(name, 1));
        assertNewcomer("a b", 1);
        snapshotAfter("c");
        assertEquals(List.of(3L, 1L), snapshotPositions());
    }

    @Test
    void shouldIgnoreASnapshotOfAnotherHistory() {
        log.append("a");
        snapshots.write(
                snapshots.survey(),
                SavedState.of(new StateAt<>(new Words(), 1, Instant.ofEpochMilli(1), StateId.NONE)));
        assertNewcomer("a", 1);
    }

    @Test
    void shouldNeitherWriteNorStartWithWhatItCannotLoad() {
        Supplier<Words> broken = () -> new Words() {
            @Override
            public void load(DataInputStream in) throws IOException {
                in.readInt();
            }
        };
        snapshotAfter("a", "b", "c");
        SavedState saved = savedAfter("d");
        assertThrows(
                RuntimeException.class,
                () -> new SnapshotPair<>(client, name, broken).write(snapshots.survey(), saved));
        assertEquals(List.of(3L, 2L), snapshotPositions());
        assertFails(Kind.FAILED_PRECONDITION, Applied.NO, inThread(() -> LogReplica.open(client, name, broken)));
    }

    @Test
    void shouldStartOverIfTheLogIsTrimmedWhileANewcomerLoads() {
        snapshotAfter("a");
        AtomicInteger loads = new AtomicInteger();
        Supplier<Words> slow = () -> {
            if (loads.getAndIncrement() == 0) {
                snapshotAfter("b", "c", "d");
            }
            return new Words();
        };
        try (LogReplica<Words> newcomer = LogReplica.open(client, name, slow)) {
            assertEquals("a b c d", newcomer.read(Words::text));
            assertEquals("5 e", newcomer.submit("e").text());
        }
    }

    @Test
    void shouldReportThatACommandWasAppliedIfASnapshotSkipsIt() {
        ReplicaState<Words> local = new ReplicaState<>(name, snapshots.restore());
        assertFails(
                Kind.RESPONSE_LOST,
                Applied.YES,
                inThread(() -> local.resultOf(() -> {
                    snapshotAfter("a");
                    local.replace(snapshots.restore());
                    return 1;
                })));
    }

    @Test
    void shouldStopAtAnError() {
        Supplier<Words> failing = () -> new Words() {
            @Override
            public Bytes apply(LogRecord command) {
                throw new StackOverflowError();
            }
        };
        try (LogReplica<Words> replica = LogReplica.open(client, name, failing)) {
            assertFails(Kind.CANCELLED, Applied.YES, inThread(() -> replica.submit("a")));
            Throwable stopped = assertThrows(IllegalStateException.class, () -> replica.read(Words::text));
            assertInstanceOf(StackOverflowError.class, stopped.getCause());
        }
    }

    /** Kotlin code can throw checked exceptions without declaring them. */
    @Test
    void shouldStopRatherThanSkipACommandThatFails() {
        for (Exception failure : List.of(new IllegalArgumentException("unknown command"), new IOException("checked"))) {
            Supplier<Words> failing = () -> new Words() {
                @Override
                public Bytes apply(LogRecord command) {
                    return sneak(failure);
                }
            };
            try (LogReplica<Words> replica = LogReplica.open(client, name + failure.getMessage(), failing)) {
                assertFails(Kind.CANCELLED, Applied.YES, inThread(() -> replica.submit("a")));
                assertSame(
                        failure,
                        assertThrows(IllegalStateException.class, () -> replica.read(Words::text))
                                .getCause());
            }
        }
    }

    /** Marks each word with the version that was active at its position in the log. */
    private static final class NewWords extends Words {
        private int active;

        @Override
        public int version() {
            return 2;
        }

        @Override
        public void activate(int version) {
            active = version;
        }

        @Override
        public Bytes apply(LogRecord command) {
            all.add(command.value().text() + active);
            return Bytes.EMPTY;
        }
    }

    @Test
    void shouldStopAnOldReplicaAtTheFirstCommandOfANewOne() {
        try (LogReplica<Words> old = LogReplica.open(client, name, Words::new)) {
            old.submit("a");
            try (LogReplica<Words> upgraded = LogReplica.open(client, name, NewWords::new)) {
                old.submit("b");
                upgraded.submit("c");

                assertEquals("a1 b1 c2", upgraded.read(Words::text));
                assertTrue(assertThrows(RuntimeException.class, () -> old.read(Words::text))
                        .getMessage()
                        .endsWith("needs version 2 of Words, and this replica has version 1 of Words"));
            }
        }
        assertFails(Kind.FAILED_PRECONDITION, Applied.NO, inThread(() -> LogReplica.open(client, name, Words::new)));
    }

    @Test
    void shouldRejectTheLogAndTheSnapshotOfAnotherClass() {
        Supplier<Words> other = () -> new Words() {
            @Override
            public String name() {
                return "Other";
            }
        };
        try (LogReplica<Words> words = LogReplica.open(client, name, Words::new)) {
            words.submit("a");
        }
        assertFails(Kind.FAILED_PRECONDITION, Applied.NO, inThread(() -> LogReplica.open(client, name, other)));

        log.append(Collections.nCopies(20, Bytes.utf8("x".repeat(60_000))));
        LogReplica.open(client, name, Words::new).close();
        log.trim(snapshotPositions().get(0));

        assertFails(Kind.FAILED_PRECONDITION, Applied.NO, inThread(() -> LogReplica.open(client, name, other)));
    }

    @SuppressWarnings("unchecked")
    private static <E extends Exception> Bytes sneak(Exception checked) throws E {
        throw (E) checked;
    }

    @Test
    void shouldCloseWhileApplyIsStuck() throws Exception {
        CompletableFuture<Void> stuck = new CompletableFuture<>();
        Supplier<Words> hanging = () -> new Words() {
            @Override
            public Bytes apply(LogRecord command) {
                stuck.complete(null);
                assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
                return Bytes.EMPTY;
            }
        };
        LogReplica<Words> replica = LogReplica.open(client, name, hanging);
        log.append("a");
        Await.result(stuck);

        assertTimeoutPreemptively(Duration.ofMinutes(1), replica::close);
    }

    @Test
    void shouldRejectCallsFromAQueryAndAfterCloseAndTerminateItsThreads() {
        LogReplica<Words> replica = LogReplica.open(client, name, Words::new);
        assertThrows(IllegalStateException.class, () -> replica.read(words -> replica.submit("a")));
        replica.close();
        replica.close();
        assertThrows(IllegalStateException.class, () -> replica.submit("a"));
        assertEquals(1, log.info().next());
        Await.until(
                "its threads end",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().endsWith(name)));
    }

    /** The second cluster simulates a restored one. It has a different ID, different records and a longer log. */
    @Test
    @Tag("slow")
    void shouldOutlastAnOutageAndStartOverInARestoredCluster(CairnCluster shared) throws Exception {
        try (CairnCluster restored = CairnCluster.start(1)) {
            restored.client()
                    .log(name)
                    .append(Stream.of("x", "y", "z").map(Bytes::utf8).toList());
            restored.stop("n1");
            // A client changes its cluster only for one that has most of its endpoints.
            String next = restored.endpoints().get(0);
            List<String> both = List.of(shared.endpoints().get(0), next, next.replace("127.0.0.1", "localhost"));
            try (CairnClient moving = CairnClient.builder(both).build();
                    LogReplica<Words> replica = LogReplica.open(moving, name, Words::new)) {
                replica.submit("a");
                shared.stop("n1");
                try {
                    assertTrue(assertThrows(CairnException.class, () -> replica.read(Words::text))
                            .isTransient());
                    restored.start("n1");
                    Await.until(
                            "the cluster is reachable",
                            () -> !moving.log(name)
                                    .async()
                                    .info()
                                    .handle((info, failure) -> failure != null)
                                    .join());
                    assertEquals("x y z", replica.read(Words::text));
                    assertEquals("4 b", replica.submit("b").text());
                } finally {
                    shared.start("n1");
                }
            }
        }
        Await.until(
                "the shared client is back",
                () -> log.async()
                        .info()
                        .handle((info, failure) -> failure == null)
                        .join());
    }

    /** The faster tests cover the same paths without users. */
    @Test
    @Tag("slow")
    void shouldOnlyFollowWithThePermissionToRead() {
        try (CairnCluster cluster = CairnCluster.start(1)) {
            CairnClient root = cluster.client();
            root.log(name).append("a");
            for (String user : List.of("root", "reader")) {
                root.auth().addUser(user, "secret");
                root.auth().addRole(user);
                root.auth().grantRole(user, user);
            }
            root.auth().grantPermission("reader", new Permission(Permission.Kind.READ, KeyRange.prefix(name)));
            root.auth().enable();
            try (CairnClient reader = CairnClient.builder(cluster.endpoints())
                            .user("reader", "secret")
                            .build();
                    LogReplica<Words> replica = LogReplica.open(reader, name, Words::new, EAGER)) {
                Await.until(
                        "it gives up on snapshots",
                        () -> Thread.getAllStackTraces().keySet().stream()
                                .noneMatch(thread -> thread.getName().equals("cairn-snapshots-" + name)));
                assertEquals("a", replica.read(Words::text));
                assertFails(Kind.PERMISSION_DENIED, Applied.NO, inThread(() -> replica.submit("b")));
                assertFails(
                        Kind.PERMISSION_DENIED,
                        Applied.NO,
                        inThread(() -> LogReplica.open(reader, "other", Words::new)));
            }
        }
    }

    /** The faster {@link #shouldFinishASnapshotInAnApplicationThatClosesImmediately} also covers a snapshot of several pieces. */
    @Test
    @Tag("slow")
    void shouldRestartFromASnapshotOf100Megabytes() {
        Words large = new Words();
        IntStream.range(0, 2000)
                .forEach(i -> large.all.add(String.format("%05d", i).repeat(10_000)));
        LogRecord last = log.read(Start.position(log.append("a"))).findFirst().orElseThrow();
        snapshots.write(
                snapshots.survey(), SavedState.of(new StateAt<>(large, last.position(), last.time(), StateId.NONE)));
        try (LogReplica<Words> newcomer = LogReplica.open(client, name, Words::new)) {
            assertTrue(newcomer.<Boolean>read(words -> words.all.equals(large.all)));
        }
    }

    @Test
    void shouldReturnTheResultsOfAsynchronousCommandsInOrder() {
        try (LogReplica<Words> replica = LogReplica.open(client, name, Words::new)) {
            List<CompletableFuture<Bytes>> results = IntStream.range(0, 2000)
                    .mapToObj(i -> replica.submitAsync("w" + i))
                    .toList();
            IntStream.range(0, 2000)
                    .forEach(i -> assertEquals(
                            (i + 1) + " w" + i, results.get(i).join().text()));
            assertEquals(
                    "2002 b",
                    replica.submitAsync("a")
                            .thenApply(first -> replica.submitAsync("b").join())
                            .join()
                            .text());
        }
    }

    @Test
    void shouldInheritNoRetention() {
        client.logs(name).retain(Log.Retention.NONE.records(1), true);
        try (LogReplica<Seats> seats = LogReplica.open(client, name, Seats::new)) {
            List.of("12A ana", "12B bo").forEach(seats::submit);
        }
        assertEquals(1, log.info().first());

        client.logs(name).retain(Log.Retention.NONE.records(100));
        log.inheritRetention();
        LogReplica.open(client, name, Seats::new).close();
        assertEquals(Log.Retention.NONE, log.info().retention());
        client.logs(name).inheritRetention();
    }
}

package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.FullCheck;
import io.cairn.client.admin.FullCheck.MemberResult;
import io.cairn.client.admin.FullCheck.Result;
import io.cairn.common.DurableFiles;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.Directories;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Runs three real peers in this JVM and restarts them manually. CorruptionAdviceIT covers automatic repair. */
@Timeout(300)
@Tag("slow")
@Tag("storage")
class FullCheckIT {
    private static final String UNSCHEDULED = "--corrupt-check-time=0";

    private final List<ServerAddress> addresses =
            Stream.generate(ServerAddress::onLoopback).limit(3).toList();
    private final Peer[] peers = new Peer[3];
    private final Queue<String> stops = new ConcurrentLinkedQueue<>();
    private final CairnClient client = CairnClient.builder(
                    List.of(addresses.get(0).clientUrl()))
            .requestTimeout(Duration.ofSeconds(30))
            .build();

    @TempDir
    private Path directory;

    private int size = 3;

    /** The metrics of the peer that started last. */
    private MetricRegistry metrics = new MetricRegistry();

    @AfterEach
    void stop() {
        client.close();
        Stream.of(peers).filter(Objects::nonNull).forEach(Peer::halt);
    }

    @Test
    void shouldCheckOnScheduleWhileClientsWriteAndCompact() throws Exception {
        startAll("--corrupt-check-time=100ms", "--initial-corrupt-check");
        long first = client.maintenance().describeCheck().index();
        assertTrue(first > 0, "the initial check");
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            while (writing.get()) {
                client.log("busy").append("more");
                client.kv().compact(client.kv().put("key", "value").header().revision());
            }
        });
        long seen = first;
        for (int i = 0; i < 3; i++) {
            long after = seen;
            seen = Await.value(
                            "another complete check",
                            client.maintenance()::describeCheck,
                            check -> check.index() > after && check.complete())
                    .index();
        }
        writing.set(false);
        writer.join();
        assertEquals(List.of(), List.copyOf(stops));
        assertEquals(List.of(), client.maintenance().alarms().alarms());
        assertTrue(client.status()
                .peer(addresses.get(1).clientUrl())
                .checks()
                .orElseThrow()
                .age()
                .isPresent());
    }

    @Test
    void shouldFindEachKindOfCorruption() throws Exception {
        startAll();
        client.kv().put("key", "value");
        replacesADamagedSnapshot();
        waitsForAMemberThatIsDown();
        raisesTheAlarmWithoutAMajority();
        outvotesOnceTheAlarmIsCleared();
    }

    @Test
    void shouldNotLetACopyOfWrongDataOutvoteTheOnlyGoodMember() throws Exception {
        startAll();
        client.kv().put("key", "value");
        restartWith(1, 'x');
        lead(0);
        client.kv().put("other", "value");
        // The read waits until n1 has applied the put. Otherwise n1 would keep its snapshot from before the corruption.
        assertEquals("valux", valueAt(1));
        Stream.of(0, 1).forEach(i -> client.snapshots().create(addresses.get(i).clientUrl(), Await.LONG));
        wipe(2);
        assertEquals("valux", valueAt(2), "it has copied the follower");

        assertEquals(List.of(Result.DISPUTED, Result.DISPUTED, Result.DISPUTED), results(check()));
        Await.until(
                "the alarm is raised",
                () -> !client.maintenance().alarms().alarms().isEmpty());
        assertEquals(List.of(), List.copyOf(stops));

        // As docs/reference/alerts.md advises, the member with the correct data leads, and the others are reset.
        wipe(1);
        wipe(2);
        assertEquals(
                List.of("value", "value", "value"),
                Stream.of(0, 1, 2).map(this::valueAt).toList());
        assertTrue(check().complete());
        assertEquals(List.of(), client.maintenance().alarms().alarms());
        Await.until("the copies count as witnesses", () -> Files.notExists(data(2).resolve("provenance")));
    }

    /** The two voters cannot outvote the learner, because one is a copy of the other. */
    @Test
    void shouldNotLetALearnerWithOtherDataStopWrites() throws Exception {
        size = 1;
        start(0, UNSCHEDULED);
        awaitReady(0);
        client.kv().put("key", "value");
        client.snapshots().create(addresses.get(0).clientUrl(), Await.LONG);
        add(1, false);
        add(2, true);
        peers[2].close();
        forge(2, 'x');

        // With this flag, the peer serves requests only after it has checked its own data.
        start(2, UNSCHEDULED, "--initial-corrupt-check");
        awaitReady(2);

        assertEquals(List.of(), client.maintenance().alarms().alarms());
        assertEquals(Result.DISPUTED, member(check(), 2).result());
        assertEquals(List.of(), List.copyOf(stops));
    }

    private void add(int i, boolean learner) throws Exception {
        client.members().add("n" + i, List.of(addresses.get(i).peerUrl()), learner);
        size = i + 1;
        start(i, UNSCHEDULED, "--initial-cluster-state=existing");
        awaitReady(i);
    }

    private void lead(int i) {
        Await.until("n" + i + " leads", () -> {
            for (int other = 0; other < size; other++) {
                if (other != i && peers[other].leadingTerm() != 0) {
                    try (EtcdClient leader = new EtcdClient(addresses.get(other))) {
                        leader.maintenance()
                                .moveLeader(MoveLeaderRequest.newBuilder()
                                        .setTargetID(peers[i].info().memberId())
                                        .build());
                    }
                }
            }
            return peers[i].leadingTerm() != 0;
        });
    }

    private void wipe(int i) throws Exception {
        peers[i].close();
        DurableFiles.delete(data(i));
        start(i);
        awaitReady(i);
        Await.until(
                "it has published its name",
                () -> client.members().list().members().stream()
                        .noneMatch(member -> member.name().isEmpty()));
    }

    private String valueAt(int i) {
        try (EtcdClient one = new EtcdClient(addresses.get(i))) {
            one.awaitConnected();
            return one.get("key").getValue().toStringUtf8();
        }
    }

    @Test
    void shouldReportButKeepServingIfTheOnlyMemberHasABadBlock() throws Exception {
        size = 1;
        start(0);
        awaitReady(0);
        client.kv().put("unread", "x".repeat(1 << 20));
        client.snapshots().create(addresses.get(0).clientUrl(), Await.LONG);
        Path table = Directories.files(data(0).resolve("store")).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.write(new byte[] {-1, -1});
        }

        String endpoint = addresses.get(0).clientUrl();

        for (Executable request : List.<Executable>of(
                () -> client.backups().save(endpoint, directory.resolve("backups"), Await.LONG, (done, all) -> {}),
                () -> client.kv().get("unread"))) {
            assertThrows(CairnException.class, request);
        }
        assertTrue(damage().contains(table.getFileName().toString()), damage());
        assertEquals(Result.DAMAGED, member(check(), 0).result());
        client.maintenance().beginCheck();
        assertFalse(damage().isEmpty(), "while the next check runs");
        // The next check runs on the thread that would have stopped the peer.
        assertEquals(Result.DAMAGED, member(check(), 0).result());
        client.kv().put("other", "value");
        assertEquals(List.of(), List.copyOf(stops));
        assertEquals(1L, metrics.getGauges().get("cairn_store_damaged").getValue());
    }

    private String damage() {
        return client.status()
                .peer(addresses.get(0).clientUrl())
                .checks()
                .orElseThrow()
                .damage();
    }

    private void replacesADamagedSnapshot() throws IOException {
        client.snapshots().create(addresses.get(0).clientUrl(), Await.LONG);
        Path file = DurableFiles.list(data(0).resolve("snapshots")).get(0).resolve("files/CURRENT");
        Files.writeString(file, Files.readString(file).replace('M', 'N'));

        FullCheck check = check();
        assertTrue(check.complete(), check.toString());
        assertTrue(member(check, 0).note().startsWith("replaced the corrupt snapshot"), check.toString());
        assertEquals("", member(check(), 0).note());
        assertEquals(1, client.snapshots().list(addresses.get(0).clientUrl()).size());
        assertEquals(List.of(), List.copyOf(stops));
    }

    private void waitsForAMemberThatIsDown() throws Exception {
        peers[2].close();
        long index = client.maintenance().beginCheck();
        FullCheck missing = Await.value(
                "two have reported",
                client.maintenance()::describeCheck,
                check -> check.index() == index && member(check, 0).result() == Result.CONFIRMED);
        assertEquals(Result.ABSENT, member(missing, 2).result());
        assertFalse(missing.complete());
        start(2);
        Await.until(
                "it has caught up and reported",
                () -> client.maintenance().describeCheck().complete());
    }

    private void raisesTheAlarmWithoutAMajority() throws Exception {
        restartWith(2, 'x');
        restartWith(1, 'y');

        assertEquals(List.of(Result.DISPUTED, Result.DISPUTED, Result.DISPUTED), results(check()));
        Await.until(
                "the alarm is raised",
                () -> !client.maintenance().alarms().alarms().isEmpty());
        assertEquals(0, client.maintenance().alarms().alarms().get(0).memberId());
        assertEquals(List.of(), List.copyOf(stops));
    }

    private void outvotesOnceTheAlarmIsCleared() throws Exception {
        restartWith(1, 'e');
        // With --initial-corrupt-check, the peer serves requests only after it has checked its own data.
        peers[2].close();
        start(2, "--initial-corrupt-check");
        awaitReady(2);
        FullCheck held = Await.value("the initial check ends", client.maintenance()::describeCheck, FullCheck::ended);
        assertEquals(List.of(Result.CONFIRMED, Result.CONFIRMED, Result.OUTVOTED), results(held));
        assertEquals(List.of(), List.copyOf(stops));

        client.maintenance().disarm();
        check();
        Await.until("n2 stops", () -> !stops.isEmpty());
        assertTrue(stops.peek().matches("n2: .*the hash of all its data differs.*"), stops.peek());
        assertEquals(1, stops.size());
    }

    private FullCheck check() {
        long index = client.maintenance().beginCheck();
        return Await.value(
                "the check ends",
                client.maintenance()::describeCheck,
                check -> check.index() >= index && check.ended());
    }

    private static MemberResult member(FullCheck check, int i) {
        return check.members().stream()
                .filter(member -> member.name().equals("n" + i))
                .findAny()
                .orElseThrow();
    }

    private static List<Result> results(FullCheck check) {
        return Stream.of(0, 1, 2).map(i -> member(check, i).result()).toList();
    }

    private void restartWith(int i, char last) throws Exception {
        awaitReady(2);
        peers[i].close();
        forge(i, last);
        start(i);
        awaitReady(i);
    }

    /**
     * Changes the last letter of the key's value. Neither RocksDB's checksums nor the store's running checksum reveal
     * the change.
     */
    private void forge(int i, char last) throws IOException, RocksDBException {
        ForgedRow.write(data(i), "latest", "key", before -> last);
    }

    private Path data(int i) {
        return directory.resolve("n" + i);
    }

    private void startAll(String... flags) throws Exception {
        for (int i = 0; i < peers.length; i++) {
            start(i, flags);
        }
        for (int i = 0; i < peers.length; i++) {
            awaitReady(i);
        }
        Await.until(
                "all have published their names",
                () -> client.members().list().members().stream()
                        .noneMatch(member -> member.name().isEmpty()));
    }

    private void awaitReady(int i) {
        Await.until("n" + i + " is ready", () -> peers[i].info().status().getReady());
    }

    private void start(int i, String... more) throws Exception {
        List<String> flags = new ArrayList<>(addresses.get(i).flags());
        flags.addAll(
                List.of("--name=n" + i, "--data-dir=" + data(i), "--disk-refuse-bytes=0", "--disk-reserve-bytes=0"));

        flags.add(IntStream.range(0, size)
                .mapToObj(member -> "n" + member + "=" + addresses.get(member).peerUrl())
                .collect(Collectors.joining(",", "--initial-cluster=", "")));
        flags.addAll(List.of(more));
        metrics = new MetricRegistry();
        peers[i] = Peer.start(
                PeerConfigReader.read(flags.toArray(String[]::new), Map.of(), warning -> {}),
                null,
                metrics,
                (what, cause) -> stops.add("n" + i + ": " + what));
    }
}

package io.cairn.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import io.cairn.common.Bytes;
import io.cairn.log.FailStop;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.statemachine.StateMachine;
import io.cairn.testkit.Await;
import io.cairn.testkit.ServerAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real peers, of which n2 stores another value than the others for every submitted command. */
@Timeout(300)
class CorruptionCheckTest {
    private static final int DIVERGING = 2;

    private final List<ServerAddress> addresses =
            Stream.generate(ServerAddress::onLoopback).limit(3).toList();
    private final Peer[] peers = new Peer[3];
    private final Queue<String> stops = new ConcurrentLinkedQueue<>();
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        Stream.of(peers).forEach(Peer::halt);
    }

    @Test
    void shouldRaiseTheAlarmForADivergedPeerAndStopItAfterARestart() throws Exception {
        startAll("--corrupt-check-time=100ms");
        post("kv/put", "{\"key\":\"aw==\"}");
        restart(0);
        awaitReady(0);
        assertFalse(alarms().contains("CORRUPT"), alarms());

        diverge();
        awaitAlarm();

        restart(0);
        awaitReady(0);
        assertEquals(List.of(), List.copyOf(stops), "a majority confirms n0");
        restart(DIVERGING);
        Await.until("n2 stops", () -> !stops.isEmpty());
        assertTrue(stops.peek().startsWith("n2: the initial corruption check failed"), stops.peek());
        assertFalse(peers[DIVERGING].info().status().getReady());
    }

    @Test
    void shouldCheckAfterACompaction() throws Exception {
        startAll("--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=100ms");
        diverge();
        post("kv/put", "{\"key\":\"aw==\"}");
        post("kv/compaction", "{\"revision\":2}");

        awaitAlarm();
    }

    private void diverge() {
        peers[0].submit(Bytes.utf8("any")).join();
    }

    private void awaitAlarm() {
        Await.until("the alarm is raised", () -> alarms().contains("CORRUPT"));
        String member = Long.toUnsignedString(peers[DIVERGING].info().memberId());
        assertTrue(alarms().endsWith("[{\"memberID\":\"" + member + "\",\"alarm\":\"CORRUPT\"}]}"), alarms());
    }

    private String alarms() {
        return post("maintenance/alarm", "{}");
    }

    private String post(String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(addresses.get(0).clientUrl() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                .join()
                .body();
    }

    private void startAll(String... flags) throws Exception {
        for (int i = 0; i < peers.length; i++) {
            start(i, flags);
        }
        for (int i = 0; i < peers.length; i++) {
            awaitReady(i);
        }
    }

    private void awaitReady(int i) {
        Await.until("n" + i + " is ready", () -> peers[i].info().status().getReady());
    }

    private void restart(int i) throws Exception {
        peers[i].close();
        Files.deleteIfExists(directory.resolve("n" + i).resolve("diverged"));
        start(i, "--corrupt-check-time=100ms", "--initial-corrupt-check");
    }

    private void start(int i, String... more) throws Exception {
        List<String> flags = new ArrayList<>(addresses.get(i).flags());
        flags.addAll(List.of(more));
        flags.addAll(List.of(
                "--name=n" + i,
                "--data-dir=" + directory.resolve("n" + i),
                "--disk-refuse-bytes=0",
                "--disk-reserve-bytes=0"));
        flags.add("--initial-cluster=n0=%s,n1=%s,n2=%s"
                .formatted(addresses.stream().map(ServerAddress::peerUrl).toArray()));
        StateMachine machine = (command, keys) -> {
            keys.put(command, Bytes.utf8(i == DIVERGING ? "odd" : "even"));
            return command;
        };
        // DeterminismCheck notices this kind of difference too, but not a damaged store; it is ignored here.
        FailStop failStop = (what, cause) -> {
            if (!(cause instanceof FailStop.DivergedException)) {
                stops.add("n" + i + ": " + what);
            }
        };
        peers[i] = Peer.start(
                PeerConfigReader.read(flags.toArray(String[]::new), Map.of(), warning -> {}),
                machine,
                new MetricRegistry(),
                failStop);
    }
}

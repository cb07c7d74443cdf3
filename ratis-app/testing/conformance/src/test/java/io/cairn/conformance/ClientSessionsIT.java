package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.LeaderElections;
import io.cairn.client.concurrency.Leadership;
import io.cairn.client.concurrency.Locks;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.lock.LockResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the locks and elections of Cairn's client against both Cairn and etcd. The client must share its queues with
 * jetcd, which uses the server's Lock and Election services.
 */
@Tag("slow")
class ClientSessionsIT {
    private static final long LEASE_SECONDS = 600;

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

    private static CairnClient client(String server) {
        return CairnClient.connect(servers.endpoint(server).address());
    }

    private static Client jetcd(String server) {
        return Client.builder()
                .endpoints("http://" + servers.endpoint(server).address())
                .build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static void awaitQueue(CairnClient client, String name, int length) {
        Await.until(
                length + " want " + name, () -> client.kv().getAll(name + "/").size() == length);
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldShareALocksQueueWithJetcd(String server) throws Exception {
        try (CairnClient client = client(server);
                Client jetcd = jetcd(server)) {
            long lease = jetcd.getLeaseClient().grant(LEASE_SECONDS).get().getID();
            HeldLock first = Locks.of(client).acquire("door");
            CompletableFuture<LockResponse> theirs = jetcd.getLockClient().lock(bytes("door"), lease);
            awaitQueue(client, "door", 2);
            FutureTask<HeldLock> last = new FutureTask<>(() -> Locks.of(client).acquire("door"));
            new Thread(last).start();
            awaitQueue(client, "door", 3);
            assertFalse(theirs.isDone());
            first.close();
            ByteSequence key = Await.result(theirs).getKey();
            assertFalse(last.isDone());
            jetcd.getLockClient().unlock(key).get();
            try (HeldLock second = Await.result(last)) {
                assertTrue(second.fencingToken() > first.fencingToken());
            }
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldShareAnElectionWithJetcd(String server) throws Exception {
        try (CairnClient client = client(server);
                Client jetcd = jetcd(server)) {
            long lease = jetcd.getLeaseClient().grant(LEASE_SECONDS).get().getID();
            Leadership ours = LeaderElections.of(client).campaign("team", "ours");
            ours.proclaim("still ours");
            ByteSequence seen = Await.result(jetcd.getElectionClient().leader(bytes("team")))
                    .getKv()
                    .getValue();
            assertEquals(bytes("still ours"), seen);
            CompletableFuture<CampaignResponse> theirs =
                    jetcd.getElectionClient().campaign(bytes("team"), lease, bytes("theirs"));
            awaitQueue(client, "team", 2);
            assertFalse(theirs.isDone());
            ours.close();
            Await.result(theirs);
            assertEquals(
                    "theirs",
                    LeaderElections.of(client)
                            .leader("team")
                            .first()
                            .orElseThrow()
                            .value()
                            .text());
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldDetectThatItLostTheLockWhileItsProcessWasPaused(String server) throws Exception {
        Path output = directory.resolve("holder-of-" + server);
        ProcessBuilder program = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                PausedHolder.class.getName(),
                servers.endpoint(server).address(),
                "room");
        try (CairnClient client = client(server);
                ChildProcess holder = new ChildProcess("the holder")) {
            holder.start(program, output);
            Await.until(
                    "the other process has the lock",
                    () -> Files.readString(output).endsWith(PausedHolder.HOLDS));
            holder.pause();
            try (HeldLock lock = Locks.of(client).acquire("room")) {
                client.kv().put(PausedHolder.TAKEN, "yes");
                holder.resume();
                holder.exitCode(Await.LONG);
                String received = Files.readString(output);
                assertTrue(received.contains(PausedHolder.AFTERWARDS), received);
                assertTrue(lock.isHeld(), "the other one's end does not touch it");
            }
        }
    }
}

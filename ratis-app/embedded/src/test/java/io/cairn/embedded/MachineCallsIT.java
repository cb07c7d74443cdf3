package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Machine;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Clients send a state machine good and bad commands and queries. */
class MachineCallsIT {
    private static final String REASON = "kein Geld: 5 \u20ac\n100% sure";
    private static final int KEYS = 100;

    /** With a scan in every stack frame, the query would time out on a busy host before the stack overflows. */
    private static final int FRAMES_PER_SCAN = 32;

    private final Semaphore stuck = new Semaphore(0);

    private final class Awkward implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            for (int i = 0; i < KEYS; i++) {
                transaction.put(Bytes.utf8(command.text() + i), command);
            }
            if (command.text().equals("reject")) {
                throw new Rejection(REASON);
            }
            return Bytes.utf8(transaction.user());
        }

        @Override
        public Bytes query(Bytes query, Keys keys) {
            AtomicInteger count = new AtomicInteger();
            keys.scan(KeyRange.all(), (key, value) -> {
                if (query.text().startsWith("stuck")) {
                    stuck.acquireUninterruptibly();
                }
                return count.incrementAndGet() > 0 && !query.text().equals("recurse");
            });
            return switch (query.text()) {
                case "recurse" -> descend(FRAMES_PER_SCAN, query, keys);
                case "large" -> Bytes.unsafeWrap(new byte[2 << 20]);
                default -> Bytes.utf8(count.toString());
            };
        }

        private Bytes descend(int frames, Bytes query, Keys keys) {
            return frames == 0 ? query(query, keys) : descend(frames - 1, query, keys);
        }
    }

    private static void assertFails(Kind kind, String message, Executable call) {
        CairnException failure = assertThrows(CairnException.class, call);
        assertEquals(kind, failure.kind(), failure.toString());
        assertEquals(CairnException.Applied.NO, failure.applied());
        assertTrue(
                String.valueOf(failure.getMessage())
                        .replaceFirst(", at io.cairn.*", "")
                        .endsWith(message),
                failure.toString());
    }

    @Test
    @Tag("slow")
    void shouldNotTakeAnEndlessQueryFromPeerToPeer() throws Exception {
        try (CairnCluster cluster = CairnCluster.builder()
                        .peers(3)
                        .stateMachine(new Awkward())
                        .start();
                CairnClient client = CairnClient.builder(cluster.endpoints())
                        .requestTimeout(Duration.ofSeconds(5))
                        .build()) {
            client.machine().submit("a");

            assertFails(
                    Kind.MACHINE_FAILED,
                    "timed out after 2 s",
                    () -> client.machine().query("stuck"));
            assertEquals(1, stuck.getQueueLength());
        } finally {
            stuck.release(3 * KEYS);
        }
    }

    @Test
    void shouldSurviveBadCallsAndRejectThoseWithoutPermission() throws Exception {
        try (CairnCluster cluster = CairnCluster.builder()
                        .peers(1)
                        .stateMachine(new Awkward())
                        .start();
                // Each command writes many keys, which takes seconds in a cold JVM on a busy host.
                CairnClient client = CairnClient.builder(cluster.endpoints())
                        .requestTimeout(Await.LONG)
                        .build()) {
            Machine machine = client.machine();
            machine.submit("a");

            assertFails(Kind.REJECTED, REASON, () -> machine.submit("reject"));
            assertFails(
                    Kind.REJECTED,
                    REASON,
                    () -> client.kv().commit(Txn.when().then(Op.put("k", "v"), Op.submit("reject"))));
            assertTrue(client.kv().getAll("").isEmpty());
            assertFails(Kind.MACHINE_FAILED, "StackOverflowError", () -> machine.query("recurse"));
            assertFails(Kind.MACHINE_FAILED, "--max-request-bytes is 1572864", () -> machine.query("large"));

            // This is the number of queries that a peer runs concurrently.
            List<CompletableFuture<Bytes>> endless = IntStream.range(0, 4)
                    .mapToObj(i -> machine.async().query("stuck" + i))
                    .toList();
            for (CompletableFuture<Bytes> query : endless) {
                assertTrue(query.handle((result, failure) -> String.valueOf(failure))
                        .get()
                        .contains("timed out after 2 s"));
            }
            assertFails(Kind.MACHINE_FAILED, "timed out before, and is still running", () -> machine.query("stuck0"));

            client.auth().addUser("root", "secret");
            client.auth().addRole("root");
            client.auth().grantRole("root", "root");
            client.auth().addUser("eve", "secret");
            client.auth().enable();
            try (CairnClient root = CairnClient.builder(client.endpoints())
                            .user("root", "secret")
                            .build();
                    CairnClient eve = CairnClient.builder(client.endpoints())
                            .user("eve", "secret")
                            .build()) {
                assertEquals("root", root.machine().submit("a").text());
                for (Machine level : List.of(
                        root.machine(),
                        root.machine().serializable(),
                        root.machine().serializable(Duration.ofSeconds(5)))) {
                    assertEquals(String.valueOf(KEYS), level.query("count").text());
                }
                Txn nested = Txn.when().then(Op.txn(Txn.when().then(Op.submit("b"))));
                for (CairnClient stranger : List.of(client, eve)) {
                    Kind kind = stranger == eve ? Kind.PERMISSION_DENIED : Kind.INVALID_REQUEST;
                    assertFails(kind, "", () -> stranger.machine().submit("b"));
                    assertFails(kind, "", () -> stranger.machine().query("count"));
                    assertFails(kind, "", () -> stranger.kv().commit(nested));
                }
            }
        } finally {
            stuck.release(Integer.MAX_VALUE);
        }
    }
}

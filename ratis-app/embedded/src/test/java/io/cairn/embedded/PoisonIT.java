package io.cairn.embedded;

import static io.cairn.embedded.SubmitAndQueryIT.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.Bytes;
import io.cairn.embedded.examples.Counter;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No application command may stop a peer or prevent the application from freeing space. */
@Tag("slow")
class PoisonIT {
    private static final Bytes ONE = Bytes.utf8("1");

    @TempDir
    Path directory;

    private final LoopbackPorts ports = new LoopbackPorts();
    private final List<CairnPeer> peers = new ArrayList<>();

    @AfterEach
    void close() {
        peers.forEach(CairnPeer::halt);
        ports.close();
    }

    private List<CairnPeer.Builder> members(String... names) {
        Map<String, Map<String, String>> addresses = ports.addresses(List.of(names));
        String cluster = addresses.keySet().stream()
                .map(name -> name + "=" + addresses.get(name).get(LoopbackPorts.PEER))
                .collect(Collectors.joining(","));
        List<CairnPeer.Builder> builders = new ArrayList<>();
        for (String name : names) {
            CairnPeer.Builder builder = CairnPeer.builder(name, directory.resolve(name))
                    .setting("initial-cluster", cluster)
                    .setting("election-timeout", "500ms");
            addresses.get(name).forEach(builder::setting);
            builders.add(builder);
        }
        return builders;
    }

    private CairnPeer start(CairnPeer.Builder builder) {
        CairnPeer peer = builder.start();
        peers.add(peer);
        return peer;
    }

    private static Bytes result(CompletableFuture<Bytes> submitted) throws Exception {
        return submitted.get(Await.LONG.toSeconds(), TimeUnit.SECONDS);
    }

    private static CairnException assertRefused(Kind kind, String reason, CompletableFuture<Bytes> submitted) {
        CairnException refused = assertFails(kind, submitted);
        assertTrue(refused.getMessage().contains(reason), refused.getMessage());
        return refused;
    }

    @Test
    void shouldRejectCommandsUntilEveryMemberHasAStateMachine() throws Exception {
        List<CairnPeer.Builder> members = members("n1", "n2");
        CairnPeer with = start(members.get(0).stateMachine(new Counter()));
        CairnPeer without = start(members.get(1));
        with.awaitReady(Await.LONG);

        assertRefused(Kind.FAILED_PRECONDITION, "was started without a state machine", with.submit(ONE));
        assertRefused(Kind.FAILED_PRECONDITION, "n2 was started without a state machine", without.submit(ONE));

        without.halt();
        start(members.get(1).stateMachine(new Counter())).awaitReady(Await.LONG);
        Await.until(
                "a command is applied",
                () -> with.submit(ONE).handle((sum, failure) -> failure == null).get());
    }

    @Test
    void shouldKeepTheOrderOfCommandsThatAreSubmittedBeforeThePeerIsReady() throws Exception {
        CairnPeer peer = start(members("n1").get(0).stateMachine(new Counter()));

        List<CompletableFuture<Bytes>> sums =
                IntStream.range(0, 20).mapToObj(i -> peer.submit(ONE)).toList();

        for (int i = 0; i < sums.size(); i++) {
            assertEquals(String.valueOf(i + 1), result(sums.get(i)).text());
        }
        assertInstanceOf(
                NumberFormatException.class,
                assertRefused(Kind.MACHINE_FAILED, "For input string", peer.submit(Bytes.utf8("one")))
                        .getCause());
    }

    @Test
    void shouldObeyMaxRequestBytesAndLetCommandsFreeSpace() throws Exception {
        StateMachine machine = (command, keys) -> {
            if (command.equals(ONE)) {
                keys.shared().delete(ONE);
            } else {
                keys.shared().put(ONE, command);
            }
            return ONE;
        };
        CairnPeer peer = start(members("n1").get(0).stateMachine(machine).setting("max-request-bytes", "2048"));
        peer.awaitReady(Await.LONG);
        assertFails(Kind.TOO_LARGE, peer.submit(Bytes.unsafeWrap(new byte[2049])));
        result(peer.submit(Bytes.unsafeWrap(new byte[2048])));

        try (CairnClient client = CairnClient.connect(peer.endpoints().get(0))) {
            peer.faults().fillDisk(true);
            Await.until("NOSPACE", () -> !client.maintenance().alarms().alarms().isEmpty());

            assertFails(Kind.NO_SPACE, peer.submit(Bytes.utf8("put")));
            result(peer.submit(ONE));
            assertTrue(client.kv().get("1").isEmpty());
        }
    }

    @Test
    void shouldSuspendAStateMachineThatRunsOutOfHeapAndServeKeys() throws Exception {
        CairnPeer peer = start(members("n1").get(0).stateMachine((command, keys) -> {
            throw new OutOfMemoryError("only pretended");
        }));
        peer.awaitReady(Await.LONG);

        assertRefused(Kind.FAILED_PRECONDITION, "SUSPENDED", peer.submit(ONE));

        try (CairnClient client = CairnClient.connect(peer.endpoints().get(0))) {
            client.kv().put("still", "served");
            assertTrue(assertThrows(
                            CairnException.class, () -> client.machineAdmin().activate("ab"))
                    .getMessage()
                    .contains("is embedded"));
            assertTrue(client.machineAdmin()
                    .status()
                    .suspension()
                    .orElseThrow()
                    .reason()
                    .contains("OutOfMemoryError: only pretended"));
        }
    }

    @Test
    void shouldRejectToServeAfterAReplayWithAnotherEffect() throws Exception {
        CairnPeer.Builder member = members("n1").get(0);
        CairnPeer before = start(member.stateMachine(new Counter()));
        before.awaitReady(Await.LONG);
        result(before.submit(ONE));
        before.halt();
        CompletableFuture<String> reason = new CompletableFuture<>();

        CairnPeer stricter = start(member.onStop(reason::complete).stateMachine(new StateMachine() {
            @Override
            public Bytes apply(Bytes command, Transaction transaction) {
                throw new Rejection("too small");
            }

            @Override
            public String name() {
                return new Counter().name();
            }
        }));

        assertTrue(Await.result(reason).contains("has a different effect than it had before"));
        assertFalse(stricter.isReady());
        CairnPeer after = start(member.stateMachine(new Counter()));
        after.awaitReady(Await.LONG);
        assertEquals("2", result(after.submit(ONE)).text());
    }
}

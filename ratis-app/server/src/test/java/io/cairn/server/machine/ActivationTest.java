package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Versions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class ActivationTest {
    private static final List<Participant> MEMBERS = List.of(
            new Participant(1, "a", true),
            new Participant(2, "b", true),
            new Participant(3, "c", true),
            new Participant(4, "silent learner", false));

    @TempDir
    Path directory;

    private final Map<Long, FeaturesResponse> received = new HashMap<>();
    private OneMember member;
    private ConfiguredMachine own;
    private FeaturesResponse same;
    private Activation activation;

    @BeforeEach
    void open() throws Exception {
        member = new OneMember(directory);
        own = new ConfiguredMachine(
                null,
                Files.writeString(
                        directory.resolve("A.java"),
                        "import io.cairn.common.*; import io.cairn.statemachine.*; public class A implements"
                                + " StateMachine { public Bytes apply(Bytes c, Transaction t) { return c; } }"));
        own.load();
        same = MemberFeatures.ofThisBuild(own.offer());
        received.putAll(Map.of(1L, same, 2L, same));
        activation = new Activation(
                "n1",
                own,
                member.store,
                () -> CompletableFuture.completedFuture(new Responses(MEMBERS, Map.copyOf(received))),
                member);
    }

    @AfterEach
    void close() {
        member.close();
    }

    private void assertInTheWay(String reason) {
        activation.attempt().join();
        String message = String.valueOf(
                Objects.requireNonNull(activation.obstacle()).failure().getMessage());
        assertTrue(message.contains(reason), message);
        assertNull(member.store.status().versions().machine());
    }

    @Test
    void shouldNameTheMemberInTheWayUntilAllHaveTheSameStateMachine() {
        assertInTheWay("the member at c does not respond");
        received.put(3L, MemberFeatures.ofThisBuild(null));
        assertInTheWay("the member at c was started without a state machine");
        received.put(3L, same.toBuilder().setMachineName("Other").build());
        assertInTheWay("the member at c has Other version 1");
        received.put(3L, same.toBuilder().setMachineChecksum("bb").build());
        assertInTheWay("(SHA-256 bb), and this peer has");

        received.put(3L, same);
        activation.attempt().join();

        assertEquals(own.file().code(), member.store.status().machine().active());
        assertNull(activation.obstacle());
    }

    @Test
    void shouldStillOfferTheStateMachineToALaggingMemberOnceTheFileIsUnloaded() {
        own.unload(own.file().code());

        assertNull(own.file());
        assertEquals(same, MemberFeatures.ofThisBuild(own.offer()));
    }

    @Test
    void shouldKeepNoCodeIfAMemberIsEmbedded() {
        received.put(3L, same.toBuilder().clearMachineChecksum().build());

        activation.attempt().join();

        assertEquals(
                new Versions.Machine("A", 1), member.store.status().versions().machine());
        assertNull(member.store.status().machine().active());
    }
}

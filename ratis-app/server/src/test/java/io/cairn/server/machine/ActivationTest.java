package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Versions;
import io.cairn.store.model.Configuration.Participant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ActivationTest {
    private static final LocalMachine OWN = new LocalMachine((command, transaction) -> command, "aa");
    private static final FeaturesResponse SAME = FeaturesResponse.newBuilder()
            .setMachineName(OWN.id().name())
            .setMachineVersion(1)
            .setMachineChecksum("aa")
            .build();
    private static final List<Participant> MEMBERS =
            List.of(new Participant(1, "a", true), new Participant(2, "b", true), new Participant(3, "c", true));

    private final Map<Long, FeaturesResponse> received = new HashMap<>(Map.of(1L, SAME, 2L, SAME));
    private Versions versions = Versions.INITIAL;
    private final Activation activation = new Activation(
            OWN,
            () -> versions,
            () -> CompletableFuture.completedFuture(new Responses(MEMBERS, Map.copyOf(received))),
            (command, requester) -> {
                versions = versions.raisedTo(ClusterVersion.OLDEST, ((Command.Upgrade) command).machine());
                return CompletableFuture.completedFuture(new Outcome.Published(1));
            });

    private void assertInTheWay(String reason) {
        activation.attempt().join();
        String message = String.valueOf(
                Objects.requireNonNull(activation.obstacle()).failure().getMessage());
        assertTrue(message.contains(reason), message);
        assertNull(versions.machine());
    }

    @Test
    void shouldNameTheMemberInTheWayUntilAllHaveTheSameMachine() {
        assertInTheWay("the member at c does not respond");
        received.put(3L, MemberFeatures.ofThisBuild(null));
        assertInTheWay("the member at c was started without a state machine");
        received.put(3L, SAME.toBuilder().setMachineName("Other").build());
        assertInTheWay("the member at c has Other version 1");
        received.put(3L, SAME.toBuilder().setMachineChecksum("bb").build());
        assertInTheWay("(SHA-256 bb), and this peer has");

        received.put(3L, SAME);
        activation.attempt().join();

        assertEquals(OWN.id(), versions.machine());
        assertNull(activation.obstacle());
    }
}

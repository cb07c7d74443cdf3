package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.protocol.MachineReport;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** This peer is voter 1. Voter 2 responds immediately, and member 3 does not. */
class MachineReportsTest {
    private static final long INDEX = 7;
    private static final MachineReport STALLED =
            MachineReport.newBuilder().setStalled(INDEX).build();

    private final CompletableFuture<byte[]> third = new CompletableFuture<>();

    private static Configuration members(boolean thirdVotes) {
        return new Configuration(
                List.of(
                        new Participant(1, "1", true),
                        new Participant(2, "2", true),
                        new Participant(3, "3", thirdVotes)),
                List.of());
    }

    private CompletableFuture<MachineReports> query(Configuration newest, Predicate<MachineReport> suffices) {
        PeerService second = new PeerService(2, () -> 9);
        second.serve(
                CallCase.MACHINE_REPORT,
                request -> CompletableFuture.completedFuture(
                        PeerResponse.newBuilder().setMachineReport(STALLED)));
        PeerCalls calls = new PeerCalls(
                (address, request, timeout, quick) -> address.equals("2") ? second.handle(request) : third,
                1,
                () -> 9,
                Long::toString);
        PeerNetwork network = new PeerNetwork(1, () -> newest, calls, new PeerService(1, () -> 9));
        return MachineReports.query(network, members(false), STALLED, suffices);
    }

    @Test
    void shouldWaitForAMemberThatIsDownOnlyOnceItsPromotionHasBegun() {
        third.completeExceptionally(new IOException("down"));

        assertEquals(
                StallVerdict.SKIP,
                StallVerdict.of(INDEX, query(members(false), report -> false).join()));
        assertEquals(
                StallVerdict.WAIT,
                StallVerdict.of(INDEX, query(members(true), report -> false).join()));
    }

    @Test
    void shouldNotWaitForALearnerThatHasNotReachedTheEntry() {
        third.complete(PeerResponse.newBuilder()
                .setResponder(3)
                .setMachineReport(MachineReport.getDefaultInstance())
                .build()
                .toByteArray());

        assertEquals(
                StallVerdict.SKIP,
                StallVerdict.of(INDEX, query(members(false), report -> false).join()));
    }

    @Test
    void shouldNotWaitForTheRestOnceAReportSuffices() {
        assertFalse(query(members(true), report -> false).isDone());

        CompletableFuture<MachineReports> early = query(members(true), STALLED::equals);

        assertTrue(early.isDone());
        assertEquals(Set.of(1L, 2L), early.join().received().keySet());
    }
}

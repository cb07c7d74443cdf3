package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.FailStop;
import io.cairn.protocol.MachineReport;
import io.cairn.store.machine.Resume;
import io.cairn.store.machine.Suspend;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.WriteSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** This peer is member 2 of three. The operator chooses member 1's copy of the data, which is identified as 10. */
class DivergenceResolverTest {
    private static final long INDEX = 5;
    private static final long SILENT_LEARNER = 4;
    private static final Suspension CHOSEN = new Suspension(INDEX, 0, true, WriteSet.NONE, OptionalLong.of(10));
    private static final Configuration THREE = new Configuration(
            List.of(new Participant(1, "a", true), new Participant(2, "b", true), new Participant(3, "c", true)),
            List.of());

    private final SimulatedTime time = new SimulatedTime();
    private final List<Object> steps = new CopyOnWriteArrayList<>();

    private DivergenceResolver divergenceResolver(boolean restartsItself) {
        return new DivergenceResolver(
                (sent, requester) -> {
                    steps.add(sent.command());
                    return CompletableFuture.completedFuture(new Outcome.Published(1));
                },
                (what, cause) -> steps.add(((FailStop.DivergedFromMajorityException) cause).majority()),
                restartsItself,
                time);
    }

    /** @param copies identifies each member's copy of the data, or is 0 if the member does not respond */
    private static MachineReports reports(long... copies) {
        Map<Long, MachineReport> received = new HashMap<>();
        for (int i = 0; i < copies.length; i++) {
            if (copies[i] != 0) {
                received.put(
                        i + 1L,
                        MachineReport.newBuilder()
                                .setSuspension(INDEX)
                                .setFingerprint(copies[i])
                                .setRevision(copies[i] / 100)
                                .build());
            }
        }
        return new MachineReports(
                2, THREE, new TreeSet<>(List.of(1L, 2L, 3L, SILENT_LEARNER)), Set.of(1L, 2L, 3L), received);
    }

    private List<Object> step(DivergenceResolver divergenceResolver, long... copies) {
        divergenceResolver.step(CHOSEN, WriteSet.NONE, reports(copies)).join();
        return steps;
    }

    @Test
    void shouldFetchTheChosenCopyFromThoseThatHaveIt() {
        assertEquals(List.of(Set.of(1L)), step(divergenceResolver(true), 10, 20, 30));
    }

    @Test
    void shouldWaitForAMemberBeforeIt() {
        assertEquals(List.of(), step(divergenceResolver(true), 20, 30, 10));
    }

    @Test
    void shouldKeepItsCopyWhileNobodyHasTheChosenOne() {
        assertEquals(List.of(), step(divergenceResolver(true), 0, 20, 30));
    }

    @Test
    void shouldWaitOnlySoLongForAMemberThatIsSilent() {
        DivergenceResolver divergenceResolver = divergenceResolver(true);
        assertEquals(List.of(), step(divergenceResolver, 10, 20, 0));
        time.advance(DivergenceResolver.GRACE_PERIOD);
        assertEquals(List.of(Set.of(1L)), step(divergenceResolver, 10, 20, 0));
    }

    @Test
    void shouldNotCostTheMajorityIfItCannotRestartAutomatically() {
        DivergenceResolver divergenceResolver = divergenceResolver(false);
        step(divergenceResolver, 10, 20, 0);
        time.advance(DivergenceResolver.GRACE_PERIOD);
        assertEquals(List.of(), step(divergenceResolver, 10, 20, 0));
    }

    @Test
    void shouldResumeOnlyOnceAMajorityHasTheCopyAndNobodyElseResponds() {
        assertEquals(List.of(), step(divergenceResolver(true), 0, 10, 0));
        assertEquals(List.of(), step(divergenceResolver(true), 10, 10, 30));
        assertEquals(List.of(new Resume(INDEX)), step(divergenceResolver(true), 10, 10, 0));
    }

    @Test
    void shouldFenceEverythingIfTheRevisionsDiffer() {
        assertEquals(List.of(new Suspend(INDEX, "", WriteSet.ALL)), step(divergenceResolver(true), 10, 120, 30));
    }
}

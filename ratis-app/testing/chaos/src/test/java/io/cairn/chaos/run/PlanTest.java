package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.fault.Faults;
import io.cairn.testkit.Network;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PlanTest {
    private static final int ANY_SIZE = 0;

    private static final Set<Network.Capability> ALL = EnumSet.allOf(Network.Capability.class);

    @Test
    void shouldCheckLeaseExpiryWithEveryFault() {
        Set<String> kinds = LongStream.range(0, 1_000)
                .filter(LeaseExpiryCheck::isDue)
                .mapToObj(PlanTest::firstKind)
                .collect(Collectors.toSet());

        assertEquals(Set.copyOf(Faults.names()), kinds);
    }

    @Test
    void shouldHaveEveryLastingFaultOnceInThirtyRuns() {
        List<String> lasting =
                Faults.names().stream().filter(Faults::isLasting).sorted().toList();
        for (long first = -30; first < 30; first++) {
            List<String> drawn = LongStream.range(first, first + 30)
                    .mapToObj(PlanTest::firstKind)
                    .filter(Faults::isLasting)
                    .sorted()
                    .toList();
            assertEquals(lasting, drawn, "from seed " + first);
        }
    }

    /**
     * With the low snapshot thresholds of other runs, the victim would need a snapshot before the leader noticed its
     * lag.
     */
    @Test
    void shouldRetainTheRaftLogForAVictimWithABadLink() {
        for (String kind : List.of("lasting-thin-link", "lasting-small-frames")) {
            List<String> flags = Plan.of(0, List.of(kind), ALL, ANY_SIZE, false).flags();
            assertTrue(flags.stream().noneMatch(flag -> flag.startsWith("--snapshot-")), kind + " " + flags);
        }
    }

    private static String firstKind(long seed) {
        return Plan.of(seed, Faults.names(), ALL, ANY_SIZE, false).kinds().get(0);
    }

    @Test
    void shouldPlanTheSameForTheSameSeed() {
        for (long seed = 0; seed < 200; seed++) {
            assertEquals(
                    Plan.of(seed, Faults.names(), ALL, ANY_SIZE, false),
                    Plan.of(seed, Faults.names(), ALL, ANY_SIZE, false),
                    "seed " + seed);
        }
    }

    @Test
    void shouldTakeEveryKindOfFaultInTurn() {
        List<String> names = List.of("wipe", "loss", "kill-all");
        for (long seed = 1_000; seed < 1_003; seed++) {
            String kind = Plan.of(seed, names, ALL, ANY_SIZE, false).kinds().get(0);
            assertEquals(names.get((int) (seed % names.size())), kind, "seed " + seed);
        }
    }

    @Test
    void shouldDrawOtherNumbersForOtherSeeds() {
        Set<String> plans = LongStream.range(0, 50)
                .mapToObj(seed -> Plan.of(seed, List.of("pause-leader"), ALL, ANY_SIZE, false)
                        .faults()
                        .toString())
                .collect(Collectors.toSet());
        assertTrue(plans.size() > 30, plans.toString());
    }

    @Test
    void shouldReplaceAnUnsupportedFaultWithTheNextOne() {
        List<String> names = List.of("wipe", "loss", "kill-all");
        for (long seed = 0; seed < 100; seed++) {
            Plan here = Plan.of(seed, names, Set.of(), ANY_SIZE, false);
            assertTrue(here.kinds().stream().noneMatch("loss"::equals), "seed " + seed + ": " + here);
            Plan there = Plan.of(seed, names, ALL, ANY_SIZE, false);
            assertTrue(there.kinds().contains("loss") || there.equals(here), "seed " + seed + ": " + there);
        }
    }

    @Test
    void shouldLetAHostileClientMeetOnlyAHealthyCluster() {
        Set<List<String>> plans = LongStream.range(0, 200)
                .mapToObj(seed -> Plan.of(seed, List.of("wipe", "huge-lists"), ALL, ANY_SIZE, false)
                        .kinds())
                .filter(kinds -> kinds.contains("huge-lists"))
                .collect(Collectors.toSet());

        assertEquals(Set.of(List.of("huge-lists"), List.of("huge-lists", "wipe")), plans);
    }

    @Test
    void shouldLetADisasterMeetOnlyAHealthyCluster() {
        Set<List<String>> plans = LongStream.range(0, 200)
                .mapToObj(seed -> Plan.of(seed, List.of("wipe", "disaster"), ALL, ANY_SIZE, false)
                        .kinds())
                .filter(kinds -> kinds.contains("disaster"))
                .collect(Collectors.toSet());

        assertEquals(Set.of(List.of("disaster"), List.of("disaster", "wipe")), plans);
    }

    @Test
    void shouldListUnsupportedFaults() {
        List<String> names = List.of("wipe", "loss", "kill-all");
        assertEquals(List.of("loss"), Plan.unsupported(names, Set.of()));
        assertEquals(List.of(), Plan.unsupported(names, ALL));
    }

    @Test
    void shouldFailWhenNoFaultIsSupported() {
        assertThrows(IllegalArgumentException.class, () -> Plan.of(1, List.of("loss"), Set.of(), ANY_SIZE, false));
    }

    @Test
    void shouldHaveAsManyPeersAsTheFaultNeeds() {
        for (long seed = 0; seed < 20; seed++) {
            assertEquals(5, Plan.of(seed, List.of("ring"), ALL, 3, false).peers(), "seed " + seed);
            assertEquals(3, Plan.of(seed, List.of("wipe"), ALL, 3, false).peers(), "seed " + seed);
            assertEquals(5, Plan.of(seed, List.of("wipe"), ALL, 5, false).peers(), "seed " + seed);
        }
        Set<Integer> sizes = LongStream.range(0, 200)
                .mapToObj(seed ->
                        Plan.of(seed, List.of("wipe"), ALL, ANY_SIZE, false).peers())
                .collect(Collectors.toSet());
        assertEquals(Set.of(3, 5), sizes);
    }
}

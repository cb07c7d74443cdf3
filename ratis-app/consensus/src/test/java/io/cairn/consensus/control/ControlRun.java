package io.cairn.consensus.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * One random run of the control loop, which depends only on its seed. A minority of the peers gets a lasting fault, and
 * an operator changes the members without regard to it. The run checks progress while the fault lasts.
 */
final class ControlRun {
    /** How long a client of a healthy voter may wait, which is the limit of the chaos tool too. */
    private static final Duration WAIT_MAX = Duration.ofSeconds(10);

    /**
     * The most terms for which a client may have to wait. Raft can elect a faulty peer, and a vote can be split, so the
     * wait applies to each term without a healthy leader.
     */
    private static final int TERMS_MAX = 3;

    private static final Duration SPARE_DELAY = Duration.ofSeconds(12);

    /** The faults after which a spare must replace a follower. */
    private static final List<String> FATAL = List.of(
            "stop %s",
            "set %s disk=hung",
            "set %s disk=hung ratis=hung",
            "set %s disk=hung event-loop=hung calls=hung",
            "set %s apply=hung",
            "set %s event-loop=hung",
            "set %s firewall=on");

    /** The faults that a follower survives. */
    private static final List<String> TOLERATED =
            List.of("set %s disk=700ms", "set %s control-loop=hung", "set %s rate=24000", "set %s frames=1000");

    private static final List<String> EQUAL = List.of(
            "set all disk=400ms", "set all apply=300ms", "set all rate=500000 burst=131072", "set all delay=150ms");

    private final Random random;
    private final Commands commands;
    private final List<String> transcript = new ArrayList<>();
    private final Set<Long> victims = new TreeSet<>();
    private long faultyTerms = 1;

    /** The term in which the fault began. */
    private long firstTerm = 1;

    private int voters;
    private boolean hasSpare;

    private ControlRun(long seed) {
        // Consecutive seeds give similar first values in java.util.Random.
        random = new Random(new SplittableRandom(seed).nextLong());
        commands = new Commands(seed);
    }

    /** Returns null if the run passes, and otherwise the violation, followed by the run's transcript. */
    static String violation(long seed) {
        ControlRun run = new ControlRun(seed);
        try {
            run.run();
            return null;
        } catch (AssertionError violated) {
            return "seed " + seed + ": " + violated.getMessage() + "\n" + String.join("\n", run.transcript);
        }
    }

    private void run() {
        voters = oneOf(List.of(3, 3, 5));
        hasSpare = random.nextBoolean();
        execute("cluster " + voters + (hasSpare ? " 1" : ""));
        if (hasSpare) {
            execute("spare n" + (voters + 1) + " " + SPARE_DELAY.toSeconds() + "s");
        }
        boolean idle = random.nextBoolean();
        if (!idle) {
            execute("write all " + oneOf(List.of(100, 4000, 16_000)) + " 300ms");
        }
        execute("run " + random.nextInt(idle ? 14_000 : 2000) + "ms");
        if (random.nextInt(6) == 0) {
            equalFault(idle);
        } else if (random.nextInt(4) == 0) {
            recurringFault(idle);
        } else {
            if (random.nextInt(3) == 0) {
                prioritize();
            }
            minorityFault(idle);
        }
    }

    /** Gives the voters random priorities, and returns the one with the highest, which must then become the leader. */
    private long prioritize() {
        long preferred = 1 + random.nextInt(voters);
        for (long id = 1; id <= voters; id++) {
            execute("set n" + id + " priority=" + (id == preferred ? 9 : random.nextInt(3)));
        }
        pass(10_000);
        assertEquals(preferred, leader(), "the preferred voter does not lead");
        firstTerm = term();
        return preferred;
    }

    /** The preferred voter fails twice, and must get the leadership back each time. */
    private void recurringFault(boolean idle) {
        long preferred = prioritize();
        if (idle) {
            execute("write all 100 300ms");
        }
        String name = "n" + preferred;
        victims.add(preferred);
        if (hasSpare) {
            execute("spare n" + (voters + 1) + " 60m");
        }
        String fault = oneOf(List.of("stop", "disk", "apply", "event-loop"));
        for (int failure = 0; failure < 2; failure++) {
            firstTerm = term();
            execute(fault.equals("stop") ? "stop " + name : "set " + name + " " + fault + "=hung");
            pass(12_000);
            assertTrue(leader() != preferred, "the preferred voter leads although it has a fault");
            execute(fault.equals("stop") ? "start " + name : "set " + name + " " + fault + "=ok");
            for (int seconds = 0; leader() != preferred; seconds++) {
                assertTrue(seconds < 30, "the preferred voter does not lead 30 s after its recovery");
                pass(1000);
            }
        }
    }

    private long leader() {
        return commands.cluster().leader().map(peer -> peer.host.id).orElse(0L);
    }

    private void equalFault(boolean idle) {
        long term = term();
        execute(oneOf(EQUAL));
        if (idle) {
            execute("write n1 " + oneOf(List.of(100, 200_000, 1_000_000)) + " 300ms");
        }
        pass(20_000);
        assertEquals(term, term(), "the leader changed although all peers are alike");
    }

    private void minorityFault(boolean idle) {
        victims.add(random.nextBoolean() ? 1 : anyMember());
        if (voters == 5 && random.nextBoolean()) {
            victims.add(anyMember());
        }
        boolean fatal = random.nextInt(3) > 0;
        String fault = oneOf(fatal ? FATAL : TOLERATED);
        if (fault.startsWith("stop") && random.nextBoolean()) {
            execute("set n2,n3 term-write=fails");
        }
        execute(fault.formatted(ModelCluster.names(List.copyOf(victims)).replace(' ', ',')));
        boolean changes = random.nextBoolean();
        if (changes) {
            // A fresh entry tests the path from the leader to the disks, with a few bytes. The other faults take time
            // to show.
            pass(
                    Stream.of("frames", "firewall", "control-loop").anyMatch(fault::contains)
                            ? 8000
                            : random.nextInt(3000));
            execute(change());
            pass(4000);
        }
        if (idle) {
            execute("write all 100 300ms");
        }
        pass(35_000);
        if (!changes) {
            checkTakeover(fatal);
        }
    }

    private String change() {
        String member = "n" + (1 + random.nextInt(voters));
        String spare = "n" + (voters + 1);
        return oneOf(
                hasSpare
                        ? List.of(
                                "remove " + member,
                                "transfer " + member,
                                "promote " + spare,
                                "replace " + member + " " + spare)
                        : List.of("remove " + member, "remove " + member, "transfer " + member));
    }

    private void checkTakeover(boolean fatal) {
        List<Long> now = configuration().voterIds();
        assertEquals(voters, now.size(), "a takeover is incomplete");
        List<Long> replaced = LongStream.rangeClosed(1, voters)
                .boxed()
                .filter(id -> !now.contains(id))
                .toList();
        assertTrue(victims.containsAll(replaced), "a healthy voter was replaced");
        assertEquals(
                hasSpare && fatal && !victims.contains(voters + 1L),
                !replaced.isEmpty(),
                "whether a spare has taken over");
    }

    /** Advances the time, and checks the clients of the healthy voters meanwhile. */
    private void pass(int millis) {
        transcript.add("run " + millis + "ms");
        for (int left = millis; left > 0; left -= 500) {
            commands.run("run " + Math.min(500, left) + "ms").forEach(event -> transcript.add("    " + event));
            boolean healthyLeader = commands.cluster()
                    .leader()
                    .filter(leader -> !victims.contains(leader.host.id))
                    .isPresent();
            faultyTerms = Math.max(faultyTerms, term() - firstTerm + (healthyLeader ? 0 : 1));
            Duration limit = WAIT_MAX.multipliedBy(Math.min(TERMS_MAX, faultyTerms));
            for (long voter : configuration().voterIds()) {
                assertTrue(
                        victims.contains(voter)
                                || commands.cluster().clients.waiting(voter).compareTo(limit) <= 0,
                        () -> "no progress through n" + voter);
            }
        }
    }

    private Configuration configuration() {
        return commands.cluster().hosts.values().stream()
                .max(Comparator.comparingInt(host -> host.applied))
                .orElseThrow()
                .state
                .configuration();
    }

    private long term() {
        return commands.cluster().hosts.values().stream()
                .mapToLong(host -> host.log.term())
                .max()
                .orElseThrow();
    }

    private void execute(String command) {
        transcript.add(command);
        commands.run(command).forEach(event -> transcript.add("    " + event));
    }

    private long anyMember() {
        return 1 + random.nextInt(hasSpare ? voters + 1 : voters);
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}

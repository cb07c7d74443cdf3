package io.cairn.explorer;

import io.cairn.explorer.Step.Verb;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** Composes absences, lasting faults and incidents into scenarios. The name of a scenario lists its parts. */
final class Scenarios {
    private static final int DRAWN_PARTS_MIN = 4;
    private static final int DRAWN_PARTS_MAX = 7;

    private record Part(String name, Consumer<ScenarioBuilder> write) {}

    private static final List<Part> ABSENCES = absences("", ScenarioBuilder::presentVoter);
    private static final List<Part> LEARNER_ABSENCES = absences("learner-", Scenarios::learnerInSync);
    private static final List<Part> INCIDENTS = Stream.of(Incident.values())
            .map(incident -> new Part(Step.word(incident), incident::happen))
            .toList();
    private static final List<Part> EITHER =
            Stream.concat(ABSENCES.stream(), INCIDENTS.stream()).toList();
    /**
     * The absence of the first of two absent peers. This peer only falls behind, and the other peer has to bring it up
     * to date later.
     */
    private static final List<Part> LAGGARD = List.of(ABSENCES.get(Absence.CUT_LATE.ordinal()));

    private static final List<Part> PURGE = List.of(INCIDENTS.get(Incident.PURGE.ordinal()));
    private static final List<Part> RETURN = List.of(new Part("return", ScenarioBuilder::bringBack));

    private static final List<Part> FAULTS =
            Stream.of(GrayFailure.values()).flatMap(Scenarios::inEachRole).toList();

    /** What an operator may do while a peer is unhealthy. */
    private static final List<Part> OPERATIONS = Stream.concat(
                    Stream.of(
                                    Incident.PURGE,
                                    Incident.ADD,
                                    Incident.ADD_LEARNER,
                                    Incident.PROMOTE,
                                    Incident.REMOVE,
                                    Incident.REPLACE,
                                    Incident.REMOVE_ABSENT,
                                    Incident.REPLACE_ABSENT,
                                    Incident.TAKEOVER)
                            .map(incident -> INCIDENTS.get(incident.ordinal())),
                    Stream.of(
                            new Part("lead-absent", Scenarios::leadAbsent),
                            new Part("crash-absent", Scenarios::crashAbsent)))
            .toList();

    private Scenarios() {}

    /**
     * Returns three scenario parts, which inject the fault into a leader, a follower and a learner. Enumerated
     * scenarios pick the last voter, which is a follower unless a step makes it the leader.
     */
    private static Stream<Part> inEachRole(GrayFailure fault) {
        String name = Step.word(fault) + "-on-";
        return Stream.of(
                new Part(name + "leader", draft -> fault.begin(draft, draft.presentVoter(), true)),
                new Part(name + "follower", draft -> fault.begin(draft, draft.presentVoter(), false)),
                new Part(name + "learner", draft -> fault.begin(draft, learnerInSync(draft), false)));
    }

    private static void leadAbsent(ScenarioBuilder draft) {
        String peer = draft.absentMember();
        draft.require(draft.isVoter(peer));
        draft.step(Verb.LEAD, peer);
    }

    /** Crashes an absent peer. The crash ends a lasting fault, for example in the middle of a transfer. */
    private static void crashAbsent(ScenarioBuilder draft) {
        draft.leave(draft.absentMember(), Verb.CRASH, Verb.START);
    }

    private static List<Part> absences(String prefix, Function<ScenarioBuilder, String> peer) {
        return Stream.of(Absence.values())
                .map(absence -> new Part(prefix + Step.word(absence), draft -> absence.begin(draft, peer.apply(draft))))
                .toList();
    }

    /**
     * Picks a learner after writing enough entries that it can still be promoted just after becoming unreachable. A
     * promotion requires the learner to have nine tenths of the Raft log.
     */
    private static String learnerInSync(ScenarioBuilder draft) {
        return draft.step(Verb.WRITE).learner();
    }

    static List<Scenario> enumerated() {
        return Stream.concat(withAbsences().stream(), withLastingFaults().stream())
                .toList();
    }

    /**
     * Returns the scenarios that combine absences and incidents. They consist of all pairs of parts, and of triples
     * that begin with an absence. A combination is omitted if the cluster would lose a majority that it needs. Triples
     * with incidents also have a variant that ends with a purge, so that the absent peer catches up from a snapshot
     * instead of the Raft log.
     */
    static List<Scenario> withAbsences() {
        return Stream.of(
                        product(3, List.of(EITHER, EITHER)),
                        product(5, List.of(EITHER, EITHER)),
                        product(3, List.of(ABSENCES, INCIDENTS, INCIDENTS, PURGE)),
                        product(3, List.of(LEARNER_ABSENCES, INCIDENTS)),
                        product(3, List.of(ABSENCES, RETURN, ABSENCES)),
                        product(3, List.of(ABSENCES, INCIDENTS, INCIDENTS)),
                        product(5, List.of(LAGGARD, ABSENCES, INCIDENTS)),
                        product(5, List.of(LAGGARD, ABSENCES, INCIDENTS, PURGE)))
                .flatMap(List::stream)
                .toList();
    }

    /**
     * Returns each lasting fault alone and with each operation, on three voters, and on five voters of which one is cut
     * off.
     */
    static List<Scenario> withLastingFaults() {
        return Stream.of(
                        product(3, List.of(FAULTS)),
                        product(3, List.of(FAULTS, OPERATIONS)),
                        product(5, List.of(LAGGARD, FAULTS, OPERATIONS)))
                .flatMap(List::stream)
                .toList();
    }

    private static List<Scenario> product(int voters, List<List<Part>> factors) {
        List<List<Part>> sequences = List.of(List.of());
        for (List<Part> factor : factors) {
            sequences = sequences.stream()
                    .flatMap(begun -> factor.stream().map(next -> followedBy(begun, next)))
                    .toList();
        }
        return sequences.stream()
                .flatMap(parts -> Stream.of(false, true)
                        .flatMap(crash -> compose("", voters, parts, crash, count -> count - 1).stream()))
                .toList();
    }

    private static List<Part> followedBy(List<Part> begun, Part next) {
        return Stream.concat(begun.stream(), Stream.of(next)).toList();
    }

    /** Generates a longer, random scenario, in which any peer may be absent or have a lasting fault. */
    static Scenario drawn(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        List<List<Part>> kinds =
                List.of(absences("", ScenarioBuilder::presentMember), FAULTS, INCIDENTS, INCIDENTS, PURGE, RETURN);
        int voters = random.nextInt(3, 6);
        int length = random.nextInt(DRAWN_PARTS_MIN, DRAWN_PARTS_MAX + 1);
        while (true) {
            List<Part> parts = Stream.generate(() -> kinds.get(random.nextInt(kinds.size())))
                    .map(kind -> kind.get(random.nextInt(kind.size())))
                    .limit(length)
                    .toList();
            Optional<Scenario> scenario =
                    compose("seed" + seed + ".", voters, parts, random.nextBoolean(), random::nextInt);
            if (scenario.isPresent()) {
                return scenario.get();
            }
        }
    }

    private static Optional<Scenario> compose(
            String prefix, int voters, List<Part> parts, boolean leaderCrashesFirst, IntUnaryOperator choice) {
        ScenarioBuilder draft = new ScenarioBuilder(voters, choice);
        StringBuilder name = new StringBuilder(prefix + voters);
        for (Part part : parts) {
            part.write().accept(draft);
            name.append('.').append(part.name());
        }
        Scenario scenario = draft.end(name + (leaderCrashesFirst ? ".crash-leader" : ""), leaderCrashesFirst);
        return draft.isPossible() ? Optional.of(scenario) : Optional.empty();
    }
}

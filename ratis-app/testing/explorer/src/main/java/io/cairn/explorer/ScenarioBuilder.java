package io.cairn.explorer;

import io.cairn.common.Majority;
import io.cairn.explorer.Step.Verb;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/**
 * A scenario under construction, with a model of the cluster as it will be if no step is rejected. The model only
 * filters out scenarios that would do nothing. {@link Interpreter} decides from the real cluster what a step may do and
 * must achieve.
 */
final class ScenarioBuilder {
    /** The minimum number of voters. Fewer voters tolerate no fault at all. */
    private static final int VOTERS_MIN = 2;

    private final int initialMembers;
    private final IntUnaryOperator choice;
    private final List<Step> steps = new ArrayList<>();
    private final List<String> voters = new ArrayList<>();
    private final List<String> learners = new ArrayList<>();
    /** The step with which each absent peer returns, in the order in which the peers left. */
    private final Map<String, Verb> absent = new LinkedHashMap<>();

    private final Set<String> affected = new LinkedHashSet<>();
    private int peers;
    private boolean possible = true;

    /** @param choice a function that picks an index below the given number of candidates */
    ScenarioBuilder(int initialMembers, IntUnaryOperator choice) {
        this.initialMembers = initialMembers;
        this.choice = choice;
        while (peers < initialMembers) {
            voters.add("n" + ++peers);
        }
        step(Verb.LEAD, "n1");
    }

    ScenarioBuilder step(Verb verb, String... names) {
        steps.add(new Step(verb, List.of(names)));
        return this;
    }

    void require(boolean condition) {
        possible &= condition;
    }

    void requireMajority() {
        require(Majority.isReached(runningVoters(), voters.size()));
    }

    /**
     * Returns the number of running voters. It includes unhealthy voters, so that scenarios request the changes that
     * Cairn has to reject.
     */
    private long runningVoters() {
        return voters.stream()
                .filter(peer -> absent.getOrDefault(peer, Verb.RECOVER) == Verb.RECOVER)
                .count();
    }

    boolean isPossible() {
        return possible;
    }

    boolean isVoter(String peer) {
        return voters.contains(peer);
    }

    List<String> present() {
        return members().filter(peer -> !absent.containsKey(peer)).toList();
    }

    String presentMember() {
        return pick(present());
    }

    String presentVoter() {
        return pick(presentVoters());
    }

    String presentVoterBut(String... others) {
        return pick(presentVoters().stream()
                .filter(peer -> !List.of(others).contains(peer))
                .toList());
    }

    String absentMember() {
        return pick(members().filter(absent::containsKey).toList());
    }

    /**
     * Picks a learner, adding one if there is none. The learner may be absent, because a leader still accepts the
     * promotion of a learner that has only just become unreachable.
     */
    String learner() {
        if (learners.isEmpty()) {
            addLearner();
        }
        return pick(learners);
    }

    private Stream<String> members() {
        return Stream.concat(voters.stream(), learners.stream());
    }

    private List<String> presentVoters() {
        return voters.stream().filter(peer -> !absent.containsKey(peer)).toList();
    }

    private String pick(List<String> candidates) {
        require(!candidates.isEmpty());
        return candidates.isEmpty() ? "nobody" : candidates.get(choice.applyAsInt(candidates.size()));
    }

    void leave(String peer, Verb how, Verb back) {
        step(how, peer).absent(peer, back);
    }

    void absent(String peer, Verb back) {
        absent.put(peer, back);
        affected.add(peer);
    }

    /** Gives the peer a lasting fault. The peer counts as absent until it recovers. */
    void impair(String peer, Verb fault) {
        leave(peer, fault, Verb.RECOVER);
    }

    void crashWhileCut(String peer) {
        leave(peer, Verb.CRASH, Verb.START);
        step(Verb.HEAL, peer);
    }

    /**
     * Lets the peer that has been absent longest return. If possible, that peer becomes the leader before the next peer
     * returns, so that it has to bring the next peer up to date.
     */
    void bringBack() {
        require(!absent.isEmpty());
        absent.keySet().stream().findFirst().ifPresent(peer -> {
            step(Objects.requireNonNull(absent.remove(peer)), peer);
            if (isVoter(peer) && Majority.isReached(presentVoters().size(), voters.size())) {
                step(Verb.LEAD, peer);
            }
        });
    }

    void addVoter() {
        add(Verb.ADD, voters);
        // Cairn rejects adding a voter unless the other voters alone are a majority afterwards.
        require(Majority.isReached(runningVoters() - 1, voters.size()));
    }

    void addLearner() {
        add(Verb.ADD_LEARNER, learners);
    }

    private void add(Verb verb, List<String> kind) {
        String peer = "n" + ++peers;
        require(peers <= PortBlock.PEERS_MAX);
        kind.add(peer);
        affected.add(peer);
        step(verb, peer);
    }

    void promote(String learner) {
        learners.remove(learner);
        voters.add(learner);
        step(Verb.PROMOTE, learner).requireMajority();
    }

    void remove(String member) {
        voters.remove(member);
        learners.remove(member);
        require(voters.size() >= VOTERS_MIN);
        step(Verb.REMOVE, member).requireMajority();
    }

    void replace(String voter, String learner) {
        swap(Verb.REPLACE, voter, learner);
    }

    void takeOver(String voter, String spare) {
        swap(Verb.TAKE_OVER, voter, spare);
    }

    private void swap(Verb verb, String voter, String learner) {
        require(voters.remove(voter));
        learners.remove(learner);
        voters.add(learner);
        step(verb, voter, learner).requireMajority();
    }

    /**
     * Adds the final steps of the scenario. All absent peers return, each affected peer leads, and the last leader
     * crashes.
     *
     * @param leaderCrashesFirst whether the leader also crashes before the absent peers return, so that they vote in
     *     the election with their outdated state
     */
    Scenario end(String name, boolean leaderCrashesFirst) {
        if (leaderCrashesFirst) {
            requireMajority();
            require(!absent.isEmpty());
            step(Verb.CRASH_LEADER);
        }
        while (!absent.isEmpty()) {
            bringBack();
        }
        step(Verb.SETTLE);
        affected.stream().filter(this::isVoter).forEach(peer -> step(Verb.LEAD, peer));
        step(Verb.CRASH_LEADER);
        return new Scenario(name, initialMembers, steps);
    }
}

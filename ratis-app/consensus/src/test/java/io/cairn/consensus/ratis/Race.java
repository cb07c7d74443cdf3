package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ratis.RaceNetwork.Answer;
import io.cairn.consensus.ratis.RacedPeer.Sender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * Races random requests and timeouts against each other in one follower. Runs only under Fray, whose clock advances
 * whenever it is read. See {@code scripts/dev/test/races.sh}.
 */
public final class Race {
    /** The maximum number of steps in each phase of a race. The known bugs need two or three steps in total. */
    private static final int STEPS_MAX = 3;

    /** The election timer would interpret a larger clock jump as a process pause. */
    private static final Duration TICK = RacedPeer.ELECTION_TIMEOUT.dividedBy(4);

    /** The election timer waits for up to two election timeouts. */
    private static final int TICKS_PER_TIMEOUT = 9;

    private static final Sender LEADER = new Sender(2, 1);

    /** A voter of a configuration that the peer has not received. */
    private static final long NEW_MEMBER = 4;

    private enum Step {
        APPEND,
        TRANSFER,
        CAMPAIGN,
        TIMEOUT,
        LEADER_ASKS_FOR_VOTE,
        RIVAL_ASKS_FOR_VOTE,
        NEW_MEMBER_ASKS_FOR_VOTE,
        RIVAL_HEARTBEAT,
        RIVAL_APPEND,
        RIVAL_INSTALL
    }

    private interface Call {
        void to(Sender sender) throws IOException;
    }

    private final RaceHistory history = new RaceHistory();
    private final Sender rival;
    private final List<Step> steps;

    /** From this term on the peer's requests reach nobody, so it stays a candidate. */
    private final long cutOffTerm;

    /** The scheduler reads this field. It need not be volatile, because Fray runs one thread at a time. */
    private int stepsBegun;

    private boolean finishing;

    public Race(SplittableRandom random) {
        rival = new Sender(3, LEADER.term() + random.nextInt(1, 3));
        cutOffTerm = rival.term() + random.nextInt(3);
        // The leader's requests come first, because a later term would invalidate them. A final timeout exposes the
        // resulting state.
        steps = Stream.of(
                        draw(random, EnumSet.range(Step.APPEND, Step.CAMPAIGN), random.nextInt(1, STEPS_MAX + 1)),
                        draw(random, EnumSet.allOf(Step.class), random.nextInt(1, STEPS_MAX)),
                        draw(random, EnumSet.of(Step.TIMEOUT), random.nextInt(2)))
                .flatMap(part -> part)
                .toList();
    }

    private static Stream<Step> draw(SplittableRandom random, Set<Step> kinds, int count) {
        return random.ints(0, kinds.size()).distinct().limit(count).mapToObj(List.copyOf(kinds)::get);
    }

    /**
     * Runs the steps and yields after each one. The scheduler must then run every other thread until that thread blocks
     * or is deliberately stalled.
     */
    public void run(Path directory) throws IOException {
        RacedPeer peer = new RacedPeer(directory, history, this::answer);
        peer.follow(LEADER);
        Thread.yield();
        for (Step step : steps) {
            stepsBegun++;
            begin(step, peer);
            Thread.yield();
        }
        finishing = true;
        pass(2);
        peer.readDisk();
    }

    private Answer answer(long term) {
        if (term >= cutOffTerm) {
            return Answer.NONE;
        }
        boolean rivalLeads = Stream.of(Step.RIVAL_HEARTBEAT, Step.RIVAL_APPEND, Step.RIVAL_INSTALL)
                .anyMatch(steps::contains);
        return rivalLeads && term == rival.term() ? Answer.REFUSE : Answer.GRANT;
    }

    private void begin(Step step, RacedPeer peer) {
        switch (step) {
            case APPEND -> send(peer::append, LEADER);
            case TRANSFER -> send(peer::transfer, LEADER);
            case CAMPAIGN -> {
                send(peer::suspect, LEADER);
                pass(2);
            }
            case TIMEOUT -> pass(TICKS_PER_TIMEOUT);
            case LEADER_ASKS_FOR_VOTE -> send(peer::requestVote, new Sender(LEADER.id(), rival.term()));
            case RIVAL_ASKS_FOR_VOTE -> send(peer::requestVote, rival);
            case NEW_MEMBER_ASKS_FOR_VOTE -> send(peer::requestVote, new Sender(NEW_MEMBER, rival.term()));
            case RIVAL_HEARTBEAT -> send(peer::heartbeat, rival);
            case RIVAL_APPEND -> send(peer::append, rival);
            case RIVAL_INSTALL -> send(peer::install, rival);
        }
    }

    /** Ignores the task's result, because a rejected request cannot violate safety. */
    private static void send(Call call, Sender sender) {
        DaemonThreads.start("request", new FutureTask<>(() -> {
            call.to(sender);
            return null;
        }));
    }

    /** Does not sleep, because Fray would first run the stalled threads. */
    private static void pass(int ticks) {
        for (int tick = 0; tick < ticks; tick++) {
            Thread.yield();
            long end = System.nanoTime() + TICK.toNanos();
            while (System.nanoTime() - end < 0) {
                // Reading the clock advances it.
            }
        }
        Thread.yield();
    }

    /** The number of the current step, from 1; 0 before the first and after the last, when no thread may be stalled. */
    public int step() {
        return finishing ? 0 : stepsBegun;
    }

    public List<String> violations() {
        return history.violations();
    }

    public Set<String> observations() {
        return history.observations();
    }

    @Override
    public String toString() {
        return steps + ", with a rival in term " + rival.term() + "\n  " + history;
    }
}

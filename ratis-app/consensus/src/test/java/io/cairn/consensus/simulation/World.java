package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The clock, random number generator and event trace of one run. The clock and the generator determine the whole run.
 */
final class World {
    final SimulatedTime time = new SimulatedTime();

    /** Runs the tasks that outlive a peer: the network, the clients and the faults. */
    final Scheduler scheduler = time.newScheduler();

    final SplittableRandom random;
    final Scenario scenario;
    final long[] counts = new long[Event.values().length];

    private final long startNanos = time.nanoTime();
    private final Consumer<String> trace;
    private boolean faulty = true;
    private Invariant violated;
    private String violation;

    /** @param trace null for none, which is much faster */
    World(long seed, Consumer<String> trace) {
        this(seed, Scenario::draw, trace);
    }

    World(long seed, Function<SplittableRandom, Scenario> scenarios, Consumer<String> trace) {
        this.random = new SplittableRandom(seed);
        this.scenario = scenarios.apply(random);
        this.trace = trace;
        log(0, scenario::toString);
    }

    long micros() {
        return (time.nanoTime() - startNanos) / 1000;
    }

    Duration upTo(int micros) {
        return Duration.ofNanos(1000L * random.nextInt(1, micros + 1));
    }

    /** Returns a random latency of at most the given time, unless a stall is injected. */
    Duration latency(int micros) {
        return upTo(fault(scenario.stalls()) ? Scenario.STALL_MICROS : micros);
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Like {@link #chance}, but never once the faults have stopped. */
    boolean fault(double probability) {
        return faulty && chance(probability);
    }

    void stopFaults() {
        faulty = false;
        log(0, () -> "the faults stop");
    }

    int anyPeer() {
        return 1 + random.nextInt(scenario.peers());
    }

    /** @param peer 0 if the event belongs to no peer */
    void record(Event event, long peer, Supplier<String> detail) {
        counts[event.ordinal()]++;
        if (trace != null) {
            log(peer, () -> event + " " + detail.get());
        }
    }

    private void log(long peer, Supplier<String> line) {
        if (trace != null && violated == null) {
            trace.accept("%2d.%06d %2s %s"
                    .formatted(micros() / 1_000_000, micros() % 1_000_000, peer == 0 ? "" : "p" + peer, line.get()));
        }
    }

    /** Records the first violation. It does not throw, because a future's callback would swallow that. */
    void check(boolean holds, Invariant invariant, Supplier<String> otherwise) {
        if (!holds && violated == null) {
            violation = otherwise.get();
            log(0, () -> "VIOLATED " + invariant + ": " + violation);
            violated = invariant;
        }
    }

    /** Null if there is none so far. */
    Invariant violated() {
        return violated;
    }

    String violation() {
        return violation;
    }
}

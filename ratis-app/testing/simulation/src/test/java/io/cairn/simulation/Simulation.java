package io.cairn.simulation;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.logs.RetentionRules;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.InternalLimit;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** One run of a script: the real store and real engines next to the {@link Model}, on one thread and in simulated time. */
final class Simulation {
    /** A run opens several databases, whose syncs would take most of its time on a disk. */
    private static final Path SCRATCH =
            Files.isWritable(Path.of("/dev/shm")) ? Path.of("/dev/shm") : Path.of(System.getProperty("java.io.tmpdir"));

    /** @param violation null if the run has passed */
    record Result(Script script, Violation violation, Set<String> events, List<String> trace) {}

    final Setup setup;
    final Dice dice = new Dice(0);
    final SimulatedTime time = new SimulatedTime();
    final Machine machine = new Machine();
    final Coverage coverage = new Coverage();
    final StoreChecks checks = new StoreChecks(this);
    final Peer peer;
    final Recorder recorder;
    Writers writers;
    Operator operator;
    Consumers consumers;
    ReadChecks reads;

    private Simulation(Setup setup, Path directory) {
        this.setup = setup;
        this.peer = new Peer(time, directory, setup.clusterVersion, machine);
        this.recorder = new Recorder(peer, machine, setup, coverage);
        peer.observer = recorder;
    }

    static Result run(Script script, boolean isTraced) {
        Setup setup = new Setup(script.seed(), isTraced);
        AtomicReference<Result> result = new AtomicReference<>();
        try {
            Path directory = Files.createTempDirectory(SCRATCH, "cairn-simulation");
            try {
                InternalLimit.with(setup::choose, () -> result.set(new Simulation(setup, directory).run(script)));
            } finally {
                DurableFiles.delete(directory);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return result.get();
    }

    private Result run(Script script) {
        Violation violation = null;
        try {
            writers = new Writers(this);
            operator = new Operator(this);
            consumers = new Consumers(this);
            reads = new ReadChecks(this);
            script.steps().forEach(this::take);
            finish();
        } catch (Violation e) {
            violation = e;
        } catch (RuntimeException e) {
            violation = new Violation(Check.NOTHING_THROWS, e.toString(), e);
        } finally {
            peer.close();
        }
        recorder.trace.addFirst(setup.toString());
        return new Result(script, violation, coverage.events, recorder.trace);
    }

    private void take(Script.Step step) {
        recorder.trace.add(step.toString());
        coverage.saw(step.kind().name());
        dice.reseed(step.seed());
        step.kind().action.accept(this);
        reads.check();
        checkTimers();
        consumers.requireNoneFailed();
    }

    private void finish() {
        recorder.trace.add("the faults end");
        dice.reseed(setup.seed);
        operator.heal();
        consumers.requireProgress();
        // Steps of the clock let all timers run out in a few entries.
        for (int i = 0; i < 3; i++) {
            peer.runTimers();
            checkTimers();
            peer.clockOffsetMillis += delayMillisMax() + 1;
        }
        peer.runTimers();
        reads.check();
        consumers.requireNoneFailed();
        checks.requireGoneFromRows();
        checks.requireUsageOfRows();
    }

    Model model() {
        return recorder.model;
    }

    void advance(int millis) {
        time.advance(Duration.ofMillis(millis));
    }

    private long delayMillisMax() {
        return RetentionRules.WAIT_MILLIS.get() + 2000L;
    }

    /** Checks that nothing is overdue, unless timers are about to fire. */
    void checkTimers() {
        if (!peer.hasDueTimers()) {
            long now = peer.nowMillis();
            if (model().isFinalized && setup.clusterVersion >= ClusterVersion.V2_1) {
                model().retention.requireInTime(model().facts.cursors(), now, delayMillisMax());
            }
            Check.DUE_WORK_IS_DONE.require(
                    model().pause.timers() || operator.isFull() || model().nextDueMillis() > now,
                    () -> "a timer or a delayed append is late");
        }
    }

    /** Returns 0, the sequence number of any record, or the last one. */
    long anySequence() {
        return switch (dice.below(4)) {
            case 0 -> 0;
            case 1 -> model().facts.lastSequence();
            default ->
                dice.any(model().existing()).map(record -> record.sequence).orElse(0L);
        };
    }

    long anyPosition(String name) {
        ModelLog log = model().logs.getOrDefault(name, new ModelLog(name));
        return dice.between(log.first(), log.next);
    }
}

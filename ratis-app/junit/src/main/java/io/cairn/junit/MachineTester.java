package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Request;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import io.cairn.store.View;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Versions;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Runs a state machine on Cairn's real store, without a network, and with a clock that moves only when the test
 * advances it.
 *
 * <p>To detect nondeterminism, the tester runs every call three times. The first run uses an instance that lives as
 * long as the tester. The other two runs each use a new instance in a second JVM, which simulates another peer that
 * keeps restarting. If the runs differ in a change, a result or the class of an exception, the method throws an
 * {@link AssertionError} that shows the difference. A method also throws an {@link AssertionError} if a timer throws
 * while it runs.
 *
 * <p>The tester checks neither permissions nor the size of a command. The data that a call reads and changes must fit
 * within the lowest limits that a peer can have. Not thread-safe.
 *
 * <pre>{@code
 * try (MachineTester jobs = MachineTester.of(Jobs::new)) {
 *     jobs.submit("add mail");
 *     jobs.submit("take");
 *     assertThrows(Rejection.class, () -> jobs.submit("take"));
 *     jobs.advance(Duration.ofSeconds(30));
 *     assertEquals("mail", jobs.query("next"));
 * }
 * }</pre>
 */
public final class MachineTester implements AutoCloseable {
    /** The clock's initial time. It is fixed so that tests are repeatable. */
    private static final Instant START = Instant.parse("2020-01-01T00:00:00Z");

    private Versions.Machine latest;
    private byte[] factory;
    private final OfflinePeer local;
    private Instant time = START;

    private MachineTester(MachineFactory machines, StateMachine first, int version) {
        if (version > first.version()) {
            throw new IllegalArgumentException("the state machine has version " + first.version() + ", not " + version);
        }
        latest = Versions.Machine.of(first);
        var active = new Versions.Machine(latest.name(), version);
        factory = SecondJvm.serialize(machines);
        local = new OfflinePeer(TracedMachine.deployable(first), active, START);
    }

    /**
     * Creates a tester without data, whose clock shows 2020-01-01T00:00:00Z.
     *
     * @param machines a factory that returns a new instance of the state machine each time
     * @throws IllegalArgumentException if the factory captures something that is not serializable, or if the
     *     state machine keeps state in a field
     */
    public static MachineTester of(MachineFactory machines) {
        StateMachine first = machines.get();
        return new MachineTester(machines, first, first.version());
    }

    /**
     * Like {@link #of}, but simulates a cluster in the middle of an upgrade: the given version stays active until
     * {@link #finalizeUpgrade}.
     *
     * @param version the value that {@link Transaction#version} returns, from 1 to the state machine's own version
     */
    public static MachineTester atVersion(int version, MachineFactory machines) {
        return new MachineTester(machines, machines.get(), version);
    }

    /** Activates the state machine's own version, as finalizing an upgrade does in a cluster. */
    public void finalizeUpgrade() {
        checked(peer -> peer.apply(new Upgrade(ClusterVersion.latest(), latest)));
    }

    /**
     * Replaces the code while keeping all data and timers, as {@code cairn machine reload} does. Timers that have
     * failed run again.
     *
     * @param machines a factory for the new code. Its class may have a different {@link StateMachine#name}, so that
     *     both versions can be used in one test.
     * @throws IllegalArgumentException if the new code's version is lower than that of the current code, or if the
     *     new code keeps state in a field, or cannot read the stored keys or timers
     */
    public void deploy(MachineFactory machines) {
        StateMachine next = deployable(machines);
        local.requireReadableBy(next);
        replaceWith(next, machines);
    }

    /** Like {@link #deploy}, but does not check the stored data, as with {@code cairn machine reload --force}. */
    public void forceDeploy(MachineFactory machines) {
        replaceWith(deployable(machines), machines);
    }

    private StateMachine deployable(MachineFactory machines) {
        StateMachine next = TracedMachine.deployable(machines.get());
        if (next.version() < latest.version()) {
            throw new IllegalArgumentException("the state machine has version " + next.version() + ", and version "
                    + latest.version() + " is active");
        }
        return next;
    }

    private void replaceWith(StateMachine next, MachineFactory machines) {
        factory = SecondJvm.serialize(machines);
        latest = new Versions.Machine(latest.name(), next.version());
        local.deploy(next, latest);
        advance(Duration.ZERO);
    }

    /** Like {@link #submit(Bytes)}, but takes a typed command and decodes its result. */
    public <R> R submit(Request<R> command) {
        return command.decodeResult(submit(command.encoded()));
    }

    /** Like {@link #submitAs(String, Bytes)}, but takes a typed command and decodes its result. */
    public <R> R submitAs(String user, Request<R> command) {
        return command.decodeResult(submitAs(user, command.encoded()));
    }

    /** Like {@link #query(Bytes)}, but takes a typed query and decodes its result. */
    public <R> R query(Request<R> query) {
        return query.decodeResult(query(query.encoded()));
    }

    /** Reads one of the state machine's own keys. */
    public <K, V> Optional<V> get(TypedKeys<K, V> keys, K name) {
        try (View view = local.view()) {
            return keys.get(view.machineKeys(), name);
        }
    }

    /** Like {@link #log(String)}, but decodes the records with {@code codec}. */
    public <V> List<V> log(String name, Codec<V> codec) {
        return log(name).stream().map(codec::decode).toList();
    }

    /**
     * Applies a command without a user, runs the timers that are due as a result, and returns the command's result.
     * This method rethrows anything that the state machine throws, such as a {@link Rejection}. In that case, the
     * command has changed nothing.
     *
     * @throws IllegalStateException if the command changes more data than one Raft log entry may change
     */
    public Bytes submit(Bytes command) {
        return execute(Envelope.of(new Submit(command)));
    }

    /** Like {@link #submit(Bytes)}, but the command and its result are UTF-8 text. */
    public String submit(String command) {
        return submit(Bytes.utf8(command)).text();
    }

    /**
     * Like {@link #submit(Bytes)}, but on behalf of a user. The state machine gets the user's name from
     * {@link Transaction#user}.
     */
    public Bytes submitAs(String user, Bytes command) {
        return execute(Envelope.of(new Submit(command)).with(new Principal(user, 0)));
    }

    /** Like {@link #submitAs(String, Bytes)}, but the command and its result are UTF-8 text. */
    public String submitAs(String user, String command) {
        return submitAs(user, Bytes.utf8(command)).text();
    }

    private Bytes execute(Envelope sent) {
        Outcome outcome = checked(peer -> peer.apply(sent));
        advance(Duration.ZERO);
        return result(outcome);
    }

    /** Runs a query and returns its result. This method rethrows anything that the state machine throws. */
    public Bytes query(Bytes query) {
        return result(checked(peer -> peer.query(query)));
    }

    /** Like {@link #query(Bytes)}, but the query and its result are UTF-8 text. */
    public String query(String query) {
        return query(Bytes.utf8(query)).text();
    }

    /**
     * Advances the clock, and runs each timer that becomes due at exactly its scheduled time.
     *
     * @param duration how far to advance the clock, which must not be negative
     */
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("the clock cannot move backward: " + duration);
        }
        time = time.plus(duration);
        Optional<AssertionError> failedTimer = checked(peer -> peer.advanceTo(time));
        if (failedTimer.isPresent()) {
            throw failedTimer.get();
        }
    }

    /** Returns the current time of the tester's clock. */
    public Instant time() {
        return time;
    }

    /** Returns the records that the state machine has appended to a log, oldest first. */
    public List<Bytes> log(String name) {
        List<Bytes> records = new ArrayList<>();
        try (View view = local.view()) {
            LogReader reader = view.logs().reader(LogSelector.log(name));
            reader.read(reader.seek(ReadStart.OLDEST, () -> {}), entry -> records.add(entry.value()));
        }
        return records;
    }

    /** Reads one of the {@link Transaction#shared} keys, as a client would. */
    public Optional<Bytes> get(String key) {
        try (View view = local.view()) {
            var found = (Outcome.Range) view.range(Range.of(KeyRange.single(Bytes.utf8(key))));
            return found.kvs().stream().findFirst().map(KeyValue::value);
        }
    }

    /** Writes one of the {@link Transaction#shared} keys, as a client would. */
    public void put(String key, Bytes value) {
        checked(peer -> peer.apply(new Put(Bytes.utf8(key), value, 0, false, false, false)));
    }

    private <T> T checked(Function<OfflinePeer, T> step) {
        T result = step.apply(local);
        List<TracedMachine.Trace> traces = local.takeTraces();
        if (!traces.isEmpty()) {
            awaitNextMillisecond();
        }
        traces.forEach(trace -> SecondJvm.requireSameEffect(latest.name(), factory, trace));
        return result;
    }

    /**
     * Waits for the system clock to tick. Otherwise a state machine that reads that clock would usually get the same
     * time in both runs, and go undetected.
     */
    private static void awaitNextMillisecond() {
        long now = System.currentTimeMillis();
        while (System.currentTimeMillis() == now) {
            Thread.onSpinWait();
        }
    }

    private static Bytes result(Outcome outcome) {
        if (outcome instanceof Outcome.MachineResult applied) {
            return applied.result();
        }
        if (outcome instanceof Outcome.Failed failed) {
            if (failed.cause() instanceof Error error) {
                throw error;
            }
            throw failed.cause() instanceof RuntimeException thrown
                    ? thrown
                    : new UndeclaredThrowableException(failed.cause());
        }
        throw new IllegalStateException("a peer would reject the command: " + ((Outcome.Rejected) outcome).reason());
    }

    /** Deletes the tester's temporary files. */
    @Override
    public void close() {
        local.close();
    }
}

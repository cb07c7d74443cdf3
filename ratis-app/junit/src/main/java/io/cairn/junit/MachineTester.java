package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import io.cairn.common.Request;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.TypedKeys;
import io.cairn.store.AppliedStep;
import io.cairn.store.View;
import io.cairn.store.batch.CommittedEntry;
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
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Versions;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.GrantRole;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.ArchivedStep;
import io.cairn.tools.restore.OfflineSource;
import io.cairn.tools.restore.OfflineStore;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.Staging;
import java.io.IOException;
import java.lang.reflect.UndeclaredThrowableException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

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
    private Optional<CommittedEntry> recorded = Optional.empty();

    private MachineTester(MachineFactory machines, StateMachine first, int version) {
        if (version > first.version()) {
            throw new IllegalArgumentException("the state machine has version " + first.version() + ", not " + version);
        }
        latest = Versions.Machine.of(first);
        var active = new Versions.Machine(latest.name(), version);
        factory = SecondJvm.serialize(machines);
        local = new OfflinePeer(TracedMachine.deployable(first), active, START);
    }

    private MachineTester(MachineFactory machines, OfflinePeer backup, CommittedEntry next) {
        latest = Objects.requireNonNullElseGet(backup.active(), () -> Versions.Machine.of(machines.get()));
        factory = SecondJvm.serialize(machines);
        local = backup;
        time = backup.time();
        recorded = Optional.of(next);
    }

    /** The code that runs the archived commands from a backup up to the entry that a test is about. */
    @Preview
    public enum EarlierCode {
        /** The code that the cluster ran, as stored in the backup. Whoever can write the backup can thus run code here. */
        STORED,

        /** The code under test. Use it for an embedded state machine. The test fails if the state turns out different. */
        TESTED
    }

    /**
     * A command or timer of a recorded entry.
     *
     * @param call the command or timer in one line, as {@code cairn commands} prints it
     * @param outcome {@code ok}, {@code rejected}, {@code failed}, or {@code refused} if the store did not run it
     * @param result what the state machine returned, or the cause of a failure
     */
    @Preview
    public record Replayed(String user, String call, String outcome, Bytes result) {}

    /**
     * Creates a tester with the data, users, roles and time that a cluster had just before an entry of its Raft log.
     * {@link #replay} then runs that entry. The backup is not changed. Blocks while the earlier entries are replayed.
     *
     * @param backups the directory or {@code s3://} URL of a continuous backup
     * @param index the entry, as {@code cairn commands} prints it
     * @throws IOException if the backup does not have that entry, or cannot be read or replayed
     */
    @Preview
    public static MachineTester fromBackup(String backups, long index, EarlierCode earlier, MachineFactory machines)
            throws IOException {
        StateMachine instance = TracedMachine.deployable(machines.get());
        RestoreOptions before =
                RestoreOptions.DEFAULTS.at(new PointInTime.Index(index - 1)).machine(ReplayMachine.KEPT);
        OfflineSource source = new OfflineSource(backups, before, Staging.inCache(), ToolListener.NONE);
        OfflineStore store = null;
        try {
            store = earlier == EarlierCode.STORED ? source.open() : source.openWith(machines.get());
            CommittedEntry next = source.archived(store.clusterId(), index)
                    .orElseThrow(
                            () -> new IOException("the archive in " + backups + " has no commands in entry " + index));
            MachineTester tester = new MachineTester(machines, new OfflinePeer(instance, store), next);
            store = null;
            return tester;
        } catch (ToolException e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            if (store != null) {
                store.close();
            }
        }
    }

    /**
     * Runs the entry of {@link #fromBackup} with the code under test, on this thread and without a timeout, so a debugger
     * can stop in it. An entry can have the commands of many clients.
     *
     * @throws IllegalStateException if the tester has no backup, or has changed its data since it was created
     */
    @Preview
    public List<Replayed> replay() {
        CommittedEntry entry =
                recorded.orElseThrow(() -> new IllegalStateException("this tester was not created from a backup"));
        List<AppliedStep> steps = checked(peer -> peer.replay(entry));
        time = local.time();
        return steps.stream()
                .map(step -> ArchivedStep.of(entry.id().index(), time.toEpochMilli(), step))
                .map(step ->
                        new Replayed(step.user(), step.command(), step.verdict().word(), step.result()))
                .toList();
    }

    /**
     * Returns a factory for the state machine in a jar or a source file, which is loaded as a peer loads it. With it, a test
     * can begin with the last release, and {@link #deploy} the current code.
     *
     * @throws IllegalArgumentException if a peer could not load the file
     */
    @Preview
    public static MachineFactory file(Path file) {
        return FileFactory.of(file);
    }

    /** Gives a user a role, and creates both if necessary. See {@link io.cairn.statemachine.Keys#hasRole}. */
    @Preview
    public void grantRole(String user, String role) {
        checked(peer -> Stream.of(
                        new AddUser(user, true, PasswordHash.NONE), new AddRole(role), new GrantRole(user, role))
                .map(peer::apply)
                .toList());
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
        return queryAs("", query);
    }

    /** Like {@link #query(Bytes)}, but on behalf of a user. */
    @Preview
    public Bytes queryAs(String user, Bytes query) {
        return result(checked(peer -> peer.query(user, query)));
    }

    /** Like {@link #query(Request)}, but on behalf of a user. */
    @Preview
    public <R> R queryAs(String user, Request<R> query) {
        return query.decodeResult(queryAs(user, query.encoded()));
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

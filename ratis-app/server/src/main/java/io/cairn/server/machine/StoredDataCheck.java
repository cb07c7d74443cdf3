package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.TypedKeys;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.ReadBudget;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Checks that code can read the stored data, before it is activated. The check decodes the timers and the {@link
 * DeclaredKeys}, and reports what it left out. Not thread-safe.
 */
public final class StoredDataCheck {
    /** How long the keys are checked. This covers about a million keys, and keeps a deployment within its timeout. */
    private static final Duration SCAN_TIME_MAX = Duration.ofSeconds(10);

    /** The number of timers that are checked, beginning with the earliest. Their IDs are read into memory together. */
    private static final int TIMERS_MAX = 10_000;

    /** How many keys of another type may precede those that a prefix is meant for. */
    private static final int FOREIGN_KEYS_MAX = 1000;

    private static final int SHOWN_CHARACTERS_MAX = 100;

    private record Code(StateMachine machine, DeclaredKeys keys) {}

    private final Code next;
    private final Optional<Code> running;
    private final QueryKeys stored;
    private final List<String> unchecked = new ArrayList<>();

    private StoredDataCheck(Code next, Optional<Code> running, QueryKeys stored) {
        this.next = next;
        this.running = running;
        this.stored = stored;
    }

    /**
     * Runs the check. Blocks.
     *
     * @param machine an instance of the code in the jar
     * @return a description of each part of the data that was not checked
     * @throws MachineStateException if the code cannot read a key or a timer
     */
    static List<String> run(StateMachine machine, MachineJar jar, Store store) {
        QueryKeys keys = new QueryKeys(store.view(), ReadBudget.unlimited(), "");
        try {
            Optional<Code> running = running(store);
            return MachineThread.call(
                    () -> new StoredDataCheck(new Code(machine, DeclaredKeys.of(machine, jar)), running, keys).check(),
                    MachineJar.LOAD_TIMEOUT);
        } catch (ExecutionException e) {
            keys.checkStore();
            throw e.getCause() instanceof MachineStateException unreadable
                    ? unreadable
                    : new MachineStateException("checking the stored data failed: "
                            + MachineFailure.describe(Objects.requireNonNullElse(e.getCause(), e)));
        } catch (TimeoutException e) {
            throw new MachineStateException(
                    "checking the stored data took more than " + MachineJar.LOAD_TIMEOUT.toSeconds() + " s");
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new UnavailableException(UnavailableException.Reason.STOPPED);
        } finally {
            keys.revoke();
        }
    }

    /**
     * Runs the check on the calling thread, for code from the class path.
     *
     * @throws IllegalArgumentException if the next code cannot read a key or a timer
     */
    public static void require(StateMachine next, StateMachine running, Store store) {
        QueryKeys keys = new QueryKeys(store.view(), ReadBudget.unlimited(), "");
        try {
            new StoredDataCheck(
                            new Code(next, DeclaredKeys.of(next)),
                            Optional.of(new Code(running, DeclaredKeys.of(running))),
                            keys)
                    .check();
        } catch (MachineStateException unreadable) {
            throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
        } finally {
            keys.revoke();
        }
    }

    /** Returns the active code. Code that cannot be loaded must not prevent its replacement. */
    private static Optional<Code> running(Store store) throws InterruptedException {
        try (View view = store.view()) {
            MachineCode active = view.machineState().active();
            if (active == null) {
                return Optional.empty();
            }
            MachineJar jar = MachineJar.unpack(view.machine().code().jar(active));
            StateMachine machine = jar.instantiate().machine();
            return Optional.of(new Code(
                    machine, MachineThread.call(() -> DeclaredKeys.of(machine, jar), MachineJar.LOAD_TIMEOUT)));
        } catch (IOException | ExecutionException | TimeoutException unloadable) {
            return Optional.empty();
        }
    }

    private List<String> check() {
        List<Bytes> prefixes = next.keys().prefixes();
        prefixes.forEach(prefix -> scan(prefix, SCAN_TIME_MAX.dividedBy(prefixes.size())));
        if (running.isEmpty() && !prefixes.isEmpty()) {
            unchecked.add("renamed components, because there is no running code to compare with");
        }
        running.ifPresent(code -> code.keys().prefixes().forEach(covered -> requireView(covered, prefixes)));
        firstKeyOutside(prefixes, KeyRange.all())
                .ifPresent(key -> unchecked.add("the keys that no TypedKeys field covers, such as " + shown(key)));
        checkTimers(false);
        checkTimers(true);
        return List.copyOf(unchecked);
    }

    /**
     * Rejects code that hides keys, as the old code does after a migration has moved them to a new prefix. A shorter prefix
     * does not count, because it gives the keys other names.
     */
    private void requireView(Bytes covered, List<Bytes> prefixes) {
        KeyRange range = KeyRange.prefix(covered);
        List<Bytes> inside = prefixes.stream().filter(range::contains).toList();
        AtomicInteger left = new AtomicInteger(FOREIGN_KEYS_MAX);
        firstKeyOutside(inside, range)
                .ifPresent(first -> stored.scan(new KeyRange(first, range.end()), (key, value) -> {
                    if (inside.stream()
                                    .noneMatch(prefix -> KeyRange.prefix(prefix).contains(key))
                            && runningKeys(key).stream()
                                    .filter(keys -> Bytes.utf8(keys.prefix()).equals(covered))
                                    .anyMatch(keys -> DeclaredKeys.problem(keys, key, value)
                                            .isEmpty())) {
                        throw unreadable(
                                "the key " + shown(key),
                                "it has no TypedKeys field for the prefix \"" + shown(covered)
                                        + "\", which the running code has");
                    }
                    return left.decrementAndGet() > 0;
                }));
    }

    private void scan(Bytes prefix, Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        stored.scan(KeyRange.prefix(prefix), (key, value) -> {
            if (System.nanoTime() - deadline >= 0) {
                unchecked.add("the keys with the prefix " + shown(prefix) + " from " + shown(key)
                        + " onward, for lack of time");
                return false;
            }
            checkKey(key, value);
            return true;
        });
    }

    /** Skips from prefix to prefix, so that it reads one key for each. */
    private Optional<Bytes> firstKeyOutside(List<Bytes> prefixes, KeyRange range) {
        Optional<Bytes> key = firstKey(range);
        for (Bytes prefix : prefixes) {
            KeyRange covered = KeyRange.prefix(prefix);
            if (key.filter(covered::contains).isPresent()) {
                key = Optional.ofNullable(covered.end()).flatMap(end -> firstKey(new KeyRange(end, null)));
            }
        }
        return key.filter(range::contains);
    }

    private Optional<Bytes> firstKey(KeyRange range) {
        List<Bytes> first = new ArrayList<>();
        stored.scan(range, (key, value) -> !first.add(key));
        return first.stream().findFirst();
    }

    private void checkKey(Bytes key, Bytes value) {
        String problem = "";
        for (TypedKeys<?, ?> keys : next.keys().covering(key)) {
            Optional<String> found = DeclaredKeys.problem(keys, key, value).or(() -> dropped(keys, key, value));
            if (found.isEmpty()) {
                return;
            }
            problem = found.get();
        }
        // A key that the running code cannot read either is not of that type, such as a counter with the same prefix.
        List<TypedKeys<?, ?>> before = runningKeys(key);
        if (before.isEmpty()
                || before.stream()
                        .anyMatch(keys -> DeclaredKeys.problem(keys, key, value).isEmpty())) {
            throw unreadable("the key " + shown(key), problem);
        }
    }

    private List<TypedKeys<?, ?>> runningKeys(Bytes key) {
        return running.map(Code::keys).orElse(DeclaredKeys.NONE).covering(key);
    }

    private Optional<String> dropped(TypedKeys<?, ?> keys, Bytes key, Bytes value) {
        return runningKeys(key).stream()
                .flatMap(before -> DroppedComponents.first(value, before.values(), keys.values()).stream())
                .findFirst()
                .map(name ->
                        "it skips the component " + shown(Bytes.utf8(name)) + ", which the next write would delete");
    }

    /** A failed timer runs again with the new code. It may have failed because the running code cannot read it. */
    private void checkTimers(boolean failed) {
        String kind = failed ? "failed timers" : "pending timers";
        List<Bytes> ids = stored.read(view -> view.machine().timers(failed, TIMERS_MAX + 1)).stream()
                .map(timer -> timer.id())
                .toList();
        if (!ids.isEmpty() && !checksTimers(next.machine())) {
            unchecked.add("the " + kind + ", because the code does not override checkTimer");
        } else if (ids.size() > TIMERS_MAX) {
            unchecked.add("the " + kind + " after the first " + TIMERS_MAX);
        }
        for (Bytes id : ids.subList(0, Math.min(ids.size(), TIMERS_MAX))) {
            Optional<String> problem = timerProblem(next, id);
            if (problem.isPresent()
                    && !(failed
                            && running.flatMap(code -> timerProblem(code, id)).isPresent())) {
                throw unreadable("the timer " + shown(id), problem.get());
            }
        }
    }

    private static boolean checksTimers(StateMachine machine) {
        return Stream.<Class<?>>iterate(machine.getClass(), Objects::nonNull, Class::getSuperclass)
                .flatMap(type -> MethodCode.of(type).stream())
                .anyMatch(method -> method.self.name().equals("checkTimer"));
    }

    private static Optional<String> timerProblem(Code code, Bytes id) {
        try {
            code.machine().checkTimer(id);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static MachineStateException unreadable(String what, String problem) {
        return new MachineStateException("the new code cannot read " + what + ": " + problem);
    }

    static String shown(Bytes bytes) {
        String text = bytes.text();
        return text.length() > SHOWN_CHARACTERS_MAX ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..." : text;
    }
}

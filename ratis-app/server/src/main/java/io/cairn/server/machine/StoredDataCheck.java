package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.TypedKeys;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.ReadBudget;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks that new code can read the stored data, before it is deployed. The check decodes the pending timers, and the
 * keys of the {@link TypedKeys} in the code's static fields. Not thread-safe.
 */
final class StoredDataCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StoredDataCheck.class);

    /** How long the keys are checked. This covers about a million keys, and keeps a deployment within its timeout. */
    private static final Duration SCAN_TIME_MAX = Duration.ofSeconds(10);

    /** The number of timers that are checked, beginning with the earliest. Their IDs are read into memory together. */
    private static final int TIMERS_MAX = 10_000;

    private static final int SHOWN_CHARACTERS_MAX = 100;

    private final StateMachine machine;
    private final List<TypedKeys<?, ?>> declared;
    private final List<TypedKeys<?, ?>> running;

    private StoredDataCheck(StateMachine machine, List<TypedKeys<?, ?>> declared, List<TypedKeys<?, ?>> running) {
        this.machine = machine;
        this.declared = declared;
        this.running = running;
    }

    /** Returns the names of the classes that may have a field with {@link TypedKeys}. */
    static List<String> typedKeyOwners(MachineJar jar) {
        return jar.files().entrySet().stream()
                .filter(file -> MachineJar.isClass(file.getKey())
                        && !file.getKey().startsWith("io/cairn/statemachine/")
                        && new String(file.getValue(), StandardCharsets.ISO_8859_1)
                                .contains(TypedKeys.class.descriptorString()))
                .map(file -> MachineJar.className(file.getKey()))
                .toList();
    }

    /**
     * Runs the check. Blocks.
     *
     * @throws MachineStateException if the code cannot read a key or a timer
     */
    static void run(MachineFile file, Store store) {
        QueryKeys keys = new QueryKeys(store.view(), ReadBudget.unlimited());
        try {
            List<TypedKeys<?, ?>> running = file.typedKeyOwners().isEmpty() ? List.of() : running(store);
            MachineThread.call(
                    () -> new StoredDataCheck(
                                    file.instance(), declared(file.instance(), file.typedKeyOwners()), running)
                            .check(keys),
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

    /** Returns the keys that the active code declares. Code that cannot be loaded must not prevent its replacement. */
    private static List<TypedKeys<?, ?>> running(Store store) throws InterruptedException {
        try (View view = store.view()) {
            MachineCode active = view.machineState().active();
            if (active == null) {
                return List.of();
            }
            MachineJar jar = MachineJar.unpack(view.machine().code().jar(active));
            StateMachine machine = jar.instantiate().machine();
            return MachineThread.call(() -> declared(machine, typedKeyOwners(jar)), MachineJar.LOAD_TIMEOUT);
        } catch (IOException | ExecutionException | TimeoutException unloadable) {
            return List.of();
        }
    }

    private static List<TypedKeys<?, ?>> declared(StateMachine machine, List<String> owners)
            throws ReflectiveOperationException {
        List<TypedKeys<?, ?>> declared = new ArrayList<>();
        ClassLoader loader = machine.getClass().getClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        for (String owner : owners) {
            for (Field field : loader.loadClass(owner).getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())
                        && field.getType() == TypedKeys.class
                        && field.trySetAccessible()
                        && field.get(null) instanceof TypedKeys<?, ?> found) {
                    declared.add(found);
                }
            }
        }
        return declared;
    }

    private StoredDataCheck check(QueryKeys keys) {
        List<String> prefixes =
                declared.stream().map(TypedKeys::prefix).distinct().toList();
        prefixes.forEach(prefix -> scan(prefix, keys, SCAN_TIME_MAX.dividedBy(prefixes.size())));
        keys.read(view -> view.machine().timers(false, TIMERS_MAX)).forEach(timer -> checkTimer(timer.id()));
        return this;
    }

    private void scan(String prefix, Keys keys, Duration time) {
        long deadline = System.nanoTime() + time.toNanos();
        keys.scan(KeyRange.prefix(Bytes.utf8(prefix)), (key, value) -> {
            checkKey(key, value);
            boolean continues = System.nanoTime() - deadline < 0;
            if (!continues) {
                LOG.warn("checked the new code only against the keys with the prefix {} up to {}", prefix, shown(key));
            }
            return continues;
        });
    }

    /** A key that the running code cannot read either is not a value of that type, for example a counter with the same prefix. */
    private void checkKey(Bytes key, Bytes value) {
        Optional<String> problem = problem(declared, key, value);
        if (problem.isPresent() && problem(running, key, value).isEmpty()) {
            throw unreadable("the key " + shown(key), problem.get());
        }
    }

    /** During a migration, the code declares the old and the new type for one prefix, and either may read a key. */
    private static Optional<String> problem(List<TypedKeys<?, ?>> types, Bytes key, Bytes value) {
        Optional<String> problem = Optional.empty();
        for (TypedKeys<?, ?> keys : types) {
            if (KeyRange.prefix(Bytes.utf8(keys.prefix())).contains(key)) {
                try {
                    decode(keys, key, value);
                    return Optional.empty();
                } catch (RuntimeException e) {
                    problem = Optional.of(String.valueOf(e.getMessage()));
                }
            }
        }
        return problem;
    }

    private static <K> void decode(TypedKeys<K, ?> keys, Bytes key, Bytes value) {
        Bytes name = Bytes.unsafeWrap(
                Arrays.copyOfRange(key.unsafeArray(), Bytes.utf8(keys.prefix()).length(), key.length()));
        Bytes rewritten = keys.names().encode(keys.names().decode(name));
        if (!rewritten.equals(name)) {
            throw new IllegalArgumentException(
                    "its name would become " + shown(rewritten) + ", so it could not be found");
        }
        keys.values().decode(value);
    }

    private void checkTimer(Bytes id) {
        try {
            machine.checkTimer(id);
        } catch (RuntimeException e) {
            throw unreadable("the timer " + shown(id), String.valueOf(e.getMessage()));
        }
    }

    private static MachineStateException unreadable(String what, String problem) {
        return new MachineStateException(
                "the new code cannot read " + what + ": " + problem + "; see docs/guides/change-data.md");
    }

    private static String shown(Bytes bytes) {
        String text = bytes.text();
        return text.length() > SHOWN_CHARACTERS_MAX ? text.substring(0, SHOWN_CHARACTERS_MAX) + "..." : text;
    }
}

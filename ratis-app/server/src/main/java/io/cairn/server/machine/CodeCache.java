package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches one instance of the state machine code that the cluster stores. Commands and queries have separate caches. A
 * query runs on only one peer, so its effects on static fields and class initializers must not be visible to commands.
 * Thread-safe.
 */
final class CodeCache {
    private record Loaded(
            Bytes digest, MachineJar jar, @Nullable StateMachine instance) {}

    /** Another cache whose unpacked files this cache reuses if both have the same code. */
    private final @Nullable CodeCache sibling;

    private final AtomicReference<@Nullable Loaded> loaded = new AtomicReference<>();

    CodeCache(@Nullable CodeCache sibling) {
        this.sibling = sibling;
    }

    /**
     * Returns the instance of this code. Blocks while it is loaded.
     *
     * @param packed reads the jar from the store
     * @throws MachineFailure if this JVM cannot load the code
     */
    StateMachine get(MachineCode code, Supplier<Bytes> packed) {
        StateMachine instance = cached(code);
        return instance == null ? load(code, packed) : instance;
    }

    @Nullable
    StateMachine cached(MachineCode code) {
        Loaded now = loaded.get();
        return now != null && now.digest().equals(code.digest()) ? now.instance() : null;
    }

    private synchronized StateMachine load(MachineCode code, Supplier<Bytes> packed) {
        StateMachine instance = cached(code);
        if (instance != null) {
            return instance;
        }
        try {
            MachineJar jar = jar(code, packed);
            instance = jar.instantiate().machine();
            loaded.set(new Loaded(code.digest(), jar, instance));
            return instance;
        } catch (IOException e) {
            throw new MachineFailure("cannot load " + code + ": " + e.getMessage());
        }
    }

    private MachineJar jar(MachineCode code, Supplier<Bytes> packed) throws IOException {
        for (Loaded known : Arrays.asList(loaded.get(), sibling == null ? null : sibling.loaded.get())) {
            if (known != null && known.digest().equals(code.digest())) {
                return known.jar();
            }
        }
        loaded.set(null);
        Bytes jar = packed.get();
        if (!MachineFile.sha256(jar).equals(code.digest())) {
            throw new IOException("the jar in the store has another SHA-256");
        }
        return MachineJar.unpack(jar);
    }

    /**
     * Discards the instance after one of its calls was aborted, which may have left a lock held or a class partly
     * initialized.
     */
    void discard() {
        loaded.updateAndGet(old -> old == null ? null : new Loaded(old.digest(), old.jar(), null));
    }
}

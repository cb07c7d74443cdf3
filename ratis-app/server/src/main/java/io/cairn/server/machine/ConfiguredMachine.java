package io.cairn.server.machine;

import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.StartRefusedException;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.command.Versions;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.MachineCode;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that this peer was started with: an instance of the embedding program, a file, or none. A file is
 * loaded only while the cluster keeps no code that runs, or when an operator asks for it. Thread-safe.
 */
public final class ConfiguredMachine {
    private final @Nullable StateMachine embedded;
    private final @Nullable Path path;
    private volatile @Nullable LocalMachine offer;
    private volatile @Nullable MachineFile file;

    /** @throws StartRefusedException if both are given */
    public ConfiguredMachine(@Nullable StateMachine embedded, @Nullable Path path) throws StartRefusedException {
        if (embedded != null && path != null) {
            throw new StartRefusedException("a peer has one state machine: either the program's or " + path);
        }
        this.embedded = embedded;
        this.path = path;
        this.offer = embedded == null ? null : new LocalMachine(Versions.Machine.of(embedded), "");
    }

    /** Loads the file, if there is one. Blocks. */
    void load() throws StartRefusedException {
        if (path != null) {
            MachineFile loaded = MachineFile.load(path);
            file = loaded;
            offer = describe(loaded.code());
        }
    }

    /** Frees the loaded file once the cluster runs kept code, which is offered instead to members that have yet to learn of it. */
    void unload(MachineCode active) {
        file = null;
        offer = describe(active);
    }

    private static LocalMachine describe(MachineCode code) {
        return new LocalMachine(new Versions.Machine(code.name(), code.version()), code.checksum());
    }

    /** What this peer tells the other members; null if it offers no state machine. */
    public @Nullable LocalMachine offer() {
        return offer;
    }

    @Nullable
    StateMachine instance() {
        MachineFile loaded = file;
        return loaded == null ? embedded : loaded.instance();
    }

    @Nullable
    MachineFile file() {
        return file;
    }

    @Nullable
    Path path() {
        return path;
    }

    boolean isEmbedded() {
        return embedded != null;
    }

    /** Why this peer must not apply the entries of a cluster in this state; null if it may. */
    @Nullable
    String mismatch(Versions versions, MachineState state) {
        if (state.source() == MachineState.Source.KEPT && embedded != null) {
            return "the cluster runs the code that it keeps, " + state.active()
                    + ", and this peer was started with an embedded state machine; start it without one";
        }
        String mismatch = state.source() == MachineState.Source.PEERS || embedded != null
                ? versions.mismatchWith(instance())
                : null;
        return mismatch == null ? null : mismatch + "; give it the state machine that the other members have";
    }
}

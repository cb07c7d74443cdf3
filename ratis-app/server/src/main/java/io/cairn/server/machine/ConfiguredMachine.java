package io.cairn.server.machine;

import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.StartRefusedException;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine that this peer was started with, which is an instance from the embedding application, a file, or
 * none. A file is loaded only while the cluster has no active stored code, or at an operator's request. Thread-safe.
 */
public final class ConfiguredMachine {
    private static final Logger LOG = LoggerFactory.getLogger(ConfiguredMachine.class);

    private final @Nullable StateMachine embedded;
    private final @Nullable Path path;
    private volatile @Nullable LocalMachine offer;
    private volatile @Nullable MachineFile file;
    private volatile @Nullable StartRefusedException failure;

    /**
     * Records the configured state machine.
     *
     * @throws StartRefusedException if both an instance and a path are given, or if the instance has mutable fields
     */
    public ConfiguredMachine(@Nullable StateMachine embedded, @Nullable Path path) throws StartRefusedException {
        if (embedded != null && path != null) {
            throw new StartRefusedException(
                    "a peer can have only one state machine: either the embedding application's or " + path);
        }
        Optional<String> problem = embedded == null ? Optional.empty() : MutableFields.problem(embedded);
        if (problem.isPresent()) {
            throw new StartRefusedException(problem.get());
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

    /**
     * Like {@link #load}, but keeps a failure for {@link #requireLoaded}. A peer without data cannot know yet whether its
     * cluster has stored code, which makes the file unnecessary.
     */
    void tryLoad() {
        try {
            load();
        } catch (StartRefusedException refused) {
            LOG.warn("{}; this peer will stop unless its cluster has stored code", refused.getMessage());
            failure = refused;
        }
    }

    /** Throws the failure of {@link #tryLoad}, if there was one. */
    void requireLoaded() throws StartRefusedException {
        StartRefusedException refused = failure;
        if (refused != null) {
            throw refused;
        }
    }

    /** Checks the loaded file, if there is one, before its first activation. Blocks. */
    void requireDeployable(MachineState state) throws StartRefusedException {
        MachineFile loaded = file;
        if (loaded != null) {
            requireDeployable(loaded, state);
        }
    }

    /** Rejects code with mutable fields, unless the cluster already stores it, as after a restore. Blocks. */
    void requireDeployable(MachineFile loaded, MachineState state) throws StartRefusedException {
        if (state.kept().stream()
                .anyMatch(kept -> kept.code().claimsToBeFrom(loaded.code().checksum()))) {
            return;
        }
        Optional<String> problem = loaded.mutableField();
        if (problem.isPresent()) {
            throw new StartRefusedException("cannot deploy " + path + ": " + problem.get());
        }
    }

    /** Frees the loaded file once the cluster runs stored code. From then on, this peer offers the stored code to
     * members that do not know of it yet.
     */
    void unload(MachineCode active) {
        file = null;
        offer = describe(active);
    }

    private static LocalMachine describe(MachineCode code) {
        return new LocalMachine(new Versions.Machine(code.name(), code.version()), code.checksum());
    }

    /** Returns the state machine that this peer reports to the other members, or null if it has none. */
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

    /**
     * Returns the reason why this peer must not apply the entries of a cluster in this state, or null if it may apply
     * them.
     */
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

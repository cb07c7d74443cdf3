package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineDriver;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs the state machine while a tool replays a Raft log. Not thread-safe. */
public final class ReplayDriver implements MachineDriver, AutoCloseable {
    /** The available information about how the peers applied the entries. */
    public interface History {
        /** For entries whose calls have all returned. A call that stalls in the replay is skipped. */
        History NONE = new History() {
            @Override
            public @Nullable String skipReason(long index) {
                return null;
            }

            @Override
            public boolean wasApplied(long index) {
                return false;
            }

            @Override
            public void superseded(long index) {}
        };

        /** Returns the reason why the peers skipped the calls of this entry, or null if they did not skip them. */
        @Nullable
        String skipReason(long index);

        /** Returns whether a peer may have applied the entry, so that the replay must not skip it. */
        boolean wasApplied(long index);

        /** See {@link MachineDriver#superseded}. */
        void superseded(long index);

        /** See {@link MachineJournal#contradicts}. */
        default boolean contradicts(long index, EntryAttempt.Effects effects) {
            return false;
        }
    }

    private final @Nullable MachineFile file;
    private final boolean runsKeptCode;
    private @Nullable StateMachine substitute;
    private final History history;
    private final CodeCache cache = new CodeCache(null);
    private final MachineWorker worker =
            new MachineWorker(MachineWorker.Limits.DEFAULT.raised(), MachineWorker.Serves.REPLAY);
    private volatile boolean ranOwn;
    private volatile boolean lacksCode;
    private volatile boolean ranOtherBuild;

    /**
     * Creates a driver.
     *
     * @param file the operator's own copy of the state machine; null if there is none
     * @param runsKeptCode whether the code in the store may run
     */
    public ReplayDriver(@Nullable MachineFile file, boolean runsKeptCode, History history) {
        this.file = file;
        this.runsKeptCode = runsKeptCode;
        this.history = history;
    }

    /** Returns a driver that calls one instance in place of whatever code was active. */
    public static ReplayDriver substituting(StateMachine instance, History history) {
        ReplayDriver driver = new ReplayDriver(null, false, history);
        driver.substitute = instance;
        return driver;
    }

    @Override
    public StateMachine resolve(Versions versions, @Nullable MachineCode code, Supplier<Bytes> jar) {
        ranOwn = code == null;
        StateMachine machine = substitute != null ? substitute : code == null ? own(versions) : kept(code, jar);
        Thread.currentThread().setContextClassLoader(machine.getClass().getClassLoader());
        return machine;
    }

    /** Returns whether the replay has failed because it was not given the code, or not allowed to run it. */
    public boolean lacksCode() {
        return lacksCode;
    }

    /**
     * Returns whether the operator's file ran in place of stored code that was built from the same file with a different
     * compiler or JSON library, and may therefore behave differently.
     */
    public boolean ranOtherBuild() {
        return ranOtherBuild;
    }

    private StateMachine own(Versions versions) {
        StateMachine own = file == null ? null : file.instance();
        Versions.Machine active = versions.machine();
        if (active != null && versions.mismatchWith(own) != null) {
            lacksCode = true;
            throw new FaultException("replaying the Raft log needs version " + active.version()
                    + " of the state machine " + active.name() + ": give it with --state-machine=FILE");
        }
        return MachineDriver.require(versions, own);
    }

    private StateMachine kept(MachineCode code, Supplier<Bytes> jar) {
        if (runsKeptCode) {
            return cache.get(code, jar);
        }
        if (file == null || !code.claimsToBeFrom(file.code().checksum())) {
            lacksCode = true;
            throw new FaultException("replaying the Raft log needs the state machine " + code.name()
                    + ": give the file that the cluster ran with --state-machine=FILE, or add --run-code to run the"
                    + " code in the backup, whose jar has the SHA-256 "
                    + MachineCode.abbreviate(code.restored().checksum()));
        }
        ranOtherBuild |= !code.digest().equals(file.code().digest());
        return file.instance();
    }

    @Override
    public <T> EntryAttempt<T> execute(long index, Supplier<EntryAttempt<T>> attempts) {
        String reason = history.skipReason(index);
        if (reason == null) {
            EntryAttempt<T> attempt = attempts.get();
            reason = worker.run(index, attempt);
            if (reason == null) {
                requireSameEffect(index, attempt.effects());
                return attempt;
            }
            if (history.wasApplied(index)) {
                throw new FaultException("the peers applied Raft log entry " + index + ", but in the replay " + reason);
            }
            cache.discard();
        }
        EntryAttempt<T> skipped = attempts.get();
        skipped.skip(reason);
        return skipped;
    }

    private void requireSameEffect(long index, EntryAttempt.@Nullable Effects effects) {
        if (ranOwn && effects != null && history.contradicts(index, effects)) {
            throw new FaultException("in the replay, Raft log entry " + index
                    + " has a different effect than it had on the peer; give the"
                    + " --state-machine that the peer ran last");
        }
    }

    @Override
    public void superseded(long index) {
        history.superseded(index);
    }

    @Override
    public void close() {
        worker.close();
    }
}

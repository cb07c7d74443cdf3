package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.logs.Sequences;
import io.cairn.store.machine.MachineState.Source;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Versions;
import io.cairn.store.row.TableOverlay;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands of one Raft log entry that raise the cluster version or the state machine's version, change the
 * state machine's code, or suspend or resume the state machine.
 */
public final class MachineRules {

    private final TableOverlay table;
    private final ClusterState entry;
    private final int checksum;
    private final MachineDriver driver;

    private Versions versions;
    private MachineState state;
    private boolean skipsEntry;

    /**
     * Creates the rules for one entry.
     *
     * @param entry the metadata before the entry, but with the entry's ID and time
     * @param checksum the store's running checksum before the entry
     */
    public MachineRules(
            TableOverlay table, ClusterState entry, int checksum, MachineState state, MachineDriver driver) {
        this.table = table;
        this.checksum = checksum;
        this.entry = entry;
        this.driver = driver;
        this.versions = entry.versions();
        this.state = state;
    }

    public Versions versions() {
        return versions;
    }

    public MachineState state() {
        return state;
    }

    /** Returns why the state machine must not be called now, or null if it may be called. */
    public @Nullable Reason obstacle() {
        return skipsEntry ? Reason.MACHINE_SUSPENDED : state.obstacle();
    }

    /**
     * Suspends the state machine from the start of this entry, because a call in the entry has stalled on every peer.
     */
    void skip(String reason) {
        skipsEntry = true;
        MachineRows.putReason(table, reason);
        set(state.skipping(index(), entry.timeMillis()));
    }

    /**
     * Raises the versions. An embedded state machine does not replace stored code that is active. It can replace stored
     * code that came from a restore and has not been activated.
     */
    void upgrade(int clusterVersion, Versions.@Nullable Machine machine) {
        Versions.Machine embedded = state.source() == Source.KEPT ? null : machine;
        versions = versions.raisedTo(clusterVersion, embedded);
        if (embedded != null && state.source() == Source.RESTORED) {
            set(state.with(Source.PEERS));
        }
    }

    void activate(ActivateCode command) {
        MachineCode code = command.code();
        Versions.Machine active = versions.machine();
        require(active == null || active.name().equals(code.name()));
        require(!command.automatic() || state.source() != Source.KEPT);
        require(new CodeRows(table).isComplete(code));
        versions = new Versions(versions.cluster(), new Versions.Machine(code.name(), code.version()));
        MachineState next = state.activating(new MachineState.Kept(code, index(), entry.timeMillis()));
        // Only an operator ends a suspension.
        set(command.automatic() ? next.with(state.suspension()) : next);
        CodeRows.retain(table, state.kept());
    }

    void suspend(Suspend command, long revision) {
        require(command.index() >= state.agreedIndex());
        Suspension old = state.suspension();
        if (old != null && old.diverged()) {
            set(state.with(new Suspension(
                    old.index(), old.timeMillis(), true, old.fence().with(command.fence()), old.chosen())));
            return;
        }
        // The fingerprint identifies this peer's copy of the diverged data. The store's running checksum is not enough,
        // because it covers only earlier entries, and the state machine may already have run in this entry. The
        // fingerprint therefore also includes the checksum of the state machine's writes.
        long fingerprint = (long) checksum << Integer.SIZE | Integer.toUnsignedLong(new MachineRows(table).checksum());
        MachineRows.put(table, new Suspension.Copy(fingerprint, revision, Sequences.last(table)));
        MachineRows.putReason(table, command.reason());
        set(state.with(new Suspension(index(), entry.timeMillis(), true, command.fence(), OptionalLong.empty())));
    }

    void choose(ChooseCopy command) {
        Suspension old = suspension(command.suspension());
        require(old.diverged());
        set(state.with(new Suspension(
                old.index(), old.timeMillis(), true, old.fence(), OptionalLong.of(command.fingerprint()))));
    }

    /** Ends the suspension that began at this index, and returns it. */
    Suspension resume(long index) {
        Suspension ended = suspension(index);
        require(!ended.diverged() || ended.chosen().isPresent());
        if (ended.discards(new MachineRows(table).copy())) {
            driver.superseded(index());
        }
        set(state.resuming(index()));
        return ended;
    }

    private Suspension suspension(long index) {
        Suspension current = state.suspension();
        require(current != null && current.index() == index);
        return Objects.requireNonNull(current);
    }

    private static void require(boolean condition) {
        CommandRejectedException.require(condition, Reason.MACHINE_CHANGED);
    }

    private void set(MachineState next) {
        state = next;
        MachineRows.put(table, next);
    }

    private long index() {
        return entry.lastEntry().index();
    }

    long nanoTime() {
        return driver.nanoTime();
    }

    /** Returns the instance of the active code. */
    StateMachine resolve(EntryAttempt<?> attempt) {
        MachineCode code = state.active();
        Supplier<Bytes> jar = () -> attempt.read(() -> new CodeRows(table).jar(Objects.requireNonNull(code)));
        try {
            EntryAttempt.Call load = new EntryAttempt.Call(
                    EntryAttempt.Call.Kind.CODE, Bytes.utf8(code == null ? "embedded" : code.toString()));
            return attempt.call(load, () -> driver.resolve(versions, code, jar));
        } catch (FaultException fault) {
            throw fault;
        } catch (RuntimeException | Error unloadable) {
            throw attempt.stalled(unloadable);
        }
    }
}

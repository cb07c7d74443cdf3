package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.command.Command;
import io.cairn.store.command.MachineControl;
import io.cairn.store.command.MachineControl.ActivateCode;
import io.cairn.store.command.MachineControl.ChooseCopy;
import io.cairn.store.command.MachineControl.Resume;
import io.cairn.store.command.MachineControl.StoreCode;
import io.cairn.store.command.MachineControl.Suspend;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.Overlay;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.logs.Sequences;
import io.cairn.store.machine.MachineState.Source;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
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
    private final Overlay overlay;
    private final TableOverlay table;
    private final StoreMetadata entry;
    private final MachineDriver driver;

    private Versions versions;
    private MachineState state;
    private boolean skipsEntry;

    /**
     * Creates the rules for one entry.
     *
     * @param entry the metadata before the entry, but with the entry's ID and time
     */
    public MachineRules(Overlay overlay, StoreMetadata entry, MachineState state, MachineDriver driver) {
        this.overlay = overlay;
        this.table = overlay.userData();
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
    public void upgrade(Command.Upgrade upgrade) {
        Versions.Machine embedded = state.source() == Source.KEPT ? null : upgrade.machine();
        versions = versions.raisedTo(upgrade.clusterVersion(), embedded);
        if (embedded != null && state.source() == Source.RESTORED) {
            set(state.with(Source.PEERS));
        }
    }

    /**
     * Applies a control command.
     *
     * @throws CommandRejectedException if the state has changed so that the command no longer applies
     */
    public void run(MachineControl command, EntryBudget budget) {
        if (command instanceof StoreCode store) {
            budget.take(store.content().length());
            table.put(
                    CodeRows.key(store.digest(), store.chunk()), store.content().unsafeArray());
        } else if (command instanceof ActivateCode activate) {
            activate(activate);
        } else if (command instanceof Suspend suspend) {
            suspend(suspend);
        } else if (command instanceof ChooseCopy choose) {
            choose(choose);
        } else if (command instanceof Resume resume) {
            resume(suspension(resume.suspension()));
        }
    }

    private void activate(ActivateCode command) {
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

    private void suspend(Suspend command) {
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
        long fingerprint =
                (long) entry.checksum() << Integer.SIZE | Integer.toUnsignedLong(new MachineRows(table).checksum());
        MachineRows.put(table, new Suspension.Copy(fingerprint, overlay.revision(), Sequences.last(table)));
        MachineRows.putReason(table, command.reason());
        set(state.with(new Suspension(index(), entry.timeMillis(), true, command.fence(), OptionalLong.empty())));
    }

    private void choose(ChooseCopy command) {
        Suspension old = suspension(command.suspension());
        require(old.diverged());
        set(state.with(new Suspension(
                old.index(), old.timeMillis(), true, old.fence(), OptionalLong.of(command.fingerprint()))));
    }

    private void resume(Suspension ended) {
        require(!ended.diverged() || ended.chosen().isPresent());
        if (ended.discards(new MachineRows(table).copy())) {
            driver.superseded(index());
        }
        set(state.resuming(index()));
    }

    private Suspension suspension(long index) {
        Suspension current = state.suspension();
        require(current != null && current.index() == index);
        return Objects.requireNonNull(current);
    }

    private static void require(boolean condition) {
        if (!condition) {
            throw new CommandRejectedException(Reason.MACHINE_CHANGED);
        }
    }

    private void set(MachineState next) {
        state = next;
        MachineRows.put(table, next);
    }

    private long index() {
        return entry.lastEntry().index();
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

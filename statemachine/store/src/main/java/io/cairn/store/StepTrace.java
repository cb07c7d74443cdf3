package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.AppliedStep.Target;
import io.cairn.store.AppliedStep.Write;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandText;
import io.cairn.store.command.Trait;
import io.cairn.store.keys.KeyOverlay;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.state.Overlay;
import io.cairn.store.timer.Timers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Collects the steps of one entry for a tool. A command that has parts appears as those parts. */
final class StepTrace {
    private final Overlay state;
    private final LogView logs;
    private final List<AppliedStep> steps = new ArrayList<>();
    private String user = "";

    /** Whether the step that ends next has run itself. It has not if it had parts, or its session knew the outcome. */
    private boolean ran;

    private long sequenceBefore;

    StepTrace(Overlay state) {
        this.state = state;
        this.logs = new LogView(state.rows()::userData);
    }

    List<AppliedStep> steps() {
        return steps;
    }

    void sentBy(String name) {
        user = name;
    }

    void begins() {
        ran = true;
        sequenceBefore = logs.lastSequence();
    }

    void isRepetition() {
        ran = false;
    }

    void ended(Object subject, Outcome outcome, KeyOverlay.Savepoint before) {
        if (!ran) {
            return;
        }
        ran = false;
        List<Write> writes = writes(before);
        if (subject instanceof TimerExecution.Due(TimerKind kind, Bytes id)) {
            if (kind == TimerKind.MACHINE || !writes.isEmpty()) {
                String text = kind == TimerKind.MACHINE ? "timer " + CommandText.shown(id) : "delayed-append";
                steps.add(new AppliedStep("", text, null, outcome, writes, checksum()));
            }
        } else if (subject instanceof Command command && !command.terms().has(Trait.HOUSEKEEPING)) {
            steps.add(new AppliedStep(user, command.describe(), command.machineCommand(), outcome, writes, checksum()));
        }
    }

    private List<Write> writes(KeyOverlay.Savepoint before) {
        List<Write> writes = new ArrayList<>();
        state.rows().userData().commandChanges().forEach((key, row) -> {
            if (UserDataRows.MACHINE_KEY.includes(key)) {
                writes.add(new Write(
                        Target.MACHINE_KEY,
                        UserDataRows.name(key),
                        0,
                        row.map(Bytes::unsafeWrap).orElse(null)));
            } else if (UserDataRows.MACHINE_TIMER.includes(key) && Timers.isIdKey(key)) {
                Timers.Timer timer = Timers.ofIdRow(key, row.orElse(null));
                Bytes due = row.isEmpty()
                        ? null
                        : Bytes.utf8(Instant.ofEpochMilli(timer.dueMillis()).toString());
                writes.add(new Write(Target.TIMER, timer.id(), 0, due));
            }
        });
        for (KeyOverlay.Change change : state.keys().changesSince(before)) {
            writes.add(new Write(
                    Target.SHARED_KEY,
                    change.key(),
                    0,
                    change.kv() == null ? null : change.kv().value()));
        }
        LogReader reader = logs.reader(LogSelector.prefix(""));
        for (Bookmark read = new Bookmark(sequenceBefore, reader.end()); read.after() < reader.end(); ) {
            read = reader.read(
                    read,
                    record -> writes.add(
                            new Write(Target.LOG, Bytes.utf8(record.log()), record.position(), record.value())));
        }
        return writes;
    }

    private int checksum() {
        CRC32C checksum = new CRC32C();
        state.rows().userData().commandChanges().forEach((key, row) -> {
            // The state machine's own checksum depends on all earlier steps.
            if (!LocalRows.includes(Family.USER_DATA, key.unsafeArray()) && !UserDataRows.MACHINE_STATE.includes(key)) {
                checksum.update(key.unsafeArray());
                row.ifPresent(checksum::update);
            }
        });
        return (int) checksum.getValue();
    }
}

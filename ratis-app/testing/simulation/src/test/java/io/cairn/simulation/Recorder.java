package io.cairn.simulation;

import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Scope;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.logs.Erase;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.Retain;
import io.cairn.store.logs.SettleJobs;
import io.cairn.store.logs.TakeJobs;
import io.cairn.store.logs.Trim;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.SubmitAll;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.timer.RestorePause;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Passes each entry to the model, and keeps the history from which a restore rebuilds it. */
final class Recorder implements Peer.Observer {
    final List<String> trace = new ArrayList<>();
    Model model = new Model();

    /** Runs once at the end of the next entry. */
    Consumer<Scope> inspection;

    private final Peer peer;
    private final Machine machine;
    private final Setup setup;
    private final Coverage coverage;
    private List<Consumer<Model>> history = new ArrayList<>();
    private Facts afterTimers;
    private long timerRows;
    private long commandRows;

    Recorder(Peer peer, Machine machine, Setup setup, Coverage coverage) {
        this.peer = peer;
        this.machine = machine;
        this.setup = setup;
        this.coverage = coverage;
        boolean isFinalized = peer.versions().hasV21();
        Facts empty = facts(false);
        record(first -> {
            first.isFinalized = isFinalized;
            first.facts = empty;
        });
    }

    void record(Consumer<Model> event) {
        history.add(event);
        event.accept(model);
    }

    List<Consumer<Model>> history() {
        return List.copyOf(history);
    }

    /** Call after the peer was restored from a backup with this history. */
    void restored(List<Consumer<Model>> ofBackup) {
        history = new ArrayList<>();
        model = new Model();
        ofBackup.forEach(this::record);
        long nowMillis = peer.nowMillis();
        Facts after = facts(false);
        RestorePause pause = peer.read(view -> view.logs().hold());
        record(restored -> restored.restored(nowMillis, after, pause));
    }

    @Override
    public void beforeCommand(Scope scope) {
        TableOverlay rows = scope.rows().userData();
        timerRows = rows.accesses();
        LogView logs = new LogView(() -> rows);
        afterTimers = peer.hasDueTimers() ? Facts.of(logs, rows, scope.timeMillis(), newRecords(logs)) : null;
        commandRows = -rows.accesses();
    }

    @Override
    public void afterCommand(Scope scope) {
        commandRows += scope.rows().userData().accesses();
        if (inspection != null) {
            inspection.accept(scope);
            inspection = null;
        }
    }

    @Override
    public void applied(Envelope sent, Outcome outcome) {
        Facts before = afterTimers;
        Facts after = facts(true);
        Map<String, Machine.Call> calls = machine.takeCalls();
        if (setup.isTraced) {
            trace.add("  %d ms, up to %d: %s%s -> %s"
                    .formatted(
                            after.timeMillis() % 10_000_000,
                            after.lastSequence(),
                            sent.command(),
                            sent.id() == null ? "" : " " + sent.id(),
                            outcome));
        }
        coverage.saw(sent.command(), outcome);
        if (model.isFinalized) {
            requireShort(
                    sent.command(),
                    Math.max(after.cursors().size(), model.facts.cursors().size()));
        }
        record(next -> next.apply(before, sent, outcome, calls, after));
    }

    /** The bounds are those of docs/internals/architecture.md, in terms of this run's limits. */
    private void requireShort(Command command, int cursors) {
        // A search doubles its steps through the sequence numbers that a restore has skipped.
        long perCursor = peer.history > 0 ? 540 : 40;
        long step =
                150 + 12L * InternalLimit.STEP_ROWS.get() + setup.limit("discard bytes") / 256 + perCursor * cursors;
        long timersMax = 2 * (step + InternalLimit.STEP_BYTES.get() / 32);
        Check.ENTRIES_ARE_SHORT.require(
                timerRows <= timersMax, () -> "the timers have used " + timerRows + " rows, of at most " + timersMax);
        long[] carried = {0};
        command.contains(action -> {
            carried[0] += switch (action) {
                case Append append ->
                    40L
                            + 30L * append.records().count()
                            + 10L * append.conditions().size() * EntryBudget.SCANNED_ROWS_MAX.get();
                case TakeJobs take ->
                    40L * (take.count() + take.ahead())
                            + 4
                                    * (setup.limit("prefix rows per read")
                                            + setup.limit("tag rows per read")
                                            + setup.limit("few logs"));
                case SettleJobs settle -> 20L * settle.settlements().size();
                case Submit _, SubmitAll _ -> 3 * step + 10L * EntryBudget.SCANNED_ROWS_MAX.get();
                case Trim _, DeleteLog _, Retain _, Erase _ -> step;
                default -> 40;
            };
            return false;
        });
        long commandMax = 2 * step + carried[0] + (command instanceof Erase ? 100L * InternalLimit.STEP_ROWS.get() : 0);
        Check.ENTRIES_ARE_SHORT.require(
                commandRows <= commandMax,
                () -> command + " has used " + commandRows + " rows, of at most " + commandMax);
    }

    private Facts facts(boolean withRecords) {
        return peer.read(view -> Facts.of(
                view.logs(),
                view.machine().table(),
                view.timeMillis(),
                withRecords ? newRecords(view.logs()) : List.of()));
    }

    private List<LogView.LogRecord> newRecords(LogView logs) {
        List<LogView.LogRecord> appended = new ArrayList<>();
        LogReader reader = logs.reader(LogSelector.prefix(""));
        Bookmark at = new Bookmark(model.facts.lastSequence(), reader.end());
        while (at.after() < reader.end()) {
            at = reader.read(at, appended::add);
        }
        return appended;
    }
}

package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.cluster.AlarmRules;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.entry.EntryBudget;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.MachineTimers;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.InternalLimit;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Tenant;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.state.State;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the timers that are due at the time of an entry. Each {@link TimerKind} gets a share of the entry, so none starves another. */
final class TimerExecution {
    private static final Logger LOG = LoggerFactory.getLogger(TimerExecution.class);

    /** The maximum number of timers of a kind per entry. The others wait, so that a backlog does not delay the clients' commands. */
    private static final InternalLimit TIMERS_PER_ENTRY_MAX = new InternalLimit("timers per entry", 1000, 1);

    /** The same for the retention of logs, whose timers each read several chunks. */
    private static final InternalLimit EXPIRIES_PER_ENTRY_MAX = new InternalLimit("expiries per entry", 16, 1);

    /** The kinds of rows that decide when the next timer is due. */
    private static final Set<UserDataRows> SCHEDULING = EnumSet.of(UserDataRows.FAILED_TIMER, UserDataRows.HOLD);

    static {
        Stream.of(TimerKind.values()).forEach(kind -> SCHEDULING.add(kind.rows));
    }

    /** A timer that is being fired. */
    record Due(TimerKind kind, Bytes id) {}

    private final EntryRules rules;
    private final TableOverlay table;
    private final EntryBudget budget;
    private final AtomicSteps steps;
    private final long nowMillis;
    private final Predicate<State> isLast;

    TimerExecution(EntryRules rules, AtomicSteps steps, Execution.Context entry) {
        this.rules = rules;
        this.table = rules.state().rows().userData();
        this.budget = rules.budget();
        this.steps = steps;
        this.nowMillis = entry.metadata().timeMillis();
        this.isLast = entry.isLast();
    }

    /** Returns the earliest time at which {@link #fireDue} has work to do, or {@link Timers#NEVER}. */
    static long nextDueMillis(RowTable table, ClusterMetadata clusterMetadata, MachineState machine) {
        if (!AlarmRules.allowsTimers(clusterMetadata)) {
            return Timers.NEVER;
        }
        if (MachineTimers.isResolving(table)) {
            return 0;
        }
        RestorePause pause = RestorePause.of(table);
        long next = Timers.NEVER;
        for (TimerKind kind : TimerKind.values()) {
            if (kind.mayFire(pause, () -> machine.obstacle() == null)) {
                long due = kind.onFailure == TimerKind.OnFailure.KEEP && clusterMetadata.alarmed(Alarm.Type.NOSPACE)
                        ? Timers.nextDueWithoutSpace(table, kind.rows)
                        : Timers.nextDue(table, kind.rows);
                next = due == Timers.NEVER ? next : Math.min(next, due - kind.leadMillis(table));
            }
        }
        return next;
    }

    /** Returns whether the entry may have changed when the next timer of any kind is due. */
    static boolean isNextDueChangedBy(TableOverlay entry) {
        for (Bytes key : entry.changes().keySet()) {
            if (SCHEDULING.contains(UserDataRows.of(key))) {
                return true;
            }
        }
        return false;
    }

    /** Fires the timers that are due at the time of the entry, unless an alarm or a restore has paused them. */
    void fireDue(ClusterMetadata clusterMetadata) {
        if (!AlarmRules.allowsTimers(clusterMetadata)) {
            return;
        }
        RestorePause pause = RestorePause.of(table);
        for (TimerKind kind : TimerKind.values()) {
            boolean isResolving = kind.onFailure == TimerKind.OnFailure.KEEP
                    && rules.machineTimers().resolveNext();
            if (!isResolving && kind.mayFire(pause, () -> rules.machineRules().obstacle() == null)) {
                fire(kind, !clusterMetadata.alarmed(Alarm.Type.NOSPACE));
            }
        }
    }

    private void fire(TimerKind kind, boolean hasSpace) {
        Timers queue = new Timers(table, kind.rows, budget::take);
        long dueMillis = nowMillis + kind.leadMillis(table);
        if (!queue.mayBeDue(dueMillis)) {
            return;
        }
        if (hasSpace) {
            queue.stopWaiting();
        }
        long share = rules.machineRules().versions().hasV21()
                ? budget.used() + InternalLimit.STEP_BYTES.get()
                : Long.MAX_VALUE;
        // Half of the entry's memory budget is reserved for the clients' commands.
        long usedMax = Math.min(share, budget.limit().bytes() / 2);
        boolean isCostly =
                kind == TimerKind.EXPIRY && rules.machineRules().versions().hasV21();
        for (Timers.Timer timer :
                queue.dueWithoutSpace(dueMillis, (isCostly ? EXPIRIES_PER_ENTRY_MAX : TIMERS_PER_ENTRY_MAX).get())) {
            if (budget.used() > usedMax || isLast.test(rules.state().state()) || !fire(kind, queue, timer)) {
                break;
            }
        }
        queue.advance();
    }

    /** Fires one timer. Returns false if the entry has too little budget left for the timer, which then stays due. */
    private boolean fire(TimerKind kind, Timers queue, Timers.Timer timer) {
        if (!queue.take(timer)) {
            return true;
        }
        Outcome outcome = steps.run(new Due(kind, timer.id()), Tenant.ADMIN, () -> {
            kind.fire(rules, timer.id());
            return new Outcome.Published(rules.state().keys().revision());
        });
        if (isRejected(outcome, Outcome.Reason.ENTRY_FULL)) {
            queue.restore(timer);
            return false;
        }
        if (outcome instanceof Outcome.Failure) {
            switch (kind.onFailure) {
                case DROP -> LOG.warn("the expiry of {} failed: {}", timer.id(), outcome);
                case POSTPONE -> postpone(kind, timer, outcome);
                case KEEP -> keep(queue, timer, outcome);
            }
        }
        return true;
    }

    private static boolean isRejected(Outcome outcome, Outcome.Reason reason) {
        return outcome instanceof Outcome.Rejected rejected && rejected.reason() == reason;
    }

    private void postpone(TimerKind kind, Timers.Timer timer, Outcome outcome) {
        LOG.warn("a timer of the kind {} failed, and is tried again in a minute: {}", kind, outcome);
        new Timers(table, kind.rows, _ -> {}).schedule(timer.id(), nowMillis + TimeUnit.MINUTES.toMillis(1));
    }

    private void keep(Timers queue, Timers.Timer timer, Outcome outcome) {
        if (isRejected(outcome, Outcome.Reason.NO_SPACE)) {
            queue.waitForSpace(timer);
        } else if (rules.machineRules().versions().hasV11()) {
            rules.machineTimers().keepFailed(timer);
            LOG.warn(
                    "the timer {} failed and changed nothing; it is kept for a retry: {}",
                    timer.id(),
                    rules.machine().failed(timer.id(), outcome));
        } else {
            LOG.warn(
                    "the timer {} failed, changed nothing and will not run again: {}",
                    timer.id(),
                    rules.machine().failed(timer.id(), outcome));
        }
    }
}

package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.model.Alarm;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.StoredResults;
import io.cairn.store.timer.RestorePause;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The kinds of timers, in the order in which an entry fires them. */
enum TimerKind {
    WAKE(
            UserDataRows.LOG_WAKE,
            _ -> false,
            OnFailure.DROP,
            (rules, id) -> rules.logs().retention().wake(id)),
    WALK(
            UserDataRows.PREFIX_WALK,
            _ -> false,
            OnFailure.DROP,
            (rules, id) -> rules.logs().retention().walk(id)),
    EXPIRY(
            UserDataRows.LOG_EXPIRY,
            RestorePause::expiry,
            OnFailure.DROP,
            (rules, id) -> rules.logs().retention().expire(id)),
    SWEEP(
            UserDataRows.LOG_SWEEP,
            _ -> false,
            OnFailure.DROP,
            (rules, id) -> rules.logs().sweep(id)),
    SKIP(
            UserDataRows.QUEUE_SWEEP,
            _ -> false,
            OnFailure.DROP,
            (rules, id) -> rules.logs().sweepQueue(id)),
    IDEMPOTENCY(
            UserDataRows.IDEMPOTENCY_EXPIRY,
            _ -> false,
            OnFailure.DROP,
            (rules, id) -> rules.idempotencyKeys().expire(id)),
    RESULTS(
            UserDataRows.RESULT_SWEEP,
            _ -> false,
            OnFailure.POSTPONE,
            (rules, id) -> new StoredResults(rules.state().rows(), rules.budget()).sweep(id)),
    DELAY(
            UserDataRows.DELAY_TIMER,
            RestorePause::timers,
            OnFailure.POSTPONE,
            (rules, id) -> rules.logs().appendDue(id)),
    MACHINE(
            UserDataRows.MACHINE_TIMER,
            RestorePause::timers,
            OnFailure.KEEP,
            (rules, id) -> rules.machine().fire(id, !rules.cluster().metadata().alarmed(Alarm.Type.NOSPACE)));

    /** What becomes of a timer whose action fails. */
    enum OnFailure {
        DROP,
        /** Its work was promised, so it fires again later. */
        POSTPONE,
        /** It waits for space or for an operator. */
        KEEP
    }

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Predicate<RestorePause> isPaused;

    @SuppressWarnings("ImmutableEnumChecker")
    private final BiConsumer<EntryRules, Bytes> action;

    final UserDataRows rows;
    final OnFailure onFailure;

    TimerKind(
            UserDataRows rows,
            Predicate<RestorePause> isPaused,
            OnFailure onFailure,
            BiConsumer<EntryRules, Bytes> action) {
        this.rows = rows;
        this.isPaused = isPaused;
        this.onFailure = onFailure;
        this.action = action;
    }

    /** @param isMachineReady whether the state machine may be called */
    boolean mayFire(RestorePause pause, BooleanSupplier isMachineReady) {
        return !isPaused.test(pause) && (this != MACHINE || isMachineReady.getAsBoolean());
    }

    /** Returns how long before their stored time the timers fire. */
    long leadMillis(RowTable table) {
        return this == IDEMPOTENCY ? IdempotencyKeys.shorteningMillis(table) : 0;
    }

    void fire(EntryRules rules, Bytes id) {
        action.accept(rules, id);
    }
}

package io.cairn.simulation;

import io.cairn.store.cluster.ReleaseHold;
import io.cairn.store.sessions.RetainIdempotencyKeys;
import java.util.function.Consumer;

/** What a step of a script does. A run leaves out a random part of these. */
enum StepKind {
    APPEND(30, run -> run.writers.append()),
    CONDITIONAL_APPEND(6, run -> run.writers.conditionalAppend()),
    TRANSACTION(5, run -> run.writers.transaction()),
    BATCH(4, run -> run.writers.batch()),
    BURST(2, run -> run.writers.burst()),
    DELAY(5, run -> run.writers.delay()),
    CANCEL(2, run -> run.writers.cancel()),
    SUBMIT(8, run -> run.writers.submit()),
    CHANGE_KEYS(4, run -> run.writers.changeKeys()),
    RETRY(5, run -> run.writers.retry()),
    HANG(2, run -> run.writers.hang()),
    WAIT(14, run -> run.advance(run.dice.of(5, 50, 500, 1500, 4000))),
    TRIM(6, run -> run.operator.trim()),
    DELETE_LOG(2, run -> run.operator.deleteLog()),
    RETAIN(5, run -> run.operator.retain()),
    RETAIN_PREFIX(6, run -> run.operator.retainPrefix()),
    INHERIT(1, run -> run.operator.inherit()),
    REDACT(6, run -> run.operator.redact()),
    ERASE(5, run -> run.operator.erase()),
    PURGE(3, run -> run.operator.purge()),
    SHORTEN_KEYS(1, run -> run.peer.apply(new RetainIdempotencyKeys(1000))),
    START_CONSUMER(10, run -> run.consumers.start()),
    STOP_CONSUMER(2, run -> run.consumers.stop()),
    CRASH_CONSUMER(2, run -> run.consumers.crash()),
    READ_BY_CURSOR(4, run -> run.consumers.readByCursor()),
    SKIP_REMOVED(4, run -> run.consumers.skipRemoved()),
    MANAGE_CURSOR(4, run -> run.consumers.manage()),
    LOSE_MESSAGES(2, run -> run.consumers.toggleLosses()),
    OUTAGE(1, run -> run.operator.outage()),
    QUOTA(2, run -> run.operator.toggleQuota()),
    PERMISSION(2, run -> run.operator.togglePermission()),
    CLOCK_STEP(2, run -> run.operator.stepClock()),
    FINALIZE(2, run -> run.operator.finalizeUpgrade()),
    RELEASE(1, run -> run.peer.apply(new ReleaseHold())),
    BACKUP(3, run -> run.operator.backUp()),
    RESTORE(2, run -> run.operator.restore()),
    CRASH_PEER(1, run -> run.checks.requireSameAfter(run.peer::crash)),
    INSTALL_SNAPSHOT(1, run -> run.operator.install());

    final int weight;

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    final Consumer<Simulation> action;

    StepKind(int weight, Consumer<Simulation> action) {
        this.weight = weight;
        this.action = action;
    }

    /** Returns the share of the runs that have this kind. Those that reopen the database take as long as a whole run. */
    double share() {
        return switch (this) {
            case APPEND, WAIT -> 1;
            case RESTORE, CRASH_PEER, INSTALL_SNAPSHOT, BACKUP -> 0.15;
            default -> 0.6;
        };
    }
}

package io.cairn.json;

import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.time.Instant;

/**
 * A timer of a {@link TypedJsonMachine}. Implement it as a record with the code that runs when the timer is due. The
 * timer's ID consists of the record's name and its JSON, so equal records are the same timer. The ID must not exceed
 * 1,024 bytes.
 *
 * <pre>{@code
 * record Expire(String seat) implements JsonTimer {
 *     public void onTimer(Transaction transaction) {
 *         transaction.delete(Bytes.utf8("reserved/" + seat));
 *     }
 * }
 *
 * new Expire("1A").schedule(transaction, transaction.time().plusSeconds(600));
 * }</pre>
 */
public interface JsonTimer {
    /**
     * Called when the timer is due. This method runs on every peer, under the rules of {@link StateMachine#onTimer}.
     */
    void onTimer(Transaction transaction);

    /** Schedules this timer, replacing any equal timer. See {@link Transaction#schedule}. */
    default void schedule(Transaction transaction, Instant at) {
        TimerIds.ofVersion11(this).ifPresent(transaction::cancel);
        transaction.schedule(TimerIds.of(this), at);
    }

    /** Cancels this timer if it is pending or has failed. See {@link Transaction#cancel}. */
    default void cancel(Transaction transaction) {
        TimerIds.ofVersion11(this).ifPresent(transaction::cancel);
        transaction.cancel(TimerIds.of(this));
    }
}

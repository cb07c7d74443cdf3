package io.cairn.json;

import io.cairn.common.Preview;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.time.Instant;

/**
 * A timer of a {@link TypedJsonMachine}: a record with the code that runs when it is due. Its name and its JSON are the timer's ID, so equal records are the
 * same timer, and it must have at most 1,024 bytes.
 */
@Preview
public interface JsonTimer {
    /** Runs on every peer, under the rules of {@link StateMachine#onTimer}. */
    void onTimer(Transaction transaction);

    /** See {@link Transaction#schedule}. */
    default void schedule(Transaction transaction, Instant at) {
        transaction.schedule(RequestCodecs.of(getClass()).encodeNamed(this), at);
    }

    /** See {@link Transaction#cancel}. */
    default void cancel(Transaction transaction) {
        transaction.cancel(RequestCodecs.of(getClass()).encodeNamed(this));
    }
}

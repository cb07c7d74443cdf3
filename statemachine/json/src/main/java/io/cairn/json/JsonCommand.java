package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * A command of a {@link TypedJsonMachine}: a record with the code that applies it.
 *
 * @param <R> its result; see {@link JsonRequest}
 */
@Preview
public interface JsonCommand<R> extends JsonRequest<R> {
    /** Runs on every peer, under the rules of {@link StateMachine#apply}. */
    R apply(Transaction transaction);

    @Override
    default Bytes encoded() {
        return RequestCodecs.of(getClass()).encodeNamed(this);
    }
}

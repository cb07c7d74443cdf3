package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;

/**
 * A query of a {@link TypedJsonMachine}: a record with the code that answers it.
 *
 * @param <R> its result; see {@link JsonRequest}
 */
@Preview
public interface JsonQuery<R> extends JsonRequest<R> {
    /** Runs on one peer, under the rules of {@link StateMachine#query}. */
    R query(Keys keys);

    @Override
    default Bytes encoded() {
        return RequestCodecs.of(getClass()).encodeNamed(this);
    }
}

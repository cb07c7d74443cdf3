package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Request;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;

/**
 * A query of a {@link TypedJsonMachine}. Implement it as a record whose components are the query's arguments.
 *
 * @param <R> the type of the result, which {@link RecordCodec} must support, or {@link Void} if there is none
 */
public interface JsonQuery<R> extends Request<R> {
    /**
     * Runs this query and returns its result. This method runs on one peer, under the rules of
     * {@link StateMachine#query}.
     */
    R query(Keys keys);

    @Override
    default Bytes encoded() {
        return RequestCodecs.of(getClass()).named().encode(this);
    }

    @Override
    default R decodeResult(Bytes result) {
        return RequestCodecs.of(getClass()).decodeResult(result);
    }
}

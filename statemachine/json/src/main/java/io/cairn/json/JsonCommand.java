package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Request;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * A command of a {@link TypedJsonMachine}. Implement it as a record whose components are the command's arguments.
 *
 * @param <R> the type of the result, which {@link RecordCodec} must support, or {@link Void} if there is none
 */
public interface JsonCommand<R> extends Request<R> {
    /**
     * Applies this command and returns its result. This method runs on every peer, under the rules of
     * {@link StateMachine#apply}.
     */
    R apply(Transaction transaction);

    @Override
    default Bytes encoded() {
        return RequestCodecs.of(getClass()).named().encode(this);
    }

    @Override
    default R decodeResult(Bytes result) {
        return RequestCodecs.of(getClass()).decodeResult(result);
    }
}

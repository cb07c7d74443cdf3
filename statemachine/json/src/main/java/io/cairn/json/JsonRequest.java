package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.common.Request;

/**
 * A record that is sent as its JSON, and whose result is the JSON of {@code R}. Implement {@link JsonCommand} or {@link JsonQuery} for a
 * {@link TypedJsonMachine}, or this interface for the commands and queries of a {@link JsonMachine}.
 *
 * @param <R> the result: any type that {@link JsonCodec} accepts, such as a record or {@code List<Seat>}; {@link Void} for none
 */
@Preview
public interface JsonRequest<R> extends Request<R> {
    @Override
    default Bytes encoded() {
        return RequestCodecs.of(getClass()).encode(this);
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"
    }) // The codec is that of R, and the result is null only if the state machine returned null.
    default R decodeResult(Bytes result) {
        return (R) RequestCodecs.of(getClass()).decodeResult(result);
    }
}

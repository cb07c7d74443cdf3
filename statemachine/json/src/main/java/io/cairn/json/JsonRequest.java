package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.common.Request;

/**
 * A command or query that is sent as JSON, and whose result is decoded from JSON. Implementations are records.
 * Implement {@link JsonCommand} or {@link JsonQuery} for a {@link TypedJsonMachine}, or this interface for the commands
 * and queries of a {@link JsonMachine}.
 *
 * @param <R> the type of the result. It can be any type that {@link JsonCodec} accepts, such as a record or
 *     {@code List<Seat>}. Use {@link Void} if there is no result.
 */
@Preview
public interface JsonRequest<R> extends Request<R> {
    @Override
    default Bytes encoded() {
        return JsonCodec.ofRequest(getClass()).encode(this);
    }

    @Override
    @SuppressWarnings({"unchecked", "NullAway"
    }) // The codec is that of R, and the result is null only if the state machine returned null.
    default R decodeResult(Bytes result) {
        return (R) JsonCodec.ofResult(getClass())
                .map(codec -> codec.decodeNullable(result))
                .orElse(null);
    }
}

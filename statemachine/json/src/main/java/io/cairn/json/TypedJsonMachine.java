package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A {@link StateMachine} whose commands, queries and timers are records that contain their own code, so that the compiler checks the result
 * of each. It speaks the same JSON as a {@link JsonMachine}, and rejects the same input.
 *
 * <pre>{@code
 * public final class Counter extends TypedJsonMachine {
 *     static final TypedKeys<String, Long> COUNTS = new TypedKeys<>("count/", Codec.STRING, Codec.LONG);
 *
 *     public record Increment(String name) implements JsonCommand<Long> {
 *         public Long apply(Transaction transaction) {
 *             long count = COUNTS.get(transaction, name).orElse(0L) + 1;
 *             COUNTS.put(transaction, name, count);
 *             return count;
 *         }
 *     }
 *
 *     public Counter() {
 *         super(Increment.class);
 *     }
 * }
 *
 * long visits = client.machine().submit(new Counter.Increment("visits"));
 * }</pre>
 */
@Preview
public abstract class TypedJsonMachine implements StateMachine {
    private static final List<Class<?>> KINDS = List.of(JsonCommand.class, JsonQuery.class, JsonTimer.class);

    /** The codecs, by the interface in {@link #KINDS}. */
    private final Map<Class<?>, JsonCodec<?>> codecs = new HashMap<>();

    /**
     * @param types the commands, the queries and the timers, in any order; leave out those that the state machine does not have. Each is one
     *     record, or a sealed interface of records, that implements {@link JsonCommand}, {@link JsonQuery} or {@link JsonTimer}
     * @throws IllegalArgumentException if a type is none of these or the second of its kind, or if {@link JsonCodec#of} refuses it or a result
     */
    protected TypedJsonMachine(Class<?>... types) {
        for (Class<?> type : types) {
            List<Class<?>> variants = Variants.of(type);
            Class<?> kind = KINDS.stream()
                    .filter(candidate -> variants.stream().allMatch(candidate::isAssignableFrom))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            type.getSimpleName() + " must implement JsonCommand, JsonQuery or JsonTimer"));
            if (codecs.put(kind, JsonCodec.of(type).strict()) != null) {
                throw new IllegalArgumentException(type.getSimpleName() + " is the second " + kind.getSimpleName()
                        + "; pass a sealed interface that both implement");
            }
            variants.forEach(RequestCodecs::of);
        }
    }

    @Override
    public final Bytes apply(Bytes command, Transaction transaction) {
        JsonCommand<?> decoded =
                (JsonCommand<?>) Requests.decodeCommand(codec(JsonCommand.class, "commands"), command, transaction);
        return RequestCodecs.of(decoded.getClass()).encodeResult(decoded.apply(transaction));
    }

    @Override
    public final Bytes query(Bytes query, Keys keys) {
        JsonQuery<?> decoded = (JsonQuery<?>) Requests.decode(codec(JsonQuery.class, "queries"), query);
        return RequestCodecs.of(decoded.getClass()).encodeResult(decoded.query(keys));
    }

    @Override
    public final void onTimer(Bytes id, Transaction transaction) {
        ((JsonTimer) Requests.decode(codec(JsonTimer.class, "timers"), id)).onTimer(transaction);
    }

    private JsonCodec<?> codec(Class<?> kind, String plural) {
        JsonCodec<?> codec = codecs.get(kind);
        if (codec == null) {
            throw new Rejection("this state machine has no " + plural);
        }
        return codec;
    }
}

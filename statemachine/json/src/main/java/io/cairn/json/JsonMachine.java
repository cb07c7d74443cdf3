package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * A {@link StateMachine} whose commands, queries and results are records, which are sent as JSON in the format of
 * {@link JsonCodec}. The same rules apply as to any state machine. For new code, use {@link TypedJsonMachine}.
 *
 * <pre>{@code
 * public final class Counter extends JsonMachine<Counter.Add, Void> {
 *     static final TypedKeys<String, Long> COUNTS = new TypedKeys<>("count/", Codec.STRING, Codec.LONG);
 *
 *     public record Add(String name, long amount) {}
 *
 *     public Counter() {
 *         super(Add.class, Void.class);
 *     }
 *
 *     protected Object apply(Add command, Transaction transaction) {
 *         long count = COUNTS.get(transaction, command.name()).orElse(0L) + command.amount();
 *         COUNTS.put(transaction, command.name(), count);
 *         return count;
 *     }
 * }
 * }</pre>
 *
 * <p>The state machine rejects a command or query that is not valid JSON for its type, that has an unknown component,
 * or whose constructor throws. It also rejects a command with too many values for the peers' memory.
 *
 * @param <C> the type of the commands, which is a record or a sealed interface of records
 * @param <Q> the type of the queries, which is a record, a sealed interface of records, or {@link Void} if there are
 *     none
 */
public abstract class JsonMachine<C, Q> implements StateMachine {
    private final JsonCodec<C> commands;
    private final JsonCodec<Q> queries;

    /**
     * Creates a state machine for the given command and query classes.
     *
     * @throws IllegalArgumentException if {@link JsonCodec#of} rejects one of them
     */
    protected JsonMachine(Class<C> commands, Class<Q> queries) {
        this.commands = JsonCodec.of(commands).failingOnUnknown();
        this.queries = JsonCodec.of(queries).failingOnUnknown();
    }

    /**
     * Runs a decoded command, under the rules of {@link StateMachine#apply}.
     *
     * @return the result, which is a record or anything else that {@link JsonCodec} can encode
     */
    protected abstract Object apply(C command, Transaction transaction);

    /**
     * Runs a decoded query, under the rules of {@link StateMachine#query}. The default implementation rejects every
     * query.
     *
     * @return the result, which is a record or anything else that {@link JsonCodec} can encode
     */
    protected Object query(Q query, Keys keys) {
        return StateMachine.super.query(Bytes.EMPTY, keys);
    }

    @Override
    public final Bytes apply(Bytes command, Transaction transaction) {
        return JsonMapping.write(apply(Requests.decodeCommand(commands, command, transaction), transaction));
    }

    @Override
    public final Bytes query(Bytes query, Keys keys) {
        return JsonMapping.write(query(Requests.decode(() -> queries.decode(query)), keys));
    }
}

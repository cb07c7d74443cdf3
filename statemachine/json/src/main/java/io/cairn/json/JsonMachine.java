package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * A {@link StateMachine} whose commands, queries and results are records, sent as the JSON of {@link JsonCodec}. The
 * same rules apply as to any state machine.
 *
 * <p>A command or query that is not valid JSON of its type, or that has an unknown component, is rejected. So is one
 * whose constructor throws.
 *
 * @param <C> the commands: a record, or a sealed interface of records
 * @param <Q> the queries, likewise; {@link Void} if there are none
 */
public abstract class JsonMachine<C, Q> implements StateMachine {
    private final JsonCodec<C> commands;
    private final JsonCodec<Q> queries;

    /** Takes the classes of the type parameters. */
    protected JsonMachine(Class<C> commands, Class<Q> queries) {
        this.commands = JsonCodec.of(commands).strict();
        this.queries = JsonCodec.of(queries).strict();
    }

    /** See {@link StateMachine#apply}. Returns a record, or anything else that {@link JsonCodec} can encode. */
    protected abstract Object apply(C command, Transaction transaction);

    /** See {@link StateMachine#query}. Returns a record, or anything else that {@link JsonCodec} can encode. */
    protected Object query(Q query, Keys keys) {
        return StateMachine.super.query(Bytes.EMPTY, keys);
    }

    @Override
    public final Bytes apply(Bytes command, Transaction transaction) {
        return JsonCodec.write(apply(decode(commands, command), transaction));
    }

    @Override
    public final Bytes query(Bytes query, Keys keys) {
        return JsonCodec.write(query(decode(queries, query), keys));
    }

    private static <V> V decode(JsonCodec<V> codec, Bytes json) {
        try {
            return codec.decode(json);
        } catch (IllegalArgumentException malformed) {
            for (Throwable cause = malformed; cause != null; cause = cause.getCause()) {
                if (cause instanceof Rejection byConstructor) {
                    throw byConstructor;
                }
                // Jackson wraps even these, which must not become a rejection on one peer only.
                if (cause instanceof VirtualMachineError error) {
                    throw error;
                }
            }
            throw new Rejection(String.valueOf(malformed.getMessage()));
        }
    }
}

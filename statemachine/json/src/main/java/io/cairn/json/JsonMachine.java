package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;

/**
 * A {@link StateMachine} whose commands, queries and results are records, sent as the JSON of {@link JsonCodec}. The
 * same rules apply as to any state machine.
 *
 * <p>A command or query that is not valid JSON of its type, or that has an unknown component, is rejected. So is one
 * whose constructor throws, and a command with too many values for the peers' memory.
 *
 * @param <C> the commands: a record, or a sealed interface of records
 * @param <Q> the queries, likewise; {@link Void} if there are none
 */
public abstract class JsonMachine<C, Q> implements StateMachine {
    private final JsonCodec<C> commands;
    private final JsonCodec<Q> queries;

    /**
     * Takes the classes of the type parameters.
     *
     * @throws IllegalArgumentException if {@link JsonCodec#of} refuses one of them
     */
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
        return JsonMapping.write(apply(Requests.decodeCommand(commands, command, transaction), transaction));
    }

    @Override
    public final Bytes query(Bytes query, Keys keys) {
        return JsonMapping.write(query(Requests.decode(queries, query), keys));
    }
}

package io.cairn.json;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A {@link StateMachine} whose commands, queries and timers are records that contain their own code. The compiler can
 * therefore check the result type of each command and query. Each record is sent with its name, as in
 * {@code {"Increment": {"name": "visits"}}}. If the state machine has only one command, clients may omit its name and
 * send {@code {"name": "visits"}}. The same applies if it has only one query. A record that implements a sealed
 * interface always needs its name. The encoding is that of {@link RecordCodec}. A command or query is rejected if it is not valid JSON for its type, if its constructor throws, or if it would take too much memory once it is decoded.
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
public abstract class TypedJsonMachine implements StateMachine {
    /** The heap that a decoded query may take. Several queries run at the same time, outside the budget of an entry. */
    private static final long QUERY_HEAP_BYTES_MAX = 4 << 20;

    private final NamedRecords commands = new NamedRecords("commands");
    private final NamedRecords queries = new NamedRecords("queries");
    private final NamedRecords timers = new NamedRecords("timers");

    /**
     * Creates a state machine with the given commands, queries and timers. A command or query that is not listed is
     * rejected. A timer that is not listed fails when it is due.
     *
     * @param types the classes of all commands, queries and timers, in any order. Each class is a record that
     *     implements {@link JsonCommand}, {@link JsonQuery} or {@link JsonTimer}, or a sealed interface of such
     *     records.
     * @throws IllegalArgumentException if a record implements none of these interfaces, if two records of the same kind
     *     have the same name, or if {@link RecordCodec#of} rejects a record or its result type
     */
    protected TypedJsonMachine(Class<?>... types) {
        Stream.of(types)
                .flatMap(type -> Variants.of(type).stream())
                .distinct()
                .forEach(type -> kindOf(type).add(type));
    }

    private NamedRecords kindOf(Class<?> type) {
        if (JsonCommand.class.isAssignableFrom(type)) {
            return commands;
        }
        if (JsonQuery.class.isAssignableFrom(type)) {
            return queries;
        }
        if (JsonTimer.class.isAssignableFrom(type)) {
            return timers;
        }
        throw new IllegalArgumentException(
                type.getSimpleName() + " must implement JsonCommand, JsonQuery or JsonTimer");
    }

    @Override
    public final Bytes apply(Bytes command, Transaction transaction) {
        JsonCommand<?> decoded = (JsonCommand<?>) commands.decode(command, transaction.memoryLimit());
        return RequestCodecs.of(decoded.getClass()).encodeResult(decoded.apply(transaction));
    }

    @Override
    public final Bytes query(Bytes query, Keys keys) {
        JsonQuery<?> decoded = (JsonQuery<?>) queries.decode(query, QUERY_HEAP_BYTES_MAX);
        return RequestCodecs.of(decoded.getClass()).encodeResult(decoded.query(keys));
    }

    @Override
    public final void onTimer(Bytes id, Transaction transaction) {
        timer(id).onTimer(transaction);
    }

    private JsonTimer timer(Bytes id) {
        return (JsonTimer) timers.decode(id, Long.MAX_VALUE);
    }

    @Override
    public final void checkTimer(Bytes id) {
        JsonTimer timer = timer(id);
        if (!TimerIds.of(timer).equals(id) && !TimerIds.ofVersion11(timer).equals(Optional.of(id))) {
            throw new Rejection("its ID would become " + TimerIds.of(timer).text() + ", so it could not be cancelled");
        }
    }

    @Override
    public final String nameOfCommand(Bytes command) {
        return commands.nameOf(command);
    }

    @Override
    public final String nameOfQuery(Bytes query) {
        return queries.nameOf(query);
    }

    @Override
    public final String nameOfTimer(Bytes id) {
        return timers.nameOf(id);
    }
}

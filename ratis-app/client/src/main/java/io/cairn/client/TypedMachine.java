package io.cairn.client;

import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Results;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's state machine, for commands or queries of one type. Blocks and fails like {@link Machine}. Thread-safe
 * if its codecs are. If a command's result cannot be decoded, the call fails with INTERNAL, and {@link CairnException#applied()} is YES.
 *
 * <pre>{@code
 * TypedMachine<Command, Balance> bank = client.machine().typed(JsonCodec.of(Command.class), JsonCodec.of(Balance.class));
 * Balance left = bank.submit(new Transfer("ana", "bo", 5));
 * }</pre>
 *
 * @param <C> the commands or queries
 * @param <R> their results
 */
public final class TypedMachine<C, R> {
    private final Machine machine;
    private final Codec<C> requests;
    private final Codec<R> results;

    TypedMachine(Machine machine, Codec<C> requests, Codec<R> results) {
        this.machine = machine;
        this.requests = requests;
        this.results = results;
    }

    /** See {@link Machine#submit(io.cairn.common.Bytes)}. */
    public R submit(C command) {
        return submit(command, "");
    }

    /** See {@link Machine#submit(io.cairn.common.Bytes, String)}. */
    public R submit(C command, String idempotencyKey) {
        return decodeApplied(machine.submit(requests.encode(command), idempotencyKey));
    }

    /** Like {@link #submit(Object)}, as a call of {@link Machine.Async}. */
    public CompletableFuture<R> submitAsync(C command) {
        return submitAsync(command, "");
    }

    /** Like {@link #submit(Object, String)}, as a call of {@link Machine.Async}. */
    public CompletableFuture<R> submitAsync(C command, String idempotencyKey) {
        return Calls.mapped(machine.async().submit(requests.encode(command), idempotencyKey), this::decodeApplied);
    }

    private R decodeApplied(Bytes result) {
        return Results.ofCommand(result, results::decode);
    }

    /** See {@link Machine#query(io.cairn.common.Bytes)}. */
    public R query(C query) {
        return results.decode(machine.query(requests.encode(query)));
    }

    /** Like {@link #query}, as a call of {@link Machine.Async}. */
    public CompletableFuture<R> queryAsync(C query) {
        return Calls.mapped(machine.async().query(requests.encode(query)), results::decode);
    }
}

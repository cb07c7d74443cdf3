package io.cairn.client;

import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Results;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.util.concurrent.CompletableFuture;

/**
 * A view of the cluster's state machine for commands or queries of one type. Methods block and report failures like
 * those of {@link Machine}. If a command's result cannot be decoded, the call fails with INTERNAL, and
 * {@link CairnException#applied()} is YES. Thread-safe if its codecs are.
 *
 * <pre>{@code
 * TypedMachine<Command, Balance> bank =
 *         client.machine().typed(RecordCodec.of(Command.class), RecordCodec.of(Balance.class));
 * Balance left = bank.submit(new Transfer("ana", "bo", 5));
 * }</pre>
 *
 * @param <C> the type of the commands or queries
 * @param <R> the type of their results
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

    /** Runs a command and returns its result. See {@link Machine#submit(io.cairn.common.Bytes)}. */
    public R submit(C command) {
        return submit(command, "");
    }

    /** Runs a command at most once per idempotency key. See {@link Machine#submit(io.cairn.common.Bytes, String)}. */
    public R submit(C command, String idempotencyKey) {
        return decodeApplied(machine.submit(requests.encode(command), idempotencyKey));
    }

    /** Like {@link #submit(Object)}, but returns a future as described in {@link Machine.Async}. */
    public CompletableFuture<R> submitAsync(C command) {
        return submitAsync(command, "");
    }

    /** Like {@link #submit(Object, String)}, but returns a future as described in {@link Machine.Async}. */
    public CompletableFuture<R> submitAsync(C command, String idempotencyKey) {
        return Calls.mapped(machine.async().submit(requests.encode(command), idempotencyKey), this::decodeApplied);
    }

    private R decodeApplied(Bytes result) {
        return Results.ofCommand(result, results::decode);
    }

    /** Runs a query and returns its result. See {@link Machine#query(io.cairn.common.Bytes)}. */
    public R query(C query) {
        return results.decode(machine.query(requests.encode(query)));
    }

    /** Like {@link #query}, but returns a future as described in {@link Machine.Async}. */
    public CompletableFuture<R> queryAsync(C query) {
        return Calls.mapped(machine.async().query(requests.encode(query)), results::decode);
    }
}

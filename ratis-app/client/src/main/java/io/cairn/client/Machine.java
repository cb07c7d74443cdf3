package io.cairn.client;

import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.QueryRequest;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.CommandQueue;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's state machine, which peers load with {@code --state-machine}. Thread-safe.
 *
 * <p>A call that the state machine rejects fails with {@link CairnException.Kind#REJECTED}, and the exception's message
 * is the reason for the rejection. If the state machine throws anything else, the kind is
 * {@link CairnException.Kind#MACHINE_FAILED}. In both cases, the call changes nothing.
 *
 * <p>The commands of one client run in the order of their calls, which the client joins into batches.
 *
 * <pre>{@code
 * client.machine().submit("add job-17");
 * String job = client.machine().query("next").text();
 * }</pre>
 */
public final class Machine {
    private final Async async;

    Machine(KvCalls calls, Duration timeout) {
        this(new Async(calls, new CommandQueue(timeout, calls::newSeries, calls::write), GetOptions.DEFAULTS));
    }

    private Machine(Async async) {
        this.async = async;
    }

    /** Returns a view that sends commands or queries of one type, and decodes their results. */
    public <C, R> TypedMachine<C, R> typed(Codec<C> requests, Codec<R> results) {
        return new TypedMachine<>(this, requests, results);
    }

    /** The same calls, returning futures. */
    public Async async() {
        return async;
    }

    /** Runs a command exactly once, and returns its result. {@link Op#submit} does so within a transaction. */
    public Bytes submit(Bytes command) {
        return submit(command, "");
    }

    /**
     * Runs a command once for each key, even across clients and their restarts. For 24 hours after it has succeeded,
     * the same command with the same key and user returns the first result, and another command with that key is
     * rejected. A command that fails does not use up its key.
     *
     * @param idempotencyKey at most 128 bytes of UTF-8; empty for none
     */
    public Bytes submit(Bytes command, String idempotencyKey) {
        return Calls.await(async.commands.add(command, idempotencyKey, true));
    }

    /** Like {@link #submit(Bytes)}, with the text as UTF-8. */
    public Bytes submit(String command) {
        return submit(Bytes.utf8(command));
    }

    /**
     * Runs a query on one peer, without writing to the Raft log. The query is linearizable, unless this is a
     * {@link #serializable()} copy.
     */
    public Bytes query(Bytes query) {
        return Calls.await(async.query(query));
    }

    /** Like {@link #query(Bytes)}, with the text as UTF-8. */
    public Bytes query(String query) {
        return query(Bytes.utf8(query));
    }

    /** Returns a copy whose queries read as with {@link GetOptions#serializable()}. */
    public Machine serializable() {
        return new Machine(new Async(async.calls, async.commands, GetOptions.DEFAULTS.serializable()));
    }

    /** Returns a copy whose queries read as with {@link GetOptions#serializable(Duration)}. */
    public Machine serializable(Duration maxStaleness) {
        return new Machine(new Async(async.calls, async.commands, GetOptions.DEFAULTS.serializable(maxStaleness)));
    }

    /**
     * The calls of {@link Machine} without blocking. Futures behave like those of {@link Kv.Async}. Like an append, a
     * command blocks while the client's queue is full, or fails with OVERLOADED in a callback.
     */
    public static final class Async {
        private final KvCalls calls;
        private final CommandQueue commands;
        private final GetOptions consistency;

        private Async(KvCalls calls, CommandQueue commands, GetOptions consistency) {
            this.commands = commands;
            this.calls = calls;
            this.consistency = consistency;
        }

        /** See {@link Machine#submit(Bytes)}. */
        public CompletableFuture<Bytes> submit(Bytes command) {
            return submit(command, "");
        }

        /** See {@link Machine#submit(Bytes, String)}. */
        public CompletableFuture<Bytes> submit(Bytes command, String idempotencyKey) {
            return commands.add(command, idempotencyKey, false);
        }

        /** See {@link Machine#submit(String)}. */
        public CompletableFuture<Bytes> submit(String command) {
            return submit(Bytes.utf8(command));
        }

        /** See {@link Machine#query(Bytes)}. */
        public CompletableFuture<Bytes> query(Bytes query) {
            QueryRequest request = QueryRequest.newBuilder()
                    .setQuery(Wire.toWire(query))
                    .setSerializable(consistency.isSerializable())
                    .build();
            return Calls.mapped(
                    calls.read(MachineGrpc.getQueryMethod(), request, consistency::headers),
                    response -> Wire.fromWire(response.getResult()));
        }

        /** See {@link Machine#query(String)}. */
        public CompletableFuture<Bytes> query(String query) {
            return query(Bytes.utf8(query));
        }
    }
}

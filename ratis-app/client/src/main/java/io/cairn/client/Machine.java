package io.cairn.client;

import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Commands;
import io.cairn.client.internal.Results;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Request;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Sends commands and queries to the cluster's state machine, which peers load with {@code --state-machine}. Methods
 * block and report failures as described in {@link Kv}. Thread-safe.
 *
 * <pre>{@code
 * client.machine().submit("add job-17");
 * String job = client.machine().query("next").text();
 * }</pre>
 *
 * <p>A call that the state machine rejects fails with {@link CairnException.Kind#REJECTED}, and the exception's message
 * is the reason for the rejection. If the state machine throws anything else, the kind is
 * {@link CairnException.Kind#MACHINE_FAILED}. In both cases, the call changes nothing.
 *
 * <p>The client sends commands in batches. The commands of one client run in the order in which they were submitted.
 */
public final class Machine {
    private final Async async;

    Machine(Calls calls, KvCalls keys) {
        this(new Async(calls, keys, new Commands(keys::write), GetOptions.DEFAULTS));
    }

    private Machine(Async async) {
        this.async = async;
    }

    /** Returns a typed view that sends commands or queries of one type, and decodes their results. */
    public <C, R> TypedMachine<C, R> typed(Codec<C> requests, Codec<R> results) {
        return new TypedMachine<>(this, requests, results);
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /**
     * Runs a command exactly once, and returns its result. To run a command within a transaction, use
     * {@link Op#submit}.
     */
    public Bytes submit(Bytes command) {
        return submit(command, "");
    }

    /**
     * Runs a command at most once per idempotency key, even across clients and restarts, and returns its result.
     *
     * <p>After a command has succeeded, the cluster remembers its key for 24 hours, or for the retention that an
     * operator has set. During this time, the same command with the same key and user returns the original result, and
     * a different command with that key is rejected. The key of a failed command can be used again.
     *
     * @param idempotencyKey at most 128 bytes of UTF-8, or an empty string for no key
     */
    public Bytes submit(Bytes command, String idempotencyKey) {
        return Calls.await(async.submit(command, idempotencyKey, true, Sequenced::value));
    }

    /**
     * Like {@link #submit(Bytes)}, but takes a typed command and decodes its result. If the result cannot be decoded,
     * the call fails with INTERNAL, and {@link CairnException#applied()} is YES.
     */
    public <R> R submit(Request<R> command) {
        return submit(command, "");
    }

    /** Like {@link #submit(Request)}, with an idempotency key as in {@link #submit(Bytes, String)}. */
    public <R> R submit(Request<R> command, String idempotencyKey) {
        return submitSequenced(command, idempotencyKey).value();
    }

    /**
     * Like {@link #submit(Request, String)}, but also returns the sequence number of the last record that the command
     * appended.
     */
    public <R> Sequenced<R> submitSequenced(Request<R> command, String idempotencyKey) {
        return Calls.await(async.submit(command.encoded(), idempotencyKey, true, applied -> decoded(applied, command)));
    }

    /**
     * Like {@link #submit(Bytes, String)}, but also returns the sequence number of the last record that the command
     * appended.
     */
    public Sequenced<Bytes> submitSequenced(Bytes command, String idempotencyKey) {
        return Calls.await(async.submit(command, idempotencyKey, true, Function.identity()));
    }

    private static <R> Sequenced<R> decoded(Sequenced<Bytes> applied, Request<R> command) {
        return new Sequenced<>(Results.ofCommand(applied.value(), command::decodeResult), applied.sequence());
    }

    /** Like {@link #submit(Bytes)}, but encodes the text as UTF-8. */
    public Bytes submit(String command) {
        return submit(Bytes.utf8(command));
    }

    /**
     * Runs a query on one peer, and returns its result. A query writes nothing to the Raft log. It is linearizable,
     * unless this object was returned by {@link #serializable()} or {@link #serializable(Duration)}.
     */
    public Bytes query(Bytes query) {
        return Calls.await(async.query(query));
    }

    /** Like {@link #query(Bytes)}, but encodes the text as UTF-8. */
    public Bytes query(String query) {
        return query(Bytes.utf8(query));
    }

    /** Like {@link #query(Bytes)}, but takes a typed query and decodes its result. */
    public <R> R query(Request<R> query) {
        return query.decodeResult(query(query.encoded()));
    }

    /** Returns a view whose queries may return stale results, as with {@link GetOptions#serializable()}. */
    public Machine serializable() {
        return new Machine(new Async(async.calls, async.keys, async.commands, GetOptions.DEFAULTS.serializable()));
    }

    /** Returns a view whose queries have bounded staleness, as with {@link GetOptions#serializable(Duration)}. */
    public Machine serializable(Duration maxStaleness) {
        return new Machine(
                new Async(async.calls, async.keys, async.commands, GetOptions.DEFAULTS.serializable(maxStaleness)));
    }

    /**
     * The asynchronous variant of {@link Machine}. Its futures follow the contract of {@link Kv.Async}, except that
     * submitting a command blocks while the client's queue of appends and commands is full.
     */
    public static final class Async {
        private final Calls calls;
        private final KvCalls keys;
        private final Commands commands;
        private final GetOptions consistency;

        private Async(Calls calls, KvCalls keys, Commands commands, GetOptions consistency) {
            this.keys = keys;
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
            return submit(command, idempotencyKey, false, Sequenced::value);
        }

        /** See {@link Machine#submit(Request)}. */
        public <R> CompletableFuture<R> submit(Request<R> command) {
            return submit(command, "");
        }

        /** See {@link Machine#submit(Request, String)}. */
        public <R> CompletableFuture<R> submit(Request<R> command, String idempotencyKey) {
            return submit(
                    command.encoded(),
                    idempotencyKey,
                    false,
                    applied -> decoded(applied, command).value());
        }

        /** See {@link Machine#submitSequenced(Request, String)}. */
        public <R> CompletableFuture<Sequenced<R>> submitSequenced(Request<R> command, String idempotencyKey) {
            return submit(command.encoded(), idempotencyKey, false, applied -> decoded(applied, command));
        }

        private <R> CompletableFuture<R> submit(
                Bytes command, String idempotencyKey, boolean blocking, Function<Sequenced<Bytes>, R> map) {
            SubmitRequest request = SubmitRequest.newBuilder()
                    .setCommand(Wire.toWire(command))
                    .setIdempotencyKey(idempotencyKey)
                    .build();
            return calls.application().start(true, () -> keys.inOrder(commands, "", request, blocking), map);
        }

        /** See {@link Machine#query(Request)}. */
        public <R> CompletableFuture<R> query(Request<R> query) {
            return Calls.mapped(query(query.encoded()), query::decodeResult);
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
            return calls.startRead(
                    () -> keys.query(request, consistency::headers), response -> Wire.fromWire(response.getResult()));
        }

        /** See {@link Machine#query(String)}. */
        public CompletableFuture<Bytes> query(String query) {
            return query(Bytes.utf8(query));
        }
    }
}

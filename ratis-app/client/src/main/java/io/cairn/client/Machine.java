package io.cairn.client;

import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster's state machine, which peers load with {@code --state-machine}. Thread-safe.
 *
 * <p>A call that the state machine rejects fails with {@link CairnException.Kind#REJECTED}, and the exception's message
 * is the reason for the rejection. If the state machine throws anything else, the kind is
 * {@link CairnException.Kind#MACHINE_FAILED}. In both cases, the call changes nothing.
 *
 * <pre>{@code
 * client.machine().submit("transfer ana bo 5");
 * String balance = client.machine().query("balance ana").text();
 * }</pre>
 */
public final class Machine {
    private final Async async;

    Machine(KvCalls calls, GetOptions consistency) {
        this.async = new Async(calls, consistency);
    }

    /** The same calls, returning futures. */
    public Async async() {
        return async;
    }

    /** Runs a command exactly once, and returns its result. {@link Op#submit} does so within a transaction. */
    public Bytes submit(Bytes command) {
        return Calls.await(async.submit(command));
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
        return new Machine(async.calls, GetOptions.DEFAULTS.serializable());
    }

    /** Returns a copy whose queries read as with {@link GetOptions#serializable(Duration)}. */
    public Machine serializable(Duration maxStaleness) {
        return new Machine(async.calls, GetOptions.DEFAULTS.serializable(maxStaleness));
    }

    /** The calls of {@link Machine} without blocking. Futures behave like those of {@link Kv.Async}. */
    public static final class Async {
        private final KvCalls calls;
        private final GetOptions consistency;

        private Async(KvCalls calls, GetOptions consistency) {
            this.calls = calls;
            this.consistency = consistency;
        }

        /** See {@link Machine#submit(Bytes)}. */
        public CompletableFuture<Bytes> submit(Bytes command) {
            SubmitRequest request =
                    SubmitRequest.newBuilder().setCommand(Wire.toWire(command)).build();
            return Calls.mapped(
                    calls.write(MachineGrpc.getSubmitMethod(), request),
                    response -> Wire.fromWire(response.getResult()));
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

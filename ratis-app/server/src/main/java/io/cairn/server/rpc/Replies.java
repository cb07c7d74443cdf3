package io.cairn.server.rpc;

import com.google.protobuf.MessageLite;
import io.cairn.api.error.ApiError;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Requester;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.server.budget.Spools;
import io.cairn.server.rpc.Workers.Lane;
import io.cairn.store.View;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Responds to unary calls exactly once, whatever happens. For a read, the caller supplies a view and the executor that
 * reads from it. Use {@link #replier} for a lookup of one key, and {@link #reader} or another {@link #lane} for
 * anything longer. Thread-safe; never blocks.
 */
public final class Replies {
    /**
     * The maximum size of an outcome that is queued for the replier. The limit is small because a queued outcome does
     * not count against any memory budget.
     */
    private static final int QUEUED_OUTCOME_BYTES_MAX = 4 << 10;

    private final Workers workers;
    private final Failures failures;
    private final SlowRequests slow;
    private final Spools spools;

    public Replies(Workers workers, Failures failures, SlowRequests slow, Spools spools) {
        this.slow = slow;
        this.spools = spools;
        this.workers = workers;
        this.failures = failures;
    }

    /**
     * Returns a single thread for the current call's replies. Its tasks must be quick and must not throw. A lookup of
     * one key is cheaper there than a handoff to a read thread, but delays the thread's other calls if it hits the
     * disk.
     */
    public Executor replier() {
        return workers.replier();
    }

    /** Returns the executor for small reads, which queues tasks under the current call's client. */
    public Executor reader() {
        return lane(Lane.SMALL, Caller.ofCall().client());
    }

    public Executor lane(Lane lane, ClientId client) {
        return workers.lane(lane, client);
    }

    public Failures failures() {
        return failures;
    }

    public Spools spools() {
        return spools;
    }

    /**
     * Responds with a command's outcome once it is known; a rejection becomes the matching error. A large outcome is
     * encoded directly on the apply thread. It thus counts against the memory budget immediately, and large outcomes
     * cannot pile up in a queue.
     */
    public <R> void write(CompletableFuture<Outcome> outcome, StreamObserver<R> call, Function<Outcome, R> response) {
        Executor replier = replier();
        outcome.whenComplete((done, error) -> {
            if (error != null) {
                replier.execute(() -> fail(call, error));
            } else if (returnedBytes(done) > QUEUED_OUTCOME_BYTES_MAX) {
                send(call, () -> response.apply(done));
            } else {
                replier.execute(() -> send(call, () -> response.apply(accepted(done))));
            }
        });
    }

    private static long returnedBytes(Outcome outcome) {
        return switch (outcome) {
            case Outcome.Put put -> put.previous() == null ? 0 : bytes(List.of(put.previous()));
            case Outcome.Deleted deleted -> bytes(deleted.previous());
            case Outcome.Range range -> bytes(range.kvs());
            case Outcome.MachineResult applied -> applied.result().length();
            case Outcome.Submitted batch ->
                batch.outcomes().stream().mapToLong(Replies::returnedBytes).sum();
            case Outcome.Txn txn ->
                txn.outcomes().stream().mapToLong(Replies::returnedBytes).sum();
            case Outcome.Appended _,
                    Outcome.Trimmed _,
                    Outcome.Erased _,
                    Outcome.Cursor _,
                    Outcome.Taken _,
                    Outcome.Failure _,
                    Outcome.Control _ -> 0;
        };
    }

    private static long bytes(List<KeyValue> kvs) {
        return kvs.stream()
                .mapToLong(kv -> kv.key().length() + kv.value().length())
                .sum();
    }

    /** Responds on the {@link #replier} once the future completes. The response must be cheap to build. */
    public <T, R> void later(CompletableFuture<T> future, StreamObserver<R> call, Function<T, R> response) {
        future.whenCompleteAsync(
                (value, error) -> {
                    if (error != null) {
                        fail(call, error);
                    } else {
                        send(call, () -> response.apply(value));
                    }
                },
                replier());
    }

    /** Queries the view that the future yields, without responding. Completes on a {@link #reader}. */
    public <T> CompletableFuture<T> query(CompletableFuture<View> future, Function<View, T> query) {
        return query(future, reader(), query);
    }

    /** Like {@link #query(CompletableFuture, Function)}, on the given executor. */
    public <T> CompletableFuture<T> query(CompletableFuture<View> future, Executor reader, Function<View, T> query) {
        CompletableFuture<T> result = new CompletableFuture<>();
        future.whenComplete((view, error) -> {
            if (error != null) {
                result.completeExceptionally(error);
                return;
            }
            try {
                reader.execute(() -> complete(result, view, query));
            } catch (RuntimeException e) {
                view.close();
                result.completeExceptionally(e);
            }
        });
        return result;
    }

    private static <T> void complete(CompletableFuture<T> result, View view, Function<View, T> query) {
        T value;
        try (view) {
            value = query.apply(view);
        } catch (RuntimeException | Error e) {
            result.completeExceptionally(e);
            return;
        }
        result.complete(value);
    }

    /**
     * Responds with a lookup of one key: immediately if the view is available, and otherwise on the {@link #replier}.
     */
    public <R> void lookUp(CompletableFuture<View> future, StreamObserver<R> call, Function<View, R> response) {
        respond(future, future.isDone() ? Runnable::run : replier(), call, response);
    }

    /** Responds on the executor, from the view that the future yields. */
    public <R> void respond(
            CompletableFuture<View> future, Executor executor, StreamObserver<R> call, Function<View, R> response) {
        future.whenComplete((view, error) -> {
            if (error != null) {
                workers.reply(() -> fail(call, error));
                return;
            }
            try {
                executor.execute(() -> respond(view, call, response));
            } catch (RuntimeException e) {
                view.close();
                fail(call, e);
            }
        });
    }

    /** Responds on the executor, from a view that is opened there, so that a queued call does not hold one. */
    public <R> void respond(
            Supplier<View> source, Executor executor, StreamObserver<R> call, Function<View, R> response) {
        execute(executor, call, () -> respond(source.get(), call, response));
    }

    /** Writes a response of unknown size. */
    public interface Encoder {
        /**
         * Encodes the response. If the read exceeds its lane's limit, {@code attempt} throws an exception, and this
         * method is called again in the next lane.
         */
        void encode(View view, ReadAttempt attempt, ResponseWriter out);
    }

    /** Responds from the view that the future yields, with a message that may be larger than the heap. */
    public void encode(CompletableFuture<View> future, StreamObserver<?> call, Encoder encoder) {
        Requester requester = Caller.ofCall().requester();
        future.whenComplete((view, error) -> {
            if (error != null) {
                workers.reply(() -> fail(call, error));
            } else {
                new EncodedRead(this, view, requester, call, encoder).queue(Lane.SMALL);
            }
        });
    }

    /** Responds on a {@link #reader}, with a message that needs no view but may access the disk. */
    public <R> void respond(StreamObserver<R> call, Supplier<R> response) {
        execute(reader(), call, () -> send(call, response));
    }

    /** Returns the outcome, or throws the matching error if it is a rejection. */
    public static Outcome accepted(Outcome outcome) {
        if (!(outcome instanceof Outcome.Failure failure)) {
            return outcome;
        }
        throw switch (failure) {
            case Outcome.Rejected rejected -> ApiErrors.of(rejected.reason()).exception();
            case Outcome.AlreadyApplied _ -> ApiError.ALREADY_APPLIED.exception();
            case Outcome.SessionExpired _ -> ApiError.SESSION_EXPIRED.exception("");
            case Outcome.WrongPosition wrong -> LogErrors.wrongPosition(wrong.log(), wrong.next());
            case Outcome.TagConflict conflict -> LogErrors.conflict(conflict.tag(), conflict.sequence());
            case Outcome.Gap gap -> LogErrors.of(gap.gap());
            case Outcome.Fenced _ -> LogErrors.fenced();
            case Outcome.Failed failed -> Failures.ofMachine(failed.cause());
        };
    }

    /** Responds on the calling thread, and closes the view. */
    public <R> void respond(View view, StreamObserver<R> call, Function<View, R> response) {
        R message;
        long since = System.nanoTime();
        try (view) {
            if (call instanceof ServerCallStreamObserver<?> observer && observer.isCancelled()) {
                throw Status.CANCELLED.asRuntimeException();
            }
            message = response.apply(view);
        } catch (RuntimeException | Error e) {
            fail(call, e);
            return;
        }
        logIfSlow(since, () -> describe(message));
        send(call, () -> message);
    }

    void logIfSlow(long since, Supplier<String> what) {
        long took = System.nanoTime() - since;
        slow.took(took, () -> "reading the store took " + SlowRequests.millis(took) + " for " + what.get());
    }

    private static String describe(@Nullable Object message) {
        return message instanceof MessageLite response
                ? "a " + response.getClass().getSimpleName() + " of " + response.getSerializedSize() + " bytes"
                : "a response";
    }

    /** Runs work that sends its own response; fails the call if the work throws or the executor rejects it. */
    public void execute(Executor executor, StreamObserver<?> call, Runnable work) {
        try {
            executor.execute(() -> {
                try {
                    work.run();
                } catch (RuntimeException | Error e) {
                    fail(call, e);
                }
            });
        } catch (RuntimeException e) {
            fail(call, e);
        }
    }

    private <R> void send(StreamObserver<R> call, Supplier<R> response) {
        try {
            call.onNext(response.get());
            call.onCompleted();
        } catch (RuntimeException | Error e) {
            fail(call, e);
        }
    }

    /**
     * Fails the call with the client-facing status for the error. A cancelled call is closed too, to return its budget.
     */
    public void fail(StreamObserver<?> call, Throwable error) {
        RuntimeException status = failures.toStatus(error);
        try {
            call.onError(status);
        } catch (IllegalStateException ignored) {
            // The call is already closed, by the client or by a partly sent response.
        }
    }
}

package io.cairn.etcd.rpc;

import com.google.protobuf.MessageLite;
import io.cairn.etcd.budget.Spools;
import io.cairn.etcd.rpc.Workers.Lane;
import io.cairn.log.ClientId;
import io.cairn.log.Reads;
import io.cairn.log.Requester;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.View;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Answers unary calls exactly once, on the right thread, whatever happens. Thread-safe; never blocks. */
public final class Replies {
    /** What an outcome may hold while it waits for the replier, where only its call is charged. */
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

    /** Rejects the call. */
    public void refuse(StreamObserver<?> call, EtcdError error) {
        call.onError(error.exception());
    }

    /**
     * Responds with a command's outcome once it is known; a rejection becomes the matching error. An outcome with many
     * bytes is encoded by the apply thread, which so cannot produce them faster than they are charged.
     */
    public <R> void write(CompletableFuture<Outcome> outcome, StreamObserver<R> call, Function<Outcome, R> response) {
        Executor replier = replier();
        outcome.whenComplete((done, error) -> {
            if (error != null) {
                replier.execute(() -> fail(call, error));
            } else if (returnedBytes(done) > QUEUED_OUTCOME_BYTES_MAX) {
                answer(call, () -> response.apply(done));
            } else {
                replier.execute(() -> answer(call, () -> response.apply(accepted(done))));
            }
        });
    }

    private static long returnedBytes(Outcome outcome) {
        if (outcome instanceof Outcome.Put put) {
            return put.previous() == null ? 0 : bytes(List.of(put.previous()));
        }
        if (outcome instanceof Outcome.Deleted deleted) {
            return bytes(deleted.previous());
        }
        if (outcome instanceof Outcome.Range range) {
            return bytes(range.kvs());
        }
        return outcome instanceof Outcome.Txn txn
                ? txn.outcomes().stream().mapToLong(Replies::returnedBytes).sum()
                : 0;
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
                        answer(call, () -> response.apply(value));
                    }
                },
                replier());
    }

    /** A single thread for the current call's replies. Its tasks must be quick and must not throw. */
    public Executor replier() {
        return workers.replier();
    }

    /**
     * Like {@link #later}, for services that etcd builds on its own client: every failure is reported as UNKNOWN, with
     * the text of the error.
     */
    public <T, R> void laterUntyped(CompletableFuture<T> future, StreamObserver<R> call, Function<T, R> response) {
        future.whenComplete((value, error) -> workers.reply(() -> {
            if (error != null) {
                failUntyped(call, error);
            } else {
                answer(call, () -> response.apply(value));
            }
        }));
    }

    /** Ends the call with UNKNOWN and the text of the error. */
    public void failUntyped(StreamObserver<?> call, Throwable error) {
        String text = failures.answerTo(error).getStatus().getDescription();
        tryFail(call, Status.UNKNOWN.withDescription(text).asRuntimeException());
    }

    /** Queries a view that includes every write acknowledged so far; completes on a read thread. */
    public <T> CompletableFuture<T> found(Reads reads, Function<View, T> question) {
        return found(reads.linearizable(), question);
    }

    /** Queries the view that the future yields; completes on a read thread. */
    public <T> CompletableFuture<T> found(CompletableFuture<View> future, Function<View, T> question) {
        CompletableFuture<T> found = new CompletableFuture<>();
        Executor reader = reader();
        future.whenComplete((view, error) -> {
            if (error != null) {
                found.completeExceptionally(error);
                return;
            }
            try {
                reader.execute(() -> complete(found, view, question));
            } catch (RuntimeException e) {
                view.close();
                found.completeExceptionally(e);
            }
        });
        return found;
    }

    /** Queries this peer's local state; completes on a read thread. */
    public <T> CompletableFuture<T> foundHere(Reads reads, Function<View, T> question) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (View view = reads.local()) {
                        return question.apply(view);
                    }
                },
                reader());
    }

    private static <T> void complete(CompletableFuture<T> found, View view, Function<View, T> question) {
        T answer;
        try (view) {
            answer = question.apply(view);
        } catch (RuntimeException | Error e) {
            found.completeExceptionally(e);
            return;
        }
        found.complete(answer);
    }

    /** Answers from a view that holds every write acknowledged so far. */
    public <R> void linearizable(Reads reads, StreamObserver<R> call, Function<View, R> response) {
        view(reads.linearizable(), call, response);
    }

    /** Responds from the view that the future yields. */
    public <R> void view(CompletableFuture<View> future, StreamObserver<R> call, Function<View, R> response) {
        view(future, reader(), call, response);
    }

    private <R> void view(
            CompletableFuture<View> future, Executor reader, StreamObserver<R> call, Function<View, R> response) {
        future.whenComplete((view, error) -> {
            if (error != null) {
                workers.reply(() -> fail(call, error));
            } else {
                fromView(view, reader, call, response);
            }
        });
    }

    /**
     * Like {@link #linearizable}, but on the {@link #replier}: a single-key lookup is cheaper than a handoff to a read
     * thread. A lookup that hits the disk delays that thread's other calls.
     */
    public <R> void lookup(Reads reads, StreamObserver<R> call, Function<View, R> response) {
        view(reads.linearizable(), replier(), call, response);
    }

    /** Like {@link #local}, but on the calling thread: for single-key lookups. */
    public <R> void localLookup(Reads reads, StreamObserver<R> call, Function<View, R> response) {
        respond(reads.local(), call, response);
    }

    /** Runs work that sends its own response. The view is linearizable unless {@code local} is set. */
    public void withView(Reads reads, boolean local, StreamObserver<?> call, Consumer<View> work) {
        if (local) {
            execute(call, reader(), () -> use(reads.local(), work));
            return;
        }
        reads.linearizable().whenComplete((view, error) -> {
            if (error != null) {
                workers.reply(() -> fail(call, error));
            } else {
                execute(call, Runnable::run, () -> use(view, work));
            }
        });
    }

    private static void use(View view, Consumer<View> work) {
        try (view) {
            work.accept(view);
        }
    }

    /** Responds from this peer's local state. */
    public <R> void local(Reads reads, StreamObserver<R> call, Function<View, R> response) {
        execute(call, reader(), () -> respond(reads.local(), call, response));
    }

    /** Writes a response of unknown size. */
    public interface Encoder {
        /** May be run again after it has been interrupted by an exception of the attempt. */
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

    /** Runs a task that writes to streams on the single reply thread. It must be quick and must not throw. */
    public void onReplyThread(Runnable task) {
        workers.reply(task);
    }

    /** Like {@link #local}, for long-running work. */
    public <R> void scan(Reads reads, StreamObserver<R> call, Function<View, R> response) {
        execute(call, workers.lane(Lane.SCAN, Caller.ofCall().client()), () -> respond(reads.local(), call, response));
    }

    /** Runs work that sends its own response, in a turn of the client; fails the call if it throws. */
    public void work(ClientId client, StreamObserver<?> call, Runnable work) {
        execute(call, workers.lane(Lane.LARGE, client), work);
    }

    Executor lane(Lane lane, ClientId client) {
        return workers.lane(lane, client);
    }

    Spools spools() {
        return spools;
    }

    private Executor reader() {
        return workers.lane(Lane.SMALL, Caller.ofCall().client());
    }

    /** Sends a response that may need disk access but no view. */
    public <R> void soon(StreamObserver<R> call, Supplier<R> response) {
        execute(call, reader(), () -> answer(call, response));
    }

    /** Returns the outcome, or throws the matching error if it is a rejection. */
    public static Outcome accepted(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected) {
            throw EtcdError.of(rejected.reason()).exception();
        }
        return outcome;
    }

    private <R> void fromView(View view, Executor reader, StreamObserver<R> call, Function<View, R> response) {
        try {
            reader.execute(() -> respond(view, call, response));
        } catch (RuntimeException e) {
            view.close();
            fail(call, e);
        }
    }

    private <R> void respond(View view, StreamObserver<R> call, Function<View, R> response) {
        R message;
        long since = System.nanoTime();
        try (view) {
            if (isCancelled(call)) {
                throw Status.CANCELLED.asRuntimeException();
            }
            message = response.apply(view);
        } catch (RuntimeException | Error e) {
            fail(call, e);
            return;
        }
        tookToRead(since, () -> size(message));
        answer(call, () -> message);
    }

    void tookToRead(long since, Supplier<String> what) {
        long took = System.nanoTime() - since;
        slow.took(took, () -> "reading the store took " + SlowRequests.millis(took) + " for " + what.get());
    }

    private static String size(@Nullable Object message) {
        return message instanceof MessageLite response
                ? "a " + response.getClass().getSimpleName() + " of " + response.getSerializedSize() + " bytes"
                : "an answer";
    }

    private void execute(StreamObserver<?> call, Executor executor, Runnable work) {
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

    private <R> void answer(StreamObserver<R> call, Supplier<R> response) {
        try {
            call.onNext(response.get());
            call.onCompleted();
        } catch (RuntimeException | Error e) {
            fail(call, e);
        }
    }

    /** Fails the call with the client-facing status for the error. A cancelled call is closed too, to return its budget. */
    public void fail(StreamObserver<?> call, Throwable error) {
        tryFail(call, failures.answerTo(error));
    }

    /** The call may already be closed, by the client or by a partly sent reply; the error is then dropped. */
    private static void tryFail(StreamObserver<?> call, RuntimeException answer) {
        try {
            call.onError(answer);
        } catch (IllegalStateException ended) {
            return;
        }
    }

    private static boolean isCancelled(StreamObserver<?> call) {
        return call instanceof ServerCallStreamObserver<?> observer && observer.isCancelled();
    }
}

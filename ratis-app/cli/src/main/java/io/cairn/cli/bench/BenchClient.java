package io.cairn.cli.bench;

import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One closed-loop client, which sends the next request when the previous request completes. Runs in the callbacks of
 * its connection, without a thread of its own. With a fixed rate, latency is measured from the time at which the
 * request was due, so that a stall is not hidden.
 */
final class BenchClient {
    private final Supplier<CompletableFuture<?>> operation;
    private final BenchRecorder recorder;
    private final long intervalNanos;
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private long dueNanos;

    BenchClient(BenchPlan plan, Supplier<CompletableFuture<?>> operation, BenchRecorder recorder, int number) {
        this.operation = operation;
        this.recorder = recorder;
        this.intervalNanos = plan.rate() == 0 ? 0 : TimeUnit.SECONDS.toNanos(plan.clients()) / plan.rate();
        this.dueNanos = recorder.startNanos() + (intervalNanos == 0 ? 0 : intervalNanos * number / plan.clients());
    }

    /** Starts the client. The future completes when the run is over and the last request has completed. */
    CompletableFuture<Void> start() {
        next();
        return finished;
    }

    private void next() {
        long now = System.nanoTime();
        if (recorder.isOver(now) || recorder.isOver(dueNanos)) {
            finished.complete(null);
        } else if (intervalNanos == 0) {
            send(now);
        } else if (dueNanos - now <= 0) {
            sendDue();
        } else {
            Executor later = CompletableFuture.delayedExecutor(dueNanos - now, TimeUnit.NANOSECONDS);
            later.execute(this::sendDue);
        }
    }

    private void sendDue() {
        long due = dueNanos;
        dueNanos += intervalNanos;
        send(due);
    }

    private void send(long sinceNanos) {
        operation.get().whenComplete((response, failure) -> {
            Status status = Bench.status(failure);
            recorder.record(status, sinceNanos);
            if (status.isOk()) {
                next();
            } else {
                afterError();
            }
        });
    }

    /**
     * Pauses before the next request. Requests on a broken connection fail immediately, which would otherwise cause a
     * busy loop.
     */
    private void afterError() {
        CompletableFuture.delayedExecutor(BenchRecorder.ERROR_PAUSE_MILLIS, TimeUnit.MILLISECONDS)
                .execute(this::next);
    }
}

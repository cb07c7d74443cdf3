package io.cairn.cli.bench;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.Json;
import io.grpc.Channel;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Writes every key of the key space once, in large transactions. Retries transactions that fail. */
final class BenchFill {
    /** The maximum number of puts per transaction, which is etcd's default limit. */
    private static final int PUTS_MAX = 128;

    /** The bytes of values per transaction. Leaves room for the keys within the default request limit of 1.5 MiB. */
    private static final int VALUE_BYTES_MAX = 1 << 20;

    /** The maximum number of attempts per transaction. It is high enough to outlast a leader change. */
    private static final int TRIES_MAX = 60;

    private static final long RETRY_DELAY_MILLIS = 500;

    private final BenchPlan plan;
    private final BenchRequests requests;
    private final int step;
    private final AtomicLong nextKey = new AtomicLong();
    private final LongAdder failedTries = new LongAdder();

    BenchFill(BenchPlan plan, BenchRequests requests) {
        this.plan = plan;
        this.requests = requests;
        this.step = Math.max(1, Math.min(PUTS_MAX, VALUE_BYTES_MAX / Math.max(1, plan.valueSize())));
    }

    /**
     * The result of a fill.
     *
     * @param failedTries transactions that had to be retried
     */
    record Filled(BenchPlan plan, long nanos, long failedTries) {
        private double keysPerSecond() {
            return plan.keySpace() * (double) TimeUnit.SECONDS.toNanos(1) / nanos;
        }

        Json json() {
            return new Json()
                    .put("kind", plan.kind())
                    .put("clients", plan.clients())
                    .put("conns", plan.conns())
                    .put("val_size", plan.valueSize())
                    .put("key_space", plan.keySpace())
                    .put("took_ms", TimeUnit.NANOSECONDS.toMillis(nanos))
                    .put("failed_tries", failedTries)
                    .put("keys_per_second", keysPerSecond());
        }

        void print(Console console) {
            console.line(String.format(
                    Locale.ROOT,
                    "fill: %d keys with %d B values in %d ms, %.0f keys/s, %d failed tries",
                    plan.keySpace(),
                    plan.valueSize(),
                    TimeUnit.NANOSECONDS.toMillis(nanos),
                    keysPerSecond(),
                    failedTries));
        }
    }

    /** Blocks until all keys are written. */
    Filled run(List<? extends Channel> channels) {
        long start = System.nanoTime();
        CompletableFuture<?>[] clients = new CompletableFuture<?>[plan.clients()];
        for (int i = 0; i < clients.length; i++) {
            CompletableFuture<Void> done = new CompletableFuture<>();
            clients[i] = done;
            next(channels.get(i % channels.size()), done);
        }
        try {
            CompletableFuture.allOf(clients).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof CliException known ? known : e;
        }
        return new Filled(plan, System.nanoTime() - start, failedTries.sum());
    }

    private void next(Channel channel, CompletableFuture<Void> done) {
        long first = nextKey.getAndAdd(step);
        if (first >= plan.keySpace()) {
            done.complete(null);
        } else {
            send(channel, (int) first, 1, done);
        }
    }

    private void send(Channel channel, int first, int tries, CompletableFuture<Void> done) {
        int end = (int) Math.min(plan.keySpace(), (long) first + step);
        Bench.call(channel, KVGrpc.getTxnMethod(), requests.fill(first, end), plan.timeout())
                .whenComplete((response, failure) -> {
                    Status status = Bench.status(failure);
                    if (status.isOk()) {
                        next(channel, done);
                    } else {
                        failedTries.increment();
                        retry(channel, first, tries, done, status);
                    }
                });
    }

    private void retry(Channel channel, int first, int tries, CompletableFuture<Void> done, Status status) {
        if (tries >= TRIES_MAX) {
            String why = String.valueOf(status.getDescription());
            String line = why.lines().findFirst().orElse("");
            done.completeExceptionally(new CliException("cannot write the keys: " + line));
            return;
        }
        CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS)
                .execute(() -> send(channel, first, tries + 1, done));
    }
}

package io.cairn.tools;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Retries calls on transient failures and reports why. Not thread-safe. */
public final class Retry {
    /**
     * How long a call is retried. It is long enough to start the peers of a cluster manually, or to replace a machine.
     */
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Consumer<String> waiting;
    private String lastReason = "";

    /** @param waiting receives the reason for a retry whenever it changes */
    public Retry(Consumer<String> waiting) {
        this.waiting = waiting;
    }

    /**
     * Returns the call's result, retrying through outages of up to ten minutes.
     *
     * @param call the call to make; it may be repeated even if it succeeded and only the response was lost
     * @throws CairnException if the failure is permanent
     */
    public <T> T untilResponse(Supplier<T> call) throws InterruptedException {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.get();
            } catch (CairnException failure) {
                if (!isRetryable(failure) || System.nanoTime() - start > RETRY_TIMEOUT.toNanos()) {
                    throw failure;
                }
                report(String.valueOf(failure.getMessage()));
            }
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
        }
    }

    /**
     * Retries a call until it has taken effect.
     *
     * @param done the error kind that means an earlier attempt already succeeded
     */
    public void untilDone(Kind done, Runnable call) throws InterruptedException {
        untilResponse(() -> {
            try {
                call.run();
            } catch (CairnException failure) {
                if (failure.kind() != done) {
                    throw failure;
                }
            }
            return done;
        });
    }

    /**
     * Returns whether a server rejected a request for its size or operation count, so that a smaller request may
     * succeed.
     */
    public static boolean exceedsLimit(CairnException failure) {
        return failure.kind() == Kind.TOO_LARGE
                || String.valueOf(failure.getMessage()).contains("too many operations");
    }

    /** Returns whether to retry. A "future revision" error is retried too, because the member may only be lagging. */
    private static boolean isRetryable(CairnException failure) {
        return failure.isTransient() || failure.kind() == Kind.FUTURE_REVISION;
    }

    private void report(String why) {
        if (!why.equals(lastReason)) {
            lastReason = why;
            waiting.accept(why);
        }
    }
}

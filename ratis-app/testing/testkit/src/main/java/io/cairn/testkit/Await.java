package io.cairn.testkit;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The methods that all tests use to wait. Tests can wait for a condition, a value, assertions, a future, a latch or a
 * thread. They can also check that a condition stays true. Every wait has a deadline that is generous enough for a
 * loaded machine. Thread-safe.
 */
public final class Await {
    /**
     * The timeout for anything that takes a second or two on an idle machine. A shorter timeout could expire only
     * because the machine is busy.
     */
    public static final Duration LONG = Duration.ofMinutes(3);

    /**
     * The longest poll interval. Polls begin one millisecond apart, which suits unit tests, and back off to this
     * interval, which suits tests that query servers.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /** Thrown when a condition is not met in time. */
    public static final class Overdue extends AssertionError {
        private static final long serialVersionUID = 1;

        private Overdue(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** Assertions that may fail at first. */
    public interface Assertions {
        void run() throws Exception;
    }

    /** Polls until the condition is true, for at most {@link #LONG}. */
    public static void until(String what, Callable<Boolean> condition) {
        until(() -> what, LONG, condition);
    }

    public static void until(String what, Duration timeout, Callable<Boolean> condition) {
        until(() -> what, timeout, condition);
    }

    /**
     * Polls until the condition is true. An unreachable server counts as false.
     *
     * @param what describes the condition, and is evaluated only on failure
     * @throws Overdue on timeout
     */
    public static void until(Supplier<String> what, Duration timeout, Callable<Boolean> condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Throwable last = null;
        for (long millis = 1; ; millis = Math.min(2 * millis, POLL_INTERVAL.toMillis())) {
            try {
                if (condition.call()) {
                    return;
                }
                last = null;
            } catch (StatusRuntimeException unreachable) {
                last = unreachable;
            } catch (RuntimeException e) {
                throw e;
            } catch (Exception e) {
                throw new AssertionError("while waiting for: " + what.get(), e);
            }
            if (System.nanoTime() - deadline > 0) {
                throw overdue(what.get(), timeout, last);
            }
            pause(Duration.ofMillis(millis));
        }
    }

    /** Polls until the value is accepted and returns it. A timeout reports the last value. */
    public static <T> T value(String what, Callable<T> source, Predicate<? super T> accepted) {
        AtomicReference<T> last = new AtomicReference<>();
        until(() -> what + "; last value: " + last.get(), LONG, () -> {
            T value = source.call();
            last.set(value);
            return accepted.test(value);
        });
        return Objects.requireNonNull(last.get());
    }

    /** Retries the call while the server is unreachable or returns an error, and returns the first response. */
    public static <T> T response(String what, Callable<T> call) {
        return value(what, call, any -> true);
    }

    /** Waits for the future and returns its result. */
    public static <T> T result(Future<T> future) throws ExecutionException {
        try {
            return future.get(LONG.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw overdue("the future completes", LONG, e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Waits until the latch has counted down to zero. */
    public static void latch(CountDownLatch latch) {
        try {
            if (!latch.await(LONG.toNanos(), TimeUnit.NANOSECONDS)) {
                throw overdue("the latch opens; its count is " + latch.getCount(), LONG, null);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Waits until the thread has terminated. */
    public static void termination(Thread thread) {
        until("thread " + thread.getName() + " terminates", () -> !thread.isAlive());
    }

    /**
     * Checks that the condition stays true throughout the period, including its end. Use it to show that something does
     * not happen. It fails as soon as the condition is false, but otherwise takes the whole period, so prefer simulated
     * time.
     */
    public static void holds(String what, Duration period, BooleanSupplier condition) {
        long end = System.nanoTime() + period.toNanos();
        until(() -> what, period.plus(LONG), () -> {
            boolean elapsed = System.nanoTime() - end >= 0;
            if (!condition.getAsBoolean()) {
                throw new AssertionError("did not hold for " + period.toMillis() + " ms: " + what);
            }
            return elapsed;
        });
    }

    /** Polls until the counter has not changed for the quiet period, and returns its value. */
    public static long stable(String what, Duration quiet, LongSupplier counter) {
        AtomicLong last = new AtomicLong(counter.getAsLong());
        AtomicLong changed = new AtomicLong(System.nanoTime());
        until(what, () -> {
            long before = System.nanoTime();
            long value = counter.getAsLong();
            if (last.getAndSet(value) != value) {
                changed.set(System.nanoTime());
            }
            return before - changed.get() >= quiet.toNanos();
        });
        return last.get();
    }

    /**
     * Retries the assertions until they pass, and reports the last failure on timeout. Use it for conditions that hold
     * only eventually, because leaders change and peers lag when the machine stalls. An unreachable server counts as a
     * failed assertion. Any other exception ends the wait immediately.
     */
    public static void passes(Assertions assertions) {
        AtomicReference<AssertionError> last = new AtomicReference<>();
        until(() -> "the assertions pass; last failure: " + last.get(), LONG, () -> {
            try {
                assertions.run();
                return true;
            } catch (AssertionError e) {
                last.set(e);
                return false;
            }
        });
    }

    /** Backs off for one poll interval, in a loop that generates load or takes samples. */
    public static void pause() {
        pause(POLL_INTERVAL);
    }

    /**
     * Sleeps for the given time. Use it only where real time must pass, for example while a fault lasts or a lease
     * ages. To wait for an event, use {@link #until}.
     */
    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static Overdue overdue(String what, Duration timeout, @Nullable Throwable cause) {
        return new Overdue("not within " + timeout.toSeconds() + " s: " + what, cause);
    }

    private static AssertionError interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new AssertionError("interrupted", e);
    }
}

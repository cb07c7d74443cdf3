package io.cairn.testkit;

import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Polls for conditions, with timeouts generous enough for a loaded machine. Thread-safe. */
public final class Await {
    /** For anything that takes a second or two on an idle machine; a shorter timeout would prove nothing. */
    public static final Duration LONG = Duration.ofMinutes(3);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private Await() {}

    /** The condition was not met in time. */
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

    /** Waits up to {@link #LONG}. */
    public static void until(String what, Callable<Boolean> condition) {
        until(() -> what, LONG, condition);
    }

    public static void until(String what, Duration within, Callable<Boolean> condition) {
        until(() -> what, within, condition);
    }

    /**
     * Polls until the condition is true. An unreachable server counts as false.
     *
     * @param what describes the condition; evaluated only on failure
     * @throws Overdue on timeout
     */
    public static void until(Supplier<String> what, Duration within, Callable<Boolean> condition) {
        long deadline = System.nanoTime() + within.toNanos();
        Throwable last = null;
        while (true) {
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
                throw new Overdue("not within " + within.toSeconds() + " s: " + what.get(), last);
            }
            pause();
        }
    }

    /**
     * Retries the assertions until they pass, and reports the last failure on timeout. For conditions that hold only
     * eventually: when the machine stalls, leaders change and peers lag.
     */
    public static void passes(Assertions assertions) {
        AtomicReference<AssertionError> last = new AtomicReference<>();
        until(() -> "what was asserted last: " + last.get(), LONG, () -> {
            try {
                assertions.run();
                return true;
            } catch (AssertionError e) {
                last.set(e);
                return false;
            }
        });
    }

    /** Sleeps for one poll interval. */
    public static void pause() {
        pause(POLL_INTERVAL);
    }

    /** Sleeps while the servers run, for fault schedules. To wait for an event, use {@link #until}. */
    public static void pause(Duration duration) {
        try {
            Thread.sleep(duration.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }
}

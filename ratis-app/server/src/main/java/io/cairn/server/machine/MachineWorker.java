package io.cairn.server.machine;

import io.cairn.common.GoDuration;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineFailure;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/**
 * Runs the entries that call the state machine on a separate thread, and waits for them. The thread is abandoned if a
 * call stalls. Not thread-safe, except for {@link #stop} and {@link #close}.
 */
final class MachineWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineWorker.class);

    /**
     * The length of a tick. A call's running time is counted in ticks, so that a pause of the whole process counts as
     * only one tick.
     */
    private static final Duration TICK = Duration.ofMillis(100);

    /**
     * The number of ticks after which a call's stack is logged. All writes wait for a call, and a healthy call takes
     * microseconds.
     */
    private static final long SLOW_TICKS = 10;

    /** The key under which the logging context has the index of the entry. */
    private static final String ENTRY_KEY = "cairn.entry";

    /** The time after which an idle thread exits. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(10);

    /** The time and stack that a call may use before it counts as stalled. */
    record Limits(Duration timeout, long stackBytes) {
        /**
         * The default limits. The timeout is longer than a long garbage collection, a disk stall or a client's default
         * timeout.
         */
        static final Limits DEFAULT = new Limits(Duration.ofSeconds(10), MachineThread.STACK_BYTES);

        /**
         * Returns the limits for a call that is known to have finished on another member, perhaps on faster hardware or
         * in JIT-compiled code.
         */
        Limits raised() {
            return new Limits(timeout.multipliedBy(4), 4 * stackBytes);
        }
    }

    /**
     * The number of stack frames to log, which is enough to show the state machine's code below the frames of its
     * libraries.
     */
    private static final int FRAMES_LOGGED = 40;

    private final Limits limits;
    private final Serves serves;
    private volatile ThreadPoolExecutor executor;
    private volatile @Nullable MachineThread thread;
    private volatile boolean closed;

    /** Whom a slow call delays. Only the clients of a peer are worth a warning. */
    enum Serves {
        CLIENTS,
        REPLAY
    }

    MachineWorker(Limits limits, Serves serves) {
        this.serves = serves;
        this.limits = limits;
        this.executor = newExecutor();
    }

    private ThreadPoolExecutor newExecutor() {
        return new ThreadPoolExecutor(
                0,
                1,
                KEEP_ALIVE.toNanos(),
                TimeUnit.NANOSECONDS,
                new ArrayBlockingQueue<>(1),
                MachineThread.factory("cairn-machine", limits.stackBytes()));
    }

    /**
     * Runs the attempt. Returns null if it has a result, and otherwise describes the call that stalled.
     *
     * @throws FaultException if the store failed, or if this worker was closed
     */
    @Nullable
    String run(long index, EntryAttempt<?> attempt) {
        Future<?> done = executor.submit(() -> {
            thread = MachineThread.begin();
            try (MDC.MDCCloseable _ = MDC.putCloseable(ENTRY_KEY, Long.toString(index))) {
                attempt.run();
            }
        });
        try {
            return await(index, attempt, done);
        } catch (ExecutionException e) {
            Throwable stall = attempt.stall();
            if (stall != null) {
                // The error is copied, because logging an OutOfMemoryError would end the peer.
                LOG.warn(
                        "{} in Raft log entry {} failed on this peer",
                        attempt.running(),
                        index,
                        shortened(new MachineFailure(stall.getClass().getName(), stall.getStackTrace())));
                return attempt.running() + " failed: " + MachineFailure.describe(stall);
            }
            throw e.getCause() instanceof FaultException fault
                    ? fault
                    : new FaultException("applying entry " + index, Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            abandon(attempt);
            Thread.currentThread().interrupt();
            throw new FaultException("interrupted in entry " + index, e);
        }
    }

    private @Nullable String await(long index, EntryAttempt<?> attempt, Future<?> done)
            throws ExecutionException, InterruptedException {
        EntryAttempt.Call seen = null;
        long ticks = 0;
        while (!isDone(done)) {
            if (closed) {
                abandon(attempt);
                throw new FaultException("the peer is stopping");
            }
            EntryAttempt.Call call = attempt.running();
            ticks = isSameCall(call, seen) ? ticks + 1 : 0;
            seen = call;
            if (ticks == SLOW_TICKS && serves == Serves.CLIENTS) {
                LOG.warn(
                        "{} in Raft log entry {} has blocked all writes for a second",
                        call,
                        index,
                        here("stack trace of the state machine"));
            }
            if (ticks >= limits.timeout().dividedBy(TICK)) {
                MachineFailure where = here("it did not end within " + GoDuration.format(limits.timeout()));
                abandon(attempt);
                return call + " stalled: " + MachineFailure.describe(where);
            }
        }
        return null;
    }

    /** Returns whether the same call is still running. Loading code does not count, because it has its own timeout. */
    @SuppressWarnings("ReferenceEquality") // Two equal commands are two calls.
    private static boolean isSameCall(EntryAttempt.@Nullable Call call, EntryAttempt.@Nullable Call seen) {
        return call != null && call == seen && call.kind() != EntryAttempt.Call.Kind.CODE;
    }

    private static boolean isDone(Future<?> done) throws ExecutionException, InterruptedException {
        try {
            done.get(TICK.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        }
    }

    private MachineFailure here(String message) {
        MachineThread running = thread;
        return shortened(
                new MachineFailure(message, running == null ? new StackTraceElement[0] : running.getStackTrace()));
    }

    /** Truncates a stack trace, which has a thousand identical frames after a runaway recursion. */
    private static <T extends Throwable> T shortened(T thrown) {
        thrown.setStackTrace(
                Stream.of(thrown.getStackTrace()).limit(FRAMES_LOGGED).toArray(StackTraceElement[]::new));
        return thrown;
    }

    private void abandon(EntryAttempt<?> attempt) {
        attempt.abandon();
        MachineThread running = thread;
        if (running != null) {
            running.cancel();
        }
        executor.shutdown();
        executor = newExecutor();
    }

    /** Makes a call fail if it is still running after the next tick. Entries that finish sooner are still applied. */
    void stop() {
        closed = true;
    }

    @Override
    public void close() {
        stop();
        executor.shutdown();
    }
}

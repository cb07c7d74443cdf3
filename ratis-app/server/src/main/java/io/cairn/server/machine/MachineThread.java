package io.cairn.server.machine;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A thread that runs the code of a state machine. Java cannot stop a thread, so code from a file is rewritten to call
 * {@link #check}; see {@link CancellationPoints}.
 */
public final class MachineThread extends Thread {
    /**
     * The stack size, which is the same on every peer regardless of the JVM's default. It has room for about 40,000
     * small frames.
     */
    static final long STACK_BYTES = 4 << 20;

    /**
     * The number of calls of {@link #check} per check of the heap. The heap is not checked on every call, because
     * reading the thread's allocation counter takes several times as long as a small method.
     */
    private static final int CHECKS_PER_HEAP_CHECK = 16;

    /**
     * Aborts the code on a cancelled thread. It is an {@link Error}, so that ordinary exception handlers do not catch
     * it.
     */
    private static final class Cancelled extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final HeapGuard heap = new HeapGuard();
    private volatile boolean cancelled;
    private int checks;

    MachineThread(String name, long stackBytes, Runnable task) {
        super(null, task, name, stackBytes);
        setDaemon(true);
    }

    static ThreadFactory factory(String name, long stackBytes) {
        return task -> new MachineThread(name, stackBytes, task);
    }

    /** Prepares the current thread, which must be a {@code MachineThread}, for the next entry or query. */
    static MachineThread begin() {
        MachineThread thread = (MachineThread) currentThread();
        thread.cancelled = false;
        thread.heap.reset();
        return thread;
    }

    /** Runs a task on a new thread, and cancels it if it does not finish in time. */
    static <T> T call(Callable<T> task, Duration timeout)
            throws ExecutionException, InterruptedException, TimeoutException {
        FutureTask<T> result = new FutureTask<>(() -> {
            begin();
            return task.call();
        });
        MachineThread thread = new MachineThread("cairn-machine-load", STACK_BYTES, result);
        thread.start();
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException | TimeoutException e) {
            thread.cancel();
            throw e;
        }
    }

    /** Makes the state machine's code throw at its next call, iteration or wait. */
    void cancel() {
        cancelled = true;
        interrupt();
    }

    /** Called at the beginning of each method of the state machine, and in each iteration of its loops. */
    public static void check() {
        if (currentThread() instanceof MachineThread thread) {
            if (thread.cancelled) {
                throw new Cancelled();
            }
            if (++thread.checks % CHECKS_PER_HEAP_CHECK == 0) {
                thread.heap.check();
            }
        }
    }

    /** Called before the state machine creates an array, a collection or a buffer with this many elements. */
    public static void checkAllocation(int count, int elementBytes) {
        HeapGuard.checkAllocation((long) count * elementBytes);
    }

    /** Called before the state machine creates an array of arrays. */
    public static void checkAllocation(int rows, int columns, int elementBytes) {
        HeapGuard.checkAllocation(
                Math.min((long) rows * Math.max(columns, 1), Long.MAX_VALUE / Long.BYTES) * elementBytes);
    }

    /** Called before the state machine calls {@link String#repeat}. */
    public static void checkRepeat(@Nullable String text, int count) {
        checkAllocation(count, text == null ? 0 : text.length());
    }

    /** Adds checks to a stream that the state machine has created, because the JDK's own loops have none. */
    public static <T> Stream<T> checked(Stream<T> stream) {
        return stream.peek(element -> check());
    }

    /** See {@link #checked(Stream)}. */
    public static IntStream checked(IntStream stream) {
        return stream.peek(element -> check());
    }

    /** See {@link #checked(Stream)}. */
    public static LongStream checked(LongStream stream) {
        return stream.peek(element -> check());
    }

    /** See {@link #checked(Stream)}. */
    public static DoubleStream checked(DoubleStream stream) {
        return stream.peek(element -> check());
    }
}

package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineFailure;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One execution of an entry that may call the state machine. It changes nothing until the store writes its result, so
 * it can be abandoned and repeated. One thread runs the attempt, and any other thread may observe or abandon it.
 */
public final class EntryAttempt<T> {
    /** The number of bytes of a command that a message shows, which is enough to recognize the command. */
    private static final int BYTES_SHOWN = 100;

    private static final int ABANDONED = Integer.MIN_VALUE;

    /**
     * One call into the state machine.
     *
     * @param subject the command, the ID of the timer, or the name of the code
     */
    public record Call(Kind kind, Bytes subject) {
        public enum Kind {
            COMMAND,
            TIMER,
            CODE
        }

        @Override
        public String toString() {
            Bytes shown =
                    Bytes.unsafeWrap(Arrays.copyOf(subject.unsafeArray(), Math.min(subject.length(), BYTES_SHOWN)));
            return "the " + kind.name().toLowerCase(Locale.ROOT) + " '" + shown + "'";
        }
    }

    /**
     * The effects of the state machine in the entry.
     *
     * @param first the first call of the state machine
     * @param before the {@link MachineRows#checksum} before the entry
     * @param after that checksum after the entry
     * @param results a CRC-32C over the results and changes of the calls. It does not cover the text of exceptions.
     */
    public record Effects(Call first, int before, int after, int results) {}

    private final Function<EntryAttempt<T>, T> execution;
    private final Runnable release;

    private @Nullable String skipReason;
    private @Nullable T result;
    private @Nullable Effects effects;
    private final List<CallReport> reports = new ArrayList<>();
    private volatile @Nullable Call running;
    private volatile @Nullable Throwable stall;

    /**
     * The number of threads that are reading the store. The {@link #ABANDONED} bit is also set once the attempt is
     * abandoned. The executing thread counts as a reader, except while it runs the state machine's code.
     */
    private final AtomicInteger access = new AtomicInteger(1);

    private final AtomicBoolean released = new AtomicBoolean();

    /**
     * Creates an attempt that has not run yet.
     *
     * @param release releases the state that the execution reads. It is called once.
     */
    public EntryAttempt(Function<EntryAttempt<T>, T> execution, Runnable release) {
        this.execution = execution;
        this.release = release;
    }

    /**
     * Executes the entry on the calling thread.
     *
     * @throws FaultException if the store failed, or if the attempt has stalled or was abandoned
     */
    public void run() {
        try {
            result = execution.apply(this);
        } finally {
            release();
        }
    }

    /** Like {@link #run}, but suspends the state machine instead of calling it. */
    public void skip(String reason) {
        skipReason = reason;
        run();
    }

    /** Makes every further access to the store fail. Does not block. */
    public void abandon() {
        if (access.updateAndGet(now -> now | ABANDONED) == ABANDONED) {
            release();
        }
    }

    public T result() {
        return Objects.requireNonNull(result, "the attempt has not ended");
    }

    /** Returns the effects of the state machine, or null if it was not called. Call after {@link #run}. */
    public @Nullable Effects effects() {
        return effects;
    }

    /** Returns the calls that took effect or threw. Call after {@link #run}. */
    public List<CallReport> reports() {
        return reports;
    }

    /** Returns the call that is in progress or has stalled, or null between calls. Each call is a new object. */
    public @Nullable Call running() {
        return running;
    }

    /**
     * Returns the error that ended a call on this peer but may not occur on other peers, such as a stack overflow.
     * Returns null if there was no such error.
     */
    public @Nullable Throwable stall() {
        return stall;
    }

    @Nullable
    String skipReason() {
        return skipReason;
    }

    void record(Effects all) {
        effects = all;
    }

    /** Runs code of the state machine, which may reach the store only through {@link #read}. */
    <R> R call(Call call, Supplier<R> code) {
        running = call;
        leave();
        try {
            return code.get();
        } finally {
            enter();
        }
    }

    void returned() {
        running = null;
    }

    FaultException stalled(Throwable cause) {
        stall = cause;
        return new FaultException("the JVM could not run " + running + ": " + MachineFailure.describe(cause), cause);
    }

    <R extends @Nullable Object> R read(Supplier<R> step) {
        enter();
        try {
            return step.get();
        } finally {
            leave();
        }
    }

    void checkAbandoned() {
        requireNotAbandoned(access.get());
    }

    private static int requireNotAbandoned(int access) {
        if ((access & ABANDONED) != 0) {
            throw new FaultException("the entry was abandoned");
        }
        return access;
    }

    private void enter() {
        access.updateAndGet(now -> requireNotAbandoned(now) + 1);
    }

    private void leave() {
        if (access.decrementAndGet() == ABANDONED) {
            release();
        }
    }

    private void release() {
        if (released.compareAndSet(false, true)) {
            release.run();
        }
    }
}

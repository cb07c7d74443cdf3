package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.CursorName;
import io.cairn.client.CairnException;
import io.cairn.client.LogRecord;
import io.cairn.client.Tracing;
import io.cairn.client.internal.Calls;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the handler of one engine, up to its concurrency at a time. Each call has a deadline and a span. */
public final class HandlerCalls {
    /** How long an interrupted handler may take to end before it counts as hung. It may have a process to end. */
    private static final Duration INTERRUPT_GRACE = Duration.ofSeconds(3);

    /** Processes a record or a batch, and returns the operations to commit. */
    public interface Handler {
        List<RequestOp> handle(List<LogRecord> records, Call call) throws Exception;
    }

    private enum Interrupt {
        NONE,
        AT_DEADLINE,
        TO_STOP
    }

    private final Context context;
    private final EventLoop loop;
    private final Engine.Environment environment;
    private final Handler handler;
    private final Supplier<@Nullable Task> tasks;
    private final Set<Slot> slots = new LinkedHashSet<>();

    HandlerCalls(Context context, Engine.Environment environment, Handler handler, Supplier<@Nullable Task> tasks) {
        this.context = context;
        this.loop = context.loop();
        this.environment = environment;
        this.handler = handler;
        this.tasks = tasks;
    }

    void advance() {
        slots.forEach(slot -> slot.call.supervise(slot));
        // The threads double with each event, so that a few of them can finish many short tasks before the others
        // start.
        int slotsMax = Math.min(context.settings().concurrency(), Math.max(1, 2 * slots.size()));
        for (Call call; slots.size() < slotsMax && (call = next()) != null; ) {
            Slot slot = new Slot(call);
            slots.add(slot);
            environment.threads().accept(slot);
        }
        if (slots.size() == slotsMax && slotsMax < context.settings().concurrency()) {
            loop.wake();
        }
    }

    private @Nullable Call next() {
        for (Task task = tasks.get(); task != null; task = tasks.get()) {
            if (context.attempts().admit(task)) {
                return new Call(task);
            }
        }
        return null;
    }

    /** Interrupts all calls. Their records are released without a failed attempt. */
    void abandon() {
        slots.stream()
                .filter(slot -> slot.call.interrupt != Interrupt.TO_STOP)
                .forEach(slot -> slot.call.interrupt(Interrupt.TO_STOP, slot));
    }

    boolean isHandlerThread() {
        return slots.stream().anyMatch(slot -> Thread.currentThread().equals(slot.thread));
    }

    List<CompletableFuture<Void>> beforeRead(Predicate<String> logs) {
        return slots.stream()
                .flatMap(slot -> Stream.ofNullable(slot.call.task.storeEarlier(logs)))
                .toList();
    }

    /** Makes one call after another, for as long as tasks are ready, so that a short call costs no switch between threads. */
    public final class Slot {
        private volatile Call call;

        /** Null between two calls. */
        private volatile @Nullable Thread thread;

        private Slot(Call first) {
            this.call = first;
        }

        /** Returns the call that the next step makes. */
        public Call call() {
            return call;
        }

        /** Makes a call, and returns whether another one follows. */
        public boolean step() {
            Call current = call;
            thread = Thread.currentThread();
            if (current.isInterrupted()) {
                Thread.currentThread().interrupt();
            }
            Runnable ending = current.invoke();
            try {
                return loop.locked(() -> proceed(ending));
            } catch (RuntimeException | Error e) {
                loop.post(() -> {
                    throw new IllegalStateException(e);
                });
                return false;
            }
        }

        private boolean proceed(Runnable ending) {
            // Interrupts are sent under the lock, so none that was meant for this call can reach the next.
            thread = null;
            Thread.interrupted();
            call.end(ending);
            Call following = next();
            if (following == null) {
                slots.remove(this);
                loop.wake();
                return false;
            }
            call = following;
            return true;
        }

        /**
         * Blocks until the operations of earlier records are stored, because the handler may look for them.
         *
         * @throws CairnException with CANCELLED if they cannot be stored
         */
        public void beforeCall() {
            CompletableFuture<Void> stored = loop.locked(() -> call.task.storeEarlier(_ -> true));
            if (stored != null) {
                Calls.await(stored.copy());
            }
        }
    }

    /** One call of the handler. Its public methods are thread-safe. */
    public final class Call {
        private final Task task;
        private final Optional<CairnException> rejection;
        private Duration timeout;
        private long deadline;
        private volatile Interrupt interrupt = Interrupt.NONE;

        private Call(Task task) {
            this.task = task;
            this.rejection = context.attempts().rejection(task);
            this.timeout = context.attempts().timeout(task);
            this.deadline = loop.after(timeout);
            task.enter(Task.Phase.RUNNING);
            task.begin(timeout);
            loop.wakeAt(deadline);
        }

        /** Returns the records, without those that are redacted. */
        public List<LogRecord> records() {
            for (LogRecord record : task.records) {
                if (record.isRedacted()) {
                    return task.records.stream()
                            .filter(each -> !each.isRedacted())
                            .toList();
                }
            }
            return task.records;
        }

        public int attempt() {
            return task.attempt;
        }

        public Optional<CairnException> rejection() {
            return rejection;
        }

        public boolean isInterrupted() {
            return interrupt != Interrupt.NONE;
        }

        /** Moves the deadline to this time from now. The future fails with FENCED if the record belongs to another instance. */
        public CompletableFuture<?> extend(Duration time) {
            return loop.locked(() -> {
                if (!isInterrupted()) {
                    timeout = time;
                    deadline = loop.after(time);
                    loop.wakeAt(deadline);
                }
                return task.extend(time);
            });
        }

        private Tracing.Subscription subscription() {
            CursorName cursor = context.cursor();
            return new Tracing.Subscription(
                    cursor.getName(), cursor.hasLog() ? cursor.getLog() : cursor.getPrefix(), !cursor.hasLog());
        }

        /** Runs outside the lock, and returns what to do under it. Even an {@link OutOfMemoryError} fails only this record. */
        private Runnable invoke() {
            try {
                List<LogRecord> records = records();
                List<RequestOp> operations = records.isEmpty()
                        ? List.of()
                        : environment.tracing().process(subscription(), records, () -> handler.handle(records, this));
                return () -> task.end(Ending.complete(task, operations));
            } catch (Throwable thrown) {
                return () -> failed(thrown);
            }
        }

        private void end(Runnable ending) {
            context.problems().forget(task);
            if (task.phase() == Task.Phase.ENDED) {
                return;
            }
            if (task.isCancelled()) {
                release();
            } else {
                ending.run();
            }
        }

        private void failed(Throwable thrown) {
            switch (interrupt) {
                case NONE -> context.attempts().failed(task, new Failure(Failure.Origin.HANDLER, thrown));
                case AT_DEADLINE -> {
                    Throwable late = new TimeoutException(
                            "the handler has exceeded its timeout of " + GoDuration.format(timeout));
                    context.attempts().failed(task, new Failure(Failure.Origin.DEADLINE, late.initCause(thrown)));
                }
                case TO_STOP -> release();
            }
        }

        private void release() {
            task.end(Ending.release(task, Duration.ZERO, null));
        }

        private void supervise(Slot slot) {
            if (!loop.isDue(deadline)) {
                return;
            }
            deadline = EventLoop.NEVER;
            switch (interrupt) {
                case NONE -> {
                    context.problems().overdue(task, timeout);
                    interrupt(Interrupt.AT_DEADLINE, slot);
                }
                case AT_DEADLINE -> {
                    context.problems().hung(task);
                    task.offer();
                }
                case TO_STOP -> end(this::release);
            }
            loop.wake();
        }

        private void interrupt(Interrupt reason, Slot slot) {
            interrupt = reason;
            deadline = loop.after(INTERRUPT_GRACE);
            Thread thread = slot.thread;
            if (thread != null) {
                thread.interrupt();
            }
        }
    }
}

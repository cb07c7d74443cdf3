package io.cairn.client.concurrency;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Errors;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A thread that waits for results from the cluster and passes them to the application until closed. Retries transient
 * failures and stops on any other failure.
 */
final class ListenerThread<T> implements AutoCloseable {
    /** The retry delay, which is short compared with an election and long compared with a call. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /** The retry delay after NO_SPACE. It is longer because writes fail until an operator frees space. */
    private static final Duration PAUSE_WITHOUT_SPACE = Duration.ofSeconds(5);

    /**
     * How long closing waits for the thread. The wait is long enough for a resignation to reach the cluster, but
     * bounded because application code may ignore interrupts.
     */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    private final Source<T> source;
    private final Receiver<T> receiver;
    private final Consumer<CairnException> ended;
    private final Thread thread;
    private volatile boolean closed;

    /** Blocks until the next result. */
    @FunctionalInterface
    interface Source<T> {
        T next() throws InterruptedException;
    }

    /** Calls the application, unless the listener thread is closed. */
    @FunctionalInterface
    interface Receiver<T> {
        void accept(T next) throws InterruptedException;
    }

    ListenerThread(String name, Source<T> source, Receiver<T> receiver, Consumer<CairnException> ended) {
        this.source = source;
        this.receiver = receiver;
        this.ended = ended;
        this.thread = DaemonThreads.of(name, this::run);
    }

    void start() {
        thread.start();
    }

    boolean isClosed() {
        return closed;
    }

    private void run() {
        try {
            Optional<T> next = next();
            // Deliver the result even if this thread has just been closed, because the result may be a leadership that
            // the receiver must release.
            while (next.isPresent()) {
                receiver.accept(next.get());
                next = next();
            }
        } catch (InterruptedException whenClosed) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits for the next result. Returns empty after closing or after a permanent failure. */
    private Optional<T> next() throws InterruptedException {
        while (!closed) {
            try {
                return Optional.of(source.next());
            } catch (CairnException e) {
                boolean full = e.kind() == Kind.NO_SPACE;
                if (!e.isTransient() && !full) {
                    ended.accept(e);
                    return Optional.empty();
                }
                TimeUnit.NANOSECONDS.sleep((full ? PAUSE_WITHOUT_SPACE : PAUSE).toNanos());
            } catch (IllegalStateException clientClosed) {
                ended.accept(Errors.closed(clientClosed));
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** Interrupts the thread and joins it, unless called from that thread. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        if (Thread.currentThread() == thread) {
            return;
        }
        try {
            thread.join(END_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

package io.cairn.embedded;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks a peer's lifecycle, from start to shutdown, on the peer's only non-daemon thread. That thread keeps the JVM
 * alive and runs the application's listeners, one at a time, where they cannot block the peer. Thread-safe.
 */
final class PeerLifecycle implements FailStop {
    private static final Logger LOG = LoggerFactory.getLogger(CairnPeer.class);

    /**
     * The time between checks of leadership, which is far below the shortest election timeout. Leadership is polled
     * because Ratis announces new leaders, but not every loss of leadership.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(25);

    /** How long a listener that does not return can delay {@link CairnPeer#close}. */
    private static final Duration RESIGN_TIMEOUT = Duration.ofSeconds(5);

    /**
     * How long to wait for a stopped peer to close before the stop is reported. A hung disk or state machine may keep a
     * peer from closing, but must not hide that the peer has stopped.
     */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final Consumer<Boolean> onLeadership;
    private final Consumer<String> onStop;
    private final AtomicReference<@Nullable String> stopReason = new AtomicReference<>();
    private final CompletableFuture<Void> failed = new CompletableFuture<>();
    private final CountDownLatch ending = new CountDownLatch(1);
    private final CountDownLatch resigned = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile @Nullable Thread thread;

    /** The term of the leadership that the listener knows of, or 0. Confined to the lifecycle thread. */
    private long announcedTerm;

    PeerLifecycle(String name, Consumer<Boolean> onLeadership, Consumer<String> onStop) {
        this.name = name;
        this.onLeadership = onLeadership;
        this.onStop = onStop;
    }

    /**
     * Starts the lifecycle thread.
     *
     * @param leadingTerm supplies the term in which the peer is the leader, or 0
     * @param halt the action that halts the peer after a fatal failure
     */
    void begin(LongSupplier leadingTerm, Runnable halt) {
        Thread own = new Thread(() -> run(leadingTerm), "cairn-" + name);
        own.setDaemon(false);
        thread = own;
        own.start();
        failed.thenRun(() -> DaemonThreads.start("halt", halt));
    }

    private void run(LongSupplier leadingTerm) {
        while (!await(ending, POLL_INTERVAL)) {
            announce(leadingTerm.getAsLong());
        }
        announce(0);
        resigned.countDown();
        await(released, RELEASE_TIMEOUT);
        stopReason().ifPresent(why -> call(() -> onStop.accept(why)));
    }

    private void announce(long term) {
        if (term != announcedTerm && announcedTerm != 0) {
            call(() -> onLeadership.accept(false));
        }
        if (term != announcedTerm && term != 0) {
            call(() -> onLeadership.accept(true));
        }
        announcedTerm = term;
    }

    private void call(Runnable listener) {
        try {
            listener.run();
        } catch (RuntimeException | Error e) {
            LOG.error("a listener of {} failed", name, e);
        }
    }

    /**
     * Records and reports a fatal failure. Without a logging backend it prints to stderr, because the application would
     * otherwise exit silently with status 0.
     */
    @Override
    public void stop(String what, Throwable cause) {
        String reason = what.equals(cause.getMessage()) ? what : what + ": " + cause;
        if (stopReason.compareAndSet(null, reason)) {
            try {
                if (LOG.isErrorEnabled()) {
                    LOG.error("{} stopped: {}", name, what, cause);
                } else {
                    System.err.println("cairn: " + name + " stopped: " + reason);
                }
            } finally {
                ending.countDown();
                failed.complete(null);
            }
        }
    }

    Optional<String> stopReason() {
        return Optional.ofNullable(stopReason.get());
    }

    /** Whether the peer has begun to close or to stop. */
    boolean isOver() {
        return ending.getCount() == 0 || stopReason.get() != null;
    }

    /** Begins the shutdown. If the peer leads, the leadership listener soon receives false. */
    void end() {
        ending.countDown();
    }

    /**
     * Waits until the leadership listener has been told that the peer no longer leads. Call it after {@link #end}. It
     * does not wait if the listener itself is the caller.
     */
    void awaitResignation() {
        if (!Thread.currentThread().equals(thread)) {
            await(resigned, RESIGN_TIMEOUT);
        }
    }

    /** Lets the JVM exit. Call once the peer has closed its files. */
    void release() {
        released.countDown();
    }

    /**
     * Waits for the latch, ignoring and clearing interrupts. An interrupt would make closing the files fail, or
     * terminate the lifecycle thread while the peer is still running.
     */
    private static boolean await(CountDownLatch latch, Duration timeout) {
        try {
            return latch.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException ignored) {
            return await(latch, timeout);
        }
    }
}

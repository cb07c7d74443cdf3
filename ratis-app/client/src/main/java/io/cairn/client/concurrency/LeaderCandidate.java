package io.cairn.client.concurrency;

import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * A candidate that campaigns in an election repeatedly until it is closed. {@link LeaderElections#run} creates a
 * candidate. Thread-safe.
 */
public final class LeaderCandidate implements AutoCloseable {
    private final ElectionListener listener;
    private final ListenerThread<Leadership> thread;
    private volatile Optional<Leadership> term = Optional.empty();

    LeaderCandidate(String name, ListenerThread.Source<Leadership> campaign, ElectionListener listener) {
        this.listener = listener;
        this.thread = new ListenerThread<>("cairn-candidate-" + name, campaign, this::lead, listener::ended);
    }

    LeaderCandidate start() {
        thread.start();
        return this;
    }

    /** Returns whether this candidate is the leader, as far as it knows. */
    public boolean isLeader() {
        return leadership().isPresent();
    }

    /** Returns the current leadership, or empty if this candidate is not the leader. */
    public Optional<Leadership> leadership() {
        return term.filter(Leadership::isLeader);
    }

    /**
     * Notifies the listener of the election and waits until leadership ends. The candidate resigns only after the
     * listener has stopped its work as leader.
     */
    private void lead(Leadership elected) throws InterruptedException {
        try (elected) {
            if (thread.isClosed()) {
                return;
            }
            term = Optional.of(elected);
            try {
                listener.elected(elected);
                // Check again, because the listener may have swallowed the interrupt from close().
                if (!thread.isClosed()) {
                    elected.lock().ended().get();
                }
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            } finally {
                depose(elected);
            }
        }
    }

    /**
     * Notifies the listener that leadership has ended. The interrupt flag is cleared during the callback, because the
     * listener may need to block to stop its work.
     */
    private void depose(Leadership elected) {
        boolean interrupted = Thread.interrupted();
        try {
            listener.deposed(elected);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Leaves the election, and resigns if this candidate is the leader. This method interrupts the listener and waits
     * up to 10 seconds for it to return. The listener may call this method.
     */
    @Override
    public void close() {
        thread.close();
    }
}

package io.cairn.client.concurrency;

import java.util.Optional;
import java.util.concurrent.ExecutionException;

/** Campaigns in an election repeatedly until closed. Thread-safe. */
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

    /** Whether this candidate is the leader, as far as it knows. */
    public boolean isLeader() {
        return leadership().isPresent();
    }

    /** The current leadership, or empty if this candidate is not the leader. */
    public Optional<Leadership> leadership() {
        return term.filter(Leadership::isLeader);
    }

    /** Resigns only after the listener has stopped its work as leader. */
    private void lead(Leadership elected) throws InterruptedException {
        try (elected) {
            if (thread.isClosed()) {
                return;
            }
            term = Optional.of(elected);
            try {
                listener.elected(elected);
                // The listener may have swallowed the interrupt.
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

    /** Clears the interrupt flag during the callback, since the listener may need to block to stop its work. */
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
     * Resigns if leader, and leaves the election. Interrupts the listener and waits up to 10 s for it. May be called
     * from the listener.
     */
    @Override
    public void close() {
        thread.close();
    }
}

package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.ChangeStream;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.WatchOptions;
import io.cairn.client.internal.Calls;
import java.util.Optional;

/**
 * An observer that reports the leader of an election to a listener until it is closed. {@link LeaderElections#observe}
 * creates an observer. Thread-safe.
 */
public final class LeaderObserver implements AutoCloseable {
    private final CairnClient client;
    private final ContenderQueue queue;
    private final LeaderListener listener;
    private final ListenerThread<GetResult> thread;

    /** The last result that was reported to the listener. Confined to the observer's thread. */
    private Optional<GetResult> lastReported = Optional.empty();

    LeaderObserver(CairnClient client, String name, ContenderQueue queue, LeaderListener listener) {
        this.client = client;
        this.queue = queue;
        this.listener = listener;
        this.thread = new ListenerThread<>("cairn-observer-" + name, this::next, this::report, listener::ended);
    }

    LeaderObserver start() {
        thread.start();
        return this;
    }

    private void report(GetResult leader) {
        if (thread.isClosed()) {
            return;
        }
        lastReported = Optional.of(leader);
        listener.changed(leader);
    }

    /**
     * Waits for the next leader or value to report. Rereads the leader, which is the oldest remaining contender, after
     * every change to the election's keys.
     */
    private GetResult next() throws InterruptedException {
        if (lastReported.isEmpty()) {
            return Calls.get(queue.holder());
        }
        GetResult last = lastReported.get();
        GetResult now = last;
        while (now.kvs().equals(last.kvs())) {
            awaitChange(now.header().revision() + 1);
            now = Calls.get(queue.holder());
        }
        return now;
    }

    private void awaitChange(long fromRevision) throws InterruptedException {
        WatchOptions options = WatchOptions.DEFAULTS.fromRevision(fromRevision);
        try (ChangeStream changes = client.watches().tail(queue.all(), options)) {
            changes.next();
        } catch (CairnException e) {
            // Compaction is harmless here, because the leader is read again anyway.
            if (e.kind() != Kind.COMPACTED) {
                throw e;
            }
        }
    }

    /** Stops observing. This method interrupts the listener and waits up to 10 seconds for it to return. */
    @Override
    public void close() {
        thread.close();
    }
}

package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Follower;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Subscribes to a log, and skips trimmed records. After a restore it starts over, because the log has lost its last
 * records and their positions are reused.
 */
final class RecordedSubscriber implements Actor {
    private static final Duration PACE = Duration.ofMillis(150);

    private final LogCaller caller;
    private final String log;
    private final Recorder recorder;
    private volatile long next = 1;
    private int restores;
    private boolean accepted;
    private @Nullable Opened opened;

    private record Opened(CairnClient client, Follower follower, long at) {}

    RecordedSubscriber(LogCaller caller, String log, Recorder recorder) {
        this.caller = caller;
        this.log = log;
        this.recorder = recorder;
    }

    String log() {
        return log;
    }

    /** Returns the next position. Every earlier record has arrived or was trimmed. Thread-safe. */
    long next() {
        return next;
    }

    @Override
    public Duration act() {
        Opened open = open();
        Read read = caller.read(log, Reader.FOLLOWER, next, open.at(), into -> drain(open.follower(), into));
        next = Math.max(read.next(), read.firstLeft());
        if (read.firstLeft() > 0 || !read.error().isEmpty()) {
            leave();
        }
        return PACE;
    }

    private Opened open() {
        if (restores != recorder.restores()) {
            restores = recorder.restores();
            next = 1;
            leave();
        }
        CairnClient client = caller.client();
        if (opened == null || !opened.client().equals(client)) {
            leave();
            long at = System.nanoTime();
            accepted = false;
            opened = new Opened(client, client.log(log).follow(Start.position(next)), at);
        }
        return opened;
    }

    private void drain(Follower follower, Consumer<LogRecord> into) {
        try {
            for (Optional<LogRecord> entry = follower.poll(PACE);
                    entry.isPresent();
                    entry = follower.poll(Duration.ZERO)) {
                into.accept(entry.get());
                accepted = true;
            }
            accepted |= follower.isConnected();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (CairnException e) {
            // Only a subscriber that no peer has accepted yet may fail during an outage.
            if (accepted || !e.isTransient()) {
                throw e;
            }
            leave();
        }
    }

    private void leave() {
        if (opened != null) {
            opened.follower().close();
            opened = null;
        }
    }

    @Override
    public void close() {
        leave();
        caller.close();
    }
}

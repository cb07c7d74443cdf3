package io.cairn.client.internal.engine;

import java.time.Duration;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Tells a source when to look at its cursor again, so that it makes no calls while it is idle. */
final class Watch {
    /** The interval while no peer reports changes, or while shards change hands. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final EventLoop loop;
    private final Function<Runnable, Cluster.Subscription> subscribe;
    private Cluster.@Nullable Subscription subscription;
    private long dueAt;

    Watch(EventLoop loop, Function<Runnable, Cluster.Subscription> subscribe) {
        this.loop = loop;
        this.subscribe = subscribe;
    }

    boolean isDue() {
        return loop.isDue(dueAt);
    }

    /** Makes a look due after this time, unless one is due earlier. */
    void dueIn(Duration delay) {
        dueAt = Math.min(dueAt, loop.after(delay));
    }

    /** Call before each look. */
    void reset() {
        dueAt = EventLoop.NEVER;
    }

    void start() {
        if (subscription == null) {
            subscription = subscribe.apply(() -> loop.post(this::notified));
        }
    }

    private void notified() {
        if (subscription != null && subscription.hasFailed()) {
            stop();
            dueIn(POLL_INTERVAL);
        } else if (subscription != null) {
            dueIn(Duration.ZERO);
        }
    }

    void stop() {
        if (subscription != null) {
            subscription.close();
            subscription = null;
        }
    }
}

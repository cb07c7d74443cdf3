package io.cairn.consensus.control;

import io.cairn.store.command.Command;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Outcome;
import io.cairn.store.state.StoreMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The machine of one member: its faults, its network link, and the state that survives a crash. */
final class Host {
    /** The longest time for which a small message waits in the queue of a saturated link. */
    private static final long QUEUE_NANOS_MAX = 400_000_000;

    private static final int SMALL_MESSAGE_BYTES = 200;

    /** An entry of the Raft log, which has either a configuration or a command. */
    record LogEntry(
            long term,
            int bytes,
            Configuration configuration,
            Command command,
            CompletableFuture<Outcome> applied,
            long origin) {}

    final long id;
    final Resource disk = new Resource(Duration.ofMillis(2));
    final Resource apply = new Resource(Duration.ofMillis(1));
    final Resource eventLoop = new Resource(Duration.ZERO);

    /** The lock that Ratis needs for a leadership transfer, and to step down. */
    final Resource ratis = new Resource(Duration.ZERO);

    /** The thread of the calls about health. */
    final Resource calls = new Resource(Duration.ZERO);

    /** The thread of the control loop. */
    final Resource timer = new Resource(Duration.ZERO);

    Duration delay = Duration.ofMillis(1);
    long bytesPerSecond = 100_000_000;

    /** The bytes that a rate limiter lets pass at full speed after an idle time. */
    long burstBytes;

    int frameBytesMax = Integer.MAX_VALUE;
    boolean firewalled;
    boolean cutOff;
    boolean overQuota;
    boolean diskFull;
    boolean failsTermWrite;

    final List<LogEntry> log = new ArrayList<>();
    long term;
    long vote;
    int flushed;
    int applied;
    StoreMetadata state = StoreMetadata.EMPTY;

    /** The running process, or null. */
    ModelPeer peer;

    /** When the link has sent what is queued on it, on the cluster's clock. */
    private long sentNanos;

    Host(long id) {
        this.id = id;
    }

    /** Returns how long a message takes to another host, or null if it is lost. All messages share the sender's link. */
    Duration transmit(Host to, int bytes, long nowNanos) {
        if (bytes > Math.min(frameBytesMax, to.frameBytesMax)) {
            return null;
        }
        long queued = Math.min(QUEUE_NANOS_MAX, sentNanos - nowNanos);
        if (bytes > SMALL_MESSAGE_BYTES) {
            sentNanos = Math.max(sentNanos, nowNanos - nanos(burstBytes)) + nanos(bytes);
            queued = Math.max(sentNanos - nowNanos, to.nanos(bytes - to.burstBytes));
        }
        return delay.plusNanos(Math.max(0, queued));
    }

    private long nanos(long bytes) {
        return bytes * 1_000_000_000L / bytesPerSecond;
    }
}

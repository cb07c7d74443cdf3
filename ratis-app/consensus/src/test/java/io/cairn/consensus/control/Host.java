package io.cairn.consensus.control;

import io.cairn.consensus.Placement;
import io.cairn.consensus.raftmodel.ModelRaftLog;
import io.cairn.store.state.StoreMetadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** The machine of one member: its faults, its network link, and the state that survives a crash. */
final class Host {
    /** The longest time for which a small message waits in the queue of a saturated link. */
    private static final long QUEUE_NANOS_MAX = 400_000_000;

    private static final int SMALL_MESSAGE_BYTES = 200;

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

    /** Takes effect at once, although a real peer needs a restart. */
    Placement placement = Placement.NONE;

    final ModelRaftLog log = new ModelRaftLog();
    int applied;
    StoreMetadata state = StoreMetadata.EMPTY;

    /** The running process, or null. */
    ModelPeer peer;

    /** When the link has sent what is queued on it, on the cluster's clock. */
    private long sentNanos;

    /** When the last ordered message to each host arrives. */
    private final Map<Long, Long> arrivalNanos = new HashMap<>();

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

    /** Like {@link #transmit}, but the message does not overtake an earlier one on its connection. */
    Duration transmitInOrder(Host to, int bytes, long nowNanos) {
        Duration alone = transmit(to, bytes, nowNanos);
        return alone == null
                ? null
                : Duration.ofNanos(arrivalNanos.merge(to.id, nowNanos + alone.toNanos(), Math::max) - nowNanos);
    }

    private long nanos(long bytes) {
        return bytes * 1_000_000_000L / bytesPerSecond;
    }
}

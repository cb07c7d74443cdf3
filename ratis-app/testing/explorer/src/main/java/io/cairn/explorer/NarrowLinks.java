package io.cairn.explorer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The lasting faults of links. Small frames always pass, so that the peer continues to respond to heartbeats.
 * Thread-safe.
 */
final class NarrowLinks {
    /** The size of the largest frame that counts as small. It is larger than a heartbeat or a vote. */
    static final int SMALL_FRAME_BYTES = 1 << 10;

    /** The bandwidth of a thin link in each direction, which is a fraction of what {@link AvailabilityCheck} writes. */
    private static final long THIN_BYTES_PER_SECOND = 8 << 10;

    /**
     * The fault of one peer's links.
     *
     * @param busyUntilNanos the time at which each direction of a thin link will have transmitted all frames so far,
     *     keyed by sender and receiver
     */
    private record Narrowed(
            GrayFailure fault, List<CompletableFuture<Void>> frames, Map<List<String>, Long> busyUntilNanos) {}

    private final Map<String, Narrowed> peers = new HashMap<>();

    synchronized void narrow(String peer, GrayFailure fault) {
        peers.put(peer, new Narrowed(fault, new ArrayList<>(), new HashMap<>()));
    }

    /** Ends the fault. The frames that were in flight arrive now. */
    synchronized void restore(String peer) {
        Narrowed narrowed = peers.remove(peer);
        if (narrowed != null) {
            narrowed.frames().forEach(frame -> frame.complete(null));
        }
    }

    /**
     * Returns a future that completes when the frame has passed the links of both peers.
     *
     * @param chunk whether the frame is a chunk of a snapshot
     */
    synchronized CompletableFuture<Void> carry(
            String from, String to, int bytes, boolean chunk, ScheduledExecutorService timer) {
        List<CompletableFuture<Void>> passed = new ArrayList<>();
        for (String end : List.of(from, to)) {
            Narrowed narrowed = peers.get(end);
            if (narrowed != null && holds(narrowed.fault(), bytes, chunk && end.equals(to))) {
                CompletableFuture<Void> frame = new CompletableFuture<>();
                narrowed.frames().add(frame);
                passed.add(frame);
                if (narrowed.fault() == GrayFailure.THIN_LINK) {
                    long delay = enqueue(narrowed, List.of(from, to), bytes);
                    timer.schedule(() -> frame.complete(null), delay, TimeUnit.NANOSECONDS);
                }
            }
        }
        return CompletableFuture.allOf(passed.toArray(CompletableFuture[]::new));
    }

    private static boolean holds(GrayFailure fault, int bytes, boolean incomingChunk) {
        return fault == GrayFailure.ENDLESS_TRANSFER ? incomingChunk : bytes > SMALL_FRAME_BYTES;
    }

    /** Returns the nanoseconds until the link has carried the frame. */
    private static long enqueue(Narrowed link, List<String> direction, int bytes) {
        long now = System.nanoTime();
        long backlog = Math.max(0, link.busyUntilNanos().getOrDefault(direction, now) - now);
        long delay = backlog + TimeUnit.SECONDS.toNanos(bytes) / THIN_BYTES_PER_SECOND;
        link.busyUntilNanos().put(direction, now + delay);
        return delay;
    }
}

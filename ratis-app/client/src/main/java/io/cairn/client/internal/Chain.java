package io.cairn.client.internal;

import io.cairn.common.concurrent.Delays;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The waiting requests that must be applied in order: the appends to one log, or the commands. Any other request is a
 * chain of its own. The lock of the {@link Pipeline} guards all fields.
 */
final class Chain<Q, R> {
    /** The longest wait for callers that are about to write again; see {@link #gather}. */
    static final long GATHER_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(2);

    private static final CompletableFuture<Void> NOW = CompletableFuture.completedFuture(null);

    /** Identifies an ordered chain. */
    record Key(Protocol<?, ?> protocol, String name) {}

    /** @param blocking whether the calling thread waits for the result */
    record Request<Q, R>(Q value, long bytes, boolean blocking, Deadline deadline, PendingCall<R> result) {}

    final Protocol<Q, R> protocol;

    /** Null for a request that is not ordered. */
    final @Nullable Key key;

    private final Deque<Request<Q, R>> waiting = new ArrayDeque<>(1);
    private long bytes;

    /** Whether a batch has left the first request without a result, so that it needs a call of its own. */
    boolean returnedByBatch;

    /** Whether the chain waits among those that may share a batch. */
    boolean sharing;

    /** The lane that has requests of this chain in flight or in doubt. No other lane may send any. */
    Pipeline.@Nullable Lane lane;

    /** The number of new requests that are still expected by {@code returnBy}: one for each request of the last call. */
    private int awaited;

    private Deadline returnBy = new Deadline(0);

    /** Whether all expected requests arrived in time, as they do from a caller that keeps a fixed number in flight. */
    private boolean returned;

    private CompletableFuture<Void> gathered = NOW;

    Chain(Protocol<Q, R> protocol, @Nullable Key key) {
        this.protocol = protocol;
        this.key = key;
    }

    String name() {
        return key == null ? "" : key.name();
    }

    int size() {
        return waiting.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the deadline of the oldest request, which must exist. */
    Deadline deadline() {
        return waiting.element().deadline();
    }

    /** Adds a request. Returns a future to complete outside the lock if that ends a {@link #gather}, or else null. */
    @Nullable
    CompletableFuture<Void> add(Request<Q, R> request) {
        waiting.add(request);
        bytes += request.bytes();
        if (awaited == 0 || --awaited > 0) {
            return null;
        }
        returned = !returnBy.left().isZero();
        return gathered;
    }

    /**
     * Removes the first request and those that fit into the size with it, and drops the cancelled ones. A request that is
     * conditional or about to time out stays alone, so that its failure does not affect others.
     */
    Slice<Q, R> take(long bytesMax, Duration timeout) {
        List<Request<Q, R>> taken = new ArrayList<>(Math.min(waiting.size(), 1024));
        long bytesLeft = bytesMax;
        boolean open = true;
        while (!waiting.isEmpty() && open && (taken.isEmpty() || joins(waiting.element(), bytesLeft))) {
            Request<Q, R> next = waiting.remove();
            bytes -= next.bytes();
            if (!next.result().isDone()) {
                open = !taken.isEmpty()
                        || !protocol.isConditional(next.value()) && !CallQueue.isLate(next.deadline(), timeout);
                taken.add(next);
                bytesLeft -= next.bytes();
            }
        }
        returnedByBatch = false;
        return new Slice<>(this, taken);
    }

    private boolean joins(Request<Q, R> next, long bytesLeft) {
        return next.bytes() <= bytesLeft && !protocol.isConditional(next.value());
    }

    /** Puts requests back at the head. */
    void putBack(List<Request<Q, R>> requests) {
        for (int i = requests.size() - 1; i >= 0; i--) {
            waiting.addFirst(requests.get(i));
            bytes += requests.get(i).bytes();
        }
    }

    /**
     * Waits for the callers of a call to write again, so that their next writes share one call. Without this wait,
     * callers that write in a loop would stay split into two alternating calls. The returned future completes when all
     * callers have written again, or after half of the call's round trip (at most 2 ms). Asynchronous callers are
     * awaited only if they wrote again in time after the previous call. Call this method before completing the callers'
     * futures.
     *
     * @param backlog whether a full message is already waiting
     */
    CompletableFuture<Void> gather(List<Request<Q, R>> ended, long tookNanos, boolean backlog) {
        long nanos = Math.min(tookNanos / 2, GATHER_NANOS_MAX);
        boolean expected = returned || ended.stream().anyMatch(Request::blocking);
        awaited = ended.size();
        returnBy = Deadline.after(Duration.ofNanos(nanos));
        returned = false;
        if (!expected || awaited == 0 || awaited + waiting.size() == 1 || backlog) {
            return NOW;
        }
        CompletableFuture<Void> all = new CompletableFuture<>();
        gathered = all;
        Delays.after(nanos, TimeUnit.NANOSECONDS).execute(() -> all.complete(null));
        return all;
    }
}

package io.cairn.client.internal;

import io.cairn.api.session.OpenSessionRequest;
import io.cairn.api.session.SessionGrpc;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.grpc.Metadata;
import java.time.Duration;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Pools a client's idle sessions. A session lets the cluster deduplicate retries, and carries one write at a time,
 * unless a {@link Series} pipelines its writes.
 * {@link CallQueue} bounds the number of sessions. Thread-safe.
 */
public final class SessionPool {
    /**
     * How often to probe a cluster that does not support sessions, because a rolling upgrade may add that support. etcd
     * never supports sessions, but the probe is cheap.
     */
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

    private static final Metadata.Key<String> REQUEST_ID =
            Metadata.Key.of("cairn-request-id", Metadata.ASCII_STRING_MARSHALLER);

    private final Calls calls;
    private final Deque<Session> idle = new ConcurrentLinkedDeque<>();

    /** When to probe again; null while the cluster is assumed to support sessions. */
    private final AtomicReference<@Nullable Deadline> nextProbe = new AtomicReference<>();

    /** @param sequence sequence number of the session's next write */
    public record Session(String id, long sequence) {
        /** Parses the session from headers that {@link #headers} created. Returns null if they name no session. */
        static @Nullable Session of(Metadata headers) {
            String requestId = headers.get(REQUEST_ID);
            int slash = requestId == null ? -1 : requestId.lastIndexOf('/');
            return requestId == null
                    ? null
                    : new Session(requestId.substring(0, slash), Long.parseLong(requestId.substring(slash + 1)));
        }

        Session plus(int writes) {
            return new Session(id, sequence + writes);
        }

        public Metadata headers() {
            Metadata headers = new Metadata();
            headers.put(REQUEST_ID, id + "/" + sequence);
            return headers;
        }
    }

    public SessionPool(Calls calls) {
        this.calls = calls;
    }

    /** Returns false if the cluster has rejected sessions. Probes again periodically, without delaying any write. */
    public boolean isSupported() {
        Deadline due = nextProbe.get();
        if (due != null && due.left().isZero() && nextProbe.compareAndSet(due, Deadline.after(PROBE_INTERVAL))) {
            open(Deadline.after(calls.requestTimeout())).thenRun(() -> nextProbe.set(null));
        }
        return due == null;
    }

    public void markUnsupported() {
        nextProbe.set(Deadline.after(PROBE_INTERVAL));
    }

    /** Borrows a session for one write. */
    public CompletableFuture<Session> take(Deadline deadline) {
        Session session = idle.pollFirst();
        return session == null ? open(deadline) : CompletableFuture.completedFuture(session);
    }

    /** Opens a new session instead of borrowing an idle one, which may have expired. */
    public CompletableFuture<Session> open(Deadline deadline) {
        return Calls.mapped(
                calls.anywhere(
                        SessionGrpc.getOpenMethod(),
                        OpenSessionRequest.getDefaultInstance(),
                        Metadata::new,
                        Failover.Effect.NONE,
                        deadline.left()),
                opened -> new Session(opened.getSession(), 1));
    }

    /**
     * Returns a session to the pool. This is safe whatever the write's outcome: the cluster ignores duplicates that
     * arrive after the next write.
     */
    public void release(Session used) {
        idle.addFirst(used.plus(1));
    }

    /**
     * A series of writes that must not be reordered. After a failure, the next write uses the same session, so the cluster ignores a delayed
     * duplicate of the failed write.
     *
     * <p>Appends can be pipelined, which means that they are sent while earlier ones are in flight. The cluster applies such an append only
     * directly after its predecessor. So if a write was certainly not applied, neither were the writes that followed it. The series
     * then abandons them, and skips their sequence numbers.
     */
    public final class Series {
        /** The maximum number of writes in flight, which {@code session.proto} defines. */
        private static final int IN_FLIGHT_MAX = 4;

        private @Nullable Session kept;

        /** The oldest write in flight, or null if there is none. */
        private @Nullable Session oldest;

        /** The number of writes in flight after {@link #oldest}. */
        private int pipelined;

        private boolean pipelining;

        /** See {@link SessionPool#take}. */
        public CompletableFuture<Session> take(Deadline deadline) {
            Session session = kept();
            return session == null ? SessionPool.this.take(deadline) : CompletableFuture.completedFuture(session);
        }

        private synchronized @Nullable Session kept() {
            return kept;
        }

        /** Sets whether other writes may be pipelined after the write that is sent next. */
        synchronized void setPipelining(boolean allowed) {
            pipelining = allowed;
        }

        /** Records that a write which is not pipelined is being sent. */
        public synchronized void sent(Session session) {
            oldest = session;
        }

        /** Returns whether {@link #reserve} may succeed. This call is cheap. */
        synchronized boolean canPipeline() {
            return pipelining && oldest != null && pipelined + 1 < IN_FLIGHT_MAX;
        }

        /** Returns the sequence number for a pipelined write, which the caller must send, or null if none can be sent now. */
        public @Nullable Session reserve() {
            Session next = nextPipelined();
            // The stream is asked without the monitor, because the stream may call this series while it holds its own.
            return next != null && calls.connections().canPipeline(next) && reserve(next) ? next : null;
        }

        private synchronized @Nullable Session nextPipelined() {
            return canPipeline() && oldest != null ? oldest.plus(pipelined + 1) : null;
        }

        private synchronized boolean reserve(Session next) {
            boolean unchanged = next.equals(nextPipelined());
            pipelined += unchanged ? 1 : 0;
            return unchanged;
        }

        /** Records that the oldest write was not applied because its session has expired. */
        public synchronized void abandon() {
            oldest = null;
            pipelined = 0;
            pipelining = false;
        }

        /** @param failure the failure of the oldest write; null if it succeeded */
        public synchronized void release(Session used, @Nullable Throwable failure) {
            boolean notApplied = failure instanceof CairnException known && known.applied() == Applied.NO;
            if (pipelined > 0 && !notApplied) {
                kept = failure == null ? null : used.plus(1);
                oldest = used.plus(1);
                pipelined--;
                return;
            }
            Session last = used.plus(pipelined);
            abandon();
            if (failure == null || kept == null && notApplied) {
                kept = null;
                SessionPool.this.release(last);
            } else {
                kept = last.plus(1);
            }
        }

        /** Returns whether writes are in flight that have not been abandoned. */
        synchronized boolean hasInFlight() {
            return oldest != null;
        }

        /** Returns whether an earlier write may still be applied. */
        public boolean isInDoubt() {
            return kept() != null;
        }
    }
}

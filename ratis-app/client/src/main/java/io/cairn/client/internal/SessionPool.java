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
 * Pools a client's idle sessions. A session lets the cluster deduplicate retries, and carries one write at a time.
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

        Session next() {
            return new Session(id, sequence + 1);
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
        idle.addFirst(used.next());
    }

    /**
     * A series of writes that are sent one at a time and must not be reordered. After a failure, the next write uses
     * the same session, so the cluster ignores a delayed duplicate of the failed write.
     */
    public final class Series {
        private volatile @Nullable Session kept;

        /** See {@link SessionPool#take}. */
        public CompletableFuture<Session> take(Deadline deadline) {
            Session session = kept;
            return session == null ? SessionPool.this.take(deadline) : CompletableFuture.completedFuture(session);
        }

        /** @param failure the failure of the write; null if it succeeded */
        public void release(Session used, @Nullable Throwable failure) {
            if (failure == null
                    || kept == null && failure instanceof CairnException known && known.applied() == Applied.NO) {
                kept = null;
                SessionPool.this.release(used);
            } else {
                kept = used.next();
            }
        }

        /** Returns whether an earlier write may still be applied. */
        public boolean isInDoubt() {
            return kept != null;
        }
    }
}

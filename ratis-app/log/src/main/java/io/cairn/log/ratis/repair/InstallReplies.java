package io.cairn.log.ratis.repair;

import io.cairn.log.raft.LogConsumer;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.statemachine.Position;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Controls when Ratis sees the result of a snapshot fetch. After the first install request, Ratis rejects entries
 * from any leader until it consumes the result on a later request, from a leader whose log starts no earlier. A new
 * leader may never send one, or may have a longer log. So the result is released only when the same leader repeats its request
 * in the same term. Any leadership change abandons the fetch, which makes Ratis start over.
 */
public final class InstallReplies {
    private final LogConsumer consumer;

    /** The pending install, until it fails or Ratis consumes the result; null if there is none. */
    private final AtomicReference<@Nullable Install> pending = new AtomicReference<>();

    private volatile @Nullable Thread handler;

    /**
     * @param first the first index of the leader's log, in Ratis' numbering
     * @param fetching completes when the fetch has finished
     * @param result the future exposed to Ratis
     */
    private record Install(
            RaftPeerId leader,
            long term,
            long first,
            CompletableFuture<@Nullable Position> fetching,
            CompletableFuture<@Nullable TermIndex> result) {
        /** The term must match too: after a crash during a purge, the same leader's log may start earlier. */
        boolean isFrom(ByteString peer, long inTerm) {
            return term == inTerm && leader.toByteString().equals(peer);
        }

        void release() {
            if (fetching.isDone() && !fetching.isCompletedExceptionally()) {
                Position lastIncluded = fetching.join();
                result.complete(lastIncluded == null ? null : RaftIds.termIndex(lastIncluded));
            }
        }
    }

    public InstallReplies(LogConsumer consumer) {
        this.consumer = consumer;
    }

    /** The leader has purged entries that this peer needs. Called under Ratis' lock, once per pending install. */
    public CompletableFuture<@Nullable TermIndex> begin(RaftPeerId leader, long term, TermIndex first) {
        CompletableFuture<@Nullable Position> fetching = consumer.install(RaftIds.id(leader), RaftIds.position(first));
        Install install = new Install(leader, term, first.getIndex(), fetching, new CompletableFuture<>());
        pending.set(install);
        fetching.whenComplete((lastIncluded, failure) -> {
            if (failure != null) {
                // Clear this first, because Ratis may retry immediately.
                pending.compareAndSet(install, null);
                install.result.completeExceptionally(failure);
            }
        });
        return install.result;
    }

    /** Lets Ratis handle an install request on this thread. One request at a time. */
    public <T> T handle(InstallSnapshotRequestProto request, CheckedSupplier<T, IOException> ratis) throws IOException {
        beforeRequest(request);
        handler = Thread.currentThread();
        try {
            return ratis.get();
        } finally {
            handler = null;
        }
    }

    /** Whether the calling thread is inside {@link #handle}. */
    public boolean isInRequest() {
        return Thread.currentThread().equals(handler);
    }

    /** Releases the result if the fetch has finished. */
    void beforeRequest(InstallSnapshotRequestProto request) {
        Install install = pending.get();
        if (install != null && install.isFrom(request.getServerRequest().getRequestorId(), request.getLeaderTerm())) {
            if (request.getNotification().getFirstAvailableTermIndex().getIndex() < install.first) {
                // During a purge, a leader may report the end of its log as the start.
                abandon(install, new IOException("the log of " + install.leader + " begins before " + install.first));
            } else {
                install.release();
            }
        }
    }

    /** Ratis has consumed the result. Called under Ratis' lock. */
    public void consumed() {
        Install install = pending.get();
        if (install != null && install.result.isDone()) {
            pending.compareAndSet(install, null);
        }
    }

    /** Called under Ratis' lock when a leader is recognized, before any of its requests are processed. */
    public void leaderChanged(RaftPeerId leader, long term) {
        Install install = pending.get();
        if (install == null || install.isFrom(leader.toByteString(), term)) {
            return;
        }
        IOException obsolete = new IOException("requested by " + install.leader + " in term " + install.term + ", but "
                + leader + " is the leader of term " + term);
        if (!abandon(install, obsolete) && !install.result.isCompletedExceptionally()) {
            // Leadership changed between the request and Ratis taking its lock. Only a restart resets Ratis.
            consumer.failed("the log: it is blocked by a snapshot install of a former leader", obsolete);
        }
    }

    private boolean abandon(Install install, IOException cause) {
        boolean abandoned = install.result.completeExceptionally(cause);
        if (abandoned) {
            pending.compareAndSet(install, null);
            install.fetching.completeExceptionally(cause);
        }
        return abandoned;
    }
}

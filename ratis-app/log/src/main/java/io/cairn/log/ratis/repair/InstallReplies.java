package io.cairn.log.ratis.repair;

import io.cairn.log.raft.LogConsumer;
import io.cairn.log.ratis.model.RaftIds;
import io.cairn.statemachine.Position;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Controls when Ratis sees the result of a snapshot fetch. After the first install request, Ratis rejects entries
 * from any leader until it consumes the result on a later request, from a leader whose log starts no earlier. A new
 * leader may never send one, or may have a longer log. So the result is released only when the same leader asks again
 * in the same term. Any leadership change abandons the fetch, which makes Ratis start over.
 */
public final class InstallReplies {
    private final LogConsumer consumer;

    /** The pending install, until it fails or Ratis consumes the result; null if there is none. */
    private final AtomicReference<@Nullable Asked> asked = new AtomicReference<>();

    /**
     * @param first the first index of the leader's log, in Ratis' numbering
     * @param fetching completes when the fetch has finished
     * @param answer the future exposed to Ratis
     */
    private record Asked(
            RaftPeerId leader,
            long term,
            long first,
            CompletableFuture<@Nullable Position> fetching,
            CompletableFuture<@Nullable TermIndex> answer) {
        /** The term must match too: after a crash during a purge, the same leader's log may start earlier. */
        boolean isBy(ByteString peer, long inTerm) {
            return term == inTerm && leader.toByteString().equals(peer);
        }

        void tell() {
            if (fetching.isDone() && !fetching.isCompletedExceptionally()) {
                Position claim = fetching.join();
                answer.complete(claim == null ? null : RaftIds.termIndex(claim));
            }
        }
    }

    public InstallReplies(LogConsumer consumer) {
        this.consumer = consumer;
    }

    /** The leader has purged entries that this peer needs. Called under Ratis' lock, once per pending install. */
    public CompletableFuture<@Nullable TermIndex> begin(RaftPeerId leader, long term, TermIndex first) {
        CompletableFuture<@Nullable Position> fetching = consumer.install(RaftIds.id(leader), RaftIds.position(first));
        Asked now = new Asked(leader, term, first.getIndex(), fetching, new CompletableFuture<>());
        asked.set(now);
        fetching.whenComplete((claim, failure) -> {
            if (failure != null) {
                // Clear this first, because Ratis may retry immediately.
                asked.compareAndSet(now, null);
                now.answer.completeExceptionally(failure);
            }
        });
        return now.answer;
    }

    /** Called before Ratis handles each install request; releases the result if the fetch has finished. */
    void askedBy(InstallSnapshotRequestProto question) {
        Asked now = asked.get();
        if (now != null && now.isBy(question.getServerRequest().getRequestorId(), question.getLeaderTerm())) {
            if (question.getNotification().getFirstAvailableTermIndex().getIndex() < now.first) {
                // During a purge, a leader may report the end of its log as the start.
                giveUp(now, new IOException("the log of " + now.leader + " begins before " + now.first));
            } else {
                now.tell();
            }
        }
    }

    /** Ratis has consumed the result. Called under Ratis' lock. */
    public void taken() {
        Asked now = asked.get();
        if (now != null && now.answer.isDone()) {
            asked.compareAndSet(now, null);
        }
    }

    /** Called under Ratis' lock when a leader is recognized, before any of its requests are processed. */
    public void ledBy(RaftPeerId leader, long term) {
        Asked now = asked.get();
        if (now == null || now.isBy(leader.toByteString(), term)) {
            return;
        }
        IOException over = new IOException(
                "wanted by " + now.leader + " in term " + now.term + ", but " + leader + " leads now, in term " + term);
        if (!giveUp(now, over) && !now.answer.isCompletedExceptionally()) {
            // Leadership changed between the request and Ratis taking its lock. Only a restart resets Ratis.
            consumer.failed("the log: a snapshot that nobody asks for any more blocks it", over);
        }
    }

    private boolean giveUp(Asked now, IOException why) {
        boolean untold = now.answer.completeExceptionally(why);
        if (untold) {
            asked.compareAndSet(now, null);
            now.fetching.completeExceptionally(why);
        }
        return untold;
    }
}

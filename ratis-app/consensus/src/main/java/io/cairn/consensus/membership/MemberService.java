package io.cairn.consensus.membership;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.MemberChangeResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Handles membership changes on the leader, one at a time on a dedicated thread, since each takes Raft rounds. */
public final class MemberService implements PeerService.Call, AutoCloseable {
    /** The maximum number of queued changes. It is small, because membership changes are manual. */
    private static final int WAITING_MAX = 16;

    private final LeaderMembers leader;
    private final ThreadPoolExecutor thread;

    /**
     * @param learnersMax how many learners there may be at once
     * @param stopping whether this peer has begun to shut down
     */
    public MemberService(
            MemberChanges raft,
            ReplicatedState store,
            Proposals proposals,
            PeerCalls calls,
            int learnersMax,
            Duration electionTimeout,
            BooleanSupplier stopping) {
        this.leader = new LeaderMembers(raft, store, proposals, calls, learnersMax, electionTimeout, stopping);
        this.thread = new ThreadPoolExecutor(
                1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), DaemonThreads.named("members"));
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        MemberChange change = read(request.getMemberChange());
        try {
            return CompletableFuture.supplyAsync(() -> leader.execute(change), thread)
                    .thenApply(index -> MemberChangeResponse.newBuilder().setIndex(index))
                    .exceptionally(MemberService::rejection)
                    .thenApply(result -> PeerResponse.newBuilder().setMemberChange(result));
        } catch (RejectedExecutionException e) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "too many membership changes are queued");
        }
    }

    List<MemberProgress> progress() {
        return leader.progress();
    }

    private static MemberChangeResponse.Builder rejection(Throwable failure) {
        if (failure.getCause() instanceof MemberChangeException rejected) {
            return MemberChangeResponse.newBuilder()
                    .setRefusal(rejected.reason().name());
        }
        throw failure.getCause() instanceof RuntimeException known ? known : new IllegalStateException(failure);
    }

    static MemberChange read(MemberChangeRequest request) {
        return switch (request.getChangeCase()) {
            case ADD ->
                new MemberChange.Add(
                        request.getAdd().getId(),
                        request.getAdd().getName(),
                        request.getAdd().getPeerUrlsList(),
                        request.getAdd().getLearner());
            case REMOVE -> new MemberChange.Remove(request.getRemove());
            case PROMOTE -> new MemberChange.Promote(request.getPromote());
            case UPDATE ->
                new MemberChange.Update(
                        request.getUpdate().getId(), request.getUpdate().getPeerUrlsList());
            case REPLACE ->
                new MemberChange.Replace(
                        request.getReplace().getId(), request.getReplace().getBy());
            case CHANGE_NOT_SET -> throw new PeerRefusalException(Refusal.Reason.INVALID, "no change");
        };
    }

    static MemberChangeRequest write(MemberChange change) {
        MemberChangeRequest.Builder request = MemberChangeRequest.newBuilder();
        if (change instanceof MemberChange.Add add) {
            request.setAdd(MemberChangeRequest.Add.newBuilder()
                    .setName(add.name())
                    .setId(add.id())
                    .addAllPeerUrls(add.peerUrls())
                    .setLearner(add.learner()));
        } else if (change instanceof MemberChange.Remove remove) {
            request.setRemove(remove.id());
        } else if (change instanceof MemberChange.Promote promote) {
            request.setPromote(promote.id());
        } else if (change instanceof MemberChange.Replace replace) {
            request.setReplace(
                    MemberChangeRequest.Replace.newBuilder().setId(replace.id()).setBy(replace.by()));
        } else if (change instanceof MemberChange.Update update) {
            request.setUpdate(
                    MemberChangeRequest.Update.newBuilder().setId(update.id()).addAllPeerUrls(update.peerUrls()));
        }
        return request.build();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

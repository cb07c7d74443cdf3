package io.cairn.etcd.corruption;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.FailStop;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.HistoryHashRequest;
import io.cairn.log.proto.HistoryHashResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.raft.AppliedIndex;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.store.View;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Hashes this peer's history for the {@link CorruptionCheck} of another, one request at a time. Thread-safe. */
public final class HashService implements PeerService.Call, AutoCloseable {
    /** Each member has at most one request in flight. */
    private static final int WAITING_MAX = 8;

    /** A peer that lags by more is left out of this check. */
    private static final long CATCH_UP_SECONDS = 5;

    private final Supplier<View> views;
    private final AppliedIndex applied;
    private final FailStop failStop;
    private final ExecutorService thread = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(WAITING_MAX), DaemonThreads.named("history-hash"));

    public HashService(Supplier<View> views, AppliedIndex applied, FailStop failStop) {
        this.views = views;
        this.applied = applied;
        this.failStop = failStop;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        HistoryHashRequest wanted = request.getHistoryHash();
        // Reads share that future, so only a copy may time out.
        return applied.reach(wanted.getIndex())
                .copy()
                .orTimeout(CATCH_UP_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(
                        reached -> PeerResponse.newBuilder().setHistoryHash(hash(wanted.getRevision())), thread);
    }

    private HistoryHashResponse.Builder hash(long revision) {
        try (View view = views.get()) {
            HistoryHashResponse.Builder response =
                    HistoryHashResponse.newBuilder().setCompactedRevision(view.compactedRevision());
            return view.hash(revision) instanceof View.HashResult.Hash hash ? response.setHash(hash.hash()) : response;
        } catch (FaultException e) {
            failStop.stop("hashing the history", e);
            throw e;
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}

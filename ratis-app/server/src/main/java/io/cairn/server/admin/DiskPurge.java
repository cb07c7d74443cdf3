package io.cairn.server.admin;

import io.cairn.api.admin.PurgeResponse;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.SnapshotControl.SnapshotMetadata;
import io.cairn.consensus.SnapshotControl.SnapshotResult;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.space.Defragmentation;
import io.cairn.store.Residue;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.Tick;
import io.cairn.store.sessions.ForgetResults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Clears the data that was redacted, trimmed or deleted before the call from this peer's disk. Thread-safe. */
public record DiskPurge(
        ServiceContext context,
        Store store,
        Defragmentation defragmentation,
        SnapshotControl snapshots,
        Path dataDirectory) {
    /** How long each step waits for the work that still holds on to old data. Reads take seconds, and a check may take longer. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** @param truncate takes a snapshot and purges the Raft log */
    CompletableFuture<PurgeResponse> run(Supplier<CompletableFuture<SnapshotResult>> truncate) {
        PurgeResponse.Builder response = PurgeResponse.newBuilder();
        return context.reads()
                .linearizable()
                .thenAccept(View::close)
                .thenCompose(_ -> forgetResults(response))
                .thenCompose(current ->
                        await(this::isSwept, response, "a large trim or deletion is still in progress; try again"))
                .thenCompose(swept -> rewrite(new Residue(store), response))
                .thenCompose(rewritten -> truncate.get())
                .thenCompose(
                        taken -> snapshots.retireAllButNewest().thenApply(kept -> describe(taken, kept, response)));
    }

    private CompletableFuture<?> forgetResults(PurgeResponse.Builder response) {
        if (context.reads().versions().hasV21()) {
            return context.proposals()
                    .propose(new ForgetResults(), Requester.CLUSTER)
                    .thenApply(Replies::accepted);
        }
        response.addRemains("the results that are kept for retries; run `cairn upgrade finalize`, and try again");
        return CompletableFuture.completedFuture(null);
    }

    private boolean isSwept() {
        try (View view = context.reads().local()) {
            return !view.logs().isSweeping();
        }
    }

    /** The tick replaces the view that the store keeps open for readers. */
    private CompletableFuture<Void> rewrite(Residue residue, PurgeResponse.Builder response) {
        if (residue.hasRecordFiles()) {
            response.addRemains("record files of Cairn 1.1; free disk space, and restart the peer to convert them");
        }
        return context.proposals()
                .propose(new Tick(), Requester.CLUSTER)
                .thenCompose(ticked -> await(
                        () -> !residue.hasOlderView(),
                        response,
                        "a long read or a full check still uses old rows; try again"))
                .thenCompose(closed -> defragmentation.defragment())
                .thenCompose(rewritten -> {
                    Set<Path> replaced = residue.unusedFiles();
                    return await(
                            () -> Collections.disjoint(replaced, residue.unusedFiles()),
                            response,
                            "a long read still uses replaced files; try again");
                });
    }

    private CompletableFuture<Void> await(BooleanSupplier done, PurgeResponse.Builder response, String otherwise) {
        return poll(done, WAIT_MAX.dividedBy(POLL_INTERVAL)).thenAccept(isDone -> {
            if (!isDone) {
                response.addRemains(otherwise);
            }
        });
    }

    private CompletableFuture<Boolean> poll(BooleanSupplier done, long attempts) {
        Executor later = CompletableFuture.delayedExecutor(
                POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS, ForkJoinPool.commonPool());
        return CompletableFuture.supplyAsync(done::getAsBoolean, later)
                .thenCompose(isDone ->
                        isDone || attempts == 0 ? CompletableFuture.completedFuture(isDone) : poll(done, attempts - 1));
    }

    private PurgeResponse describe(SnapshotResult taken, List<SnapshotMetadata> kept, PurgeResponse.Builder response) {
        long index = taken.snapshot().lastIncluded().index();
        if (!taken.heldBy().isEmpty()) {
            response.addRemains("the Raft log: " + taken.heldBy());
        }
        if (kept.stream().anyMatch(snapshot -> snapshot.lastIncluded().index() < index)) {
            response.addRemains("an older snapshot that is being sent to a peer or a backup; try again");
        }
        try {
            DataDirectory.unusedCopies(dataDirectory)
                    .forEach(copy -> response.addRemains(
                            copy + ", an unused copy of the store; delete it if you do not need it"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response.setIndex(index).build();
    }
}

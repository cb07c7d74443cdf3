package io.cairn.server.rpc;

import io.cairn.consensus.Consensus;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.TokenKey;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A peer's store, and the consensus module that keeps it identical to the stores of the other peers. Services write by
 * proposing a command, and read from a view that they take after a read barrier. Thread-safe; never blocks.
 *
 * @param network the calls between peers, for services that query the other members
 * @param store the local store, to which only the consensus module applies entries
 */
public record ReplicatedStore(Consensus consensus, PeerNetwork network, Store store) implements Proposals, Reads {
    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        return consensus.propose(sent, requester);
    }

    @Override
    public CompletableFuture<View> linearizable() {
        return viewAfter(consensus.linearizable());
    }

    @Override
    public CompletableFuture<View> heartbeat(List<String> logPrefixes) {
        return viewAfter(consensus.heartbeat(logPrefixes));
    }

    @Override
    public CompletableFuture<View> fresh(Duration atMost) {
        return viewAfter(consensus.fresh(atMost));
    }

    /**
     * Opens a view after the barrier. Avoids {@code thenApply}, because the view must be closed if the reader has given
     * up meanwhile.
     */
    private CompletableFuture<View> viewAfter(CompletableFuture<Long> barrier) {
        CompletableFuture<View> read = new CompletableFuture<>();
        barrier.thenRun(() -> {
                    View view = store.view();
                    if (!read.complete(view)) {
                        view.close();
                    }
                })
                .exceptionally(failure -> {
                    read.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
                    return null;
                });
        return read;
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        return store.status().tokenKey();
    }

    @Override
    public View local() {
        return store.view();
    }

    @Override
    public boolean isStalled() {
        return store.isStalled();
    }
}

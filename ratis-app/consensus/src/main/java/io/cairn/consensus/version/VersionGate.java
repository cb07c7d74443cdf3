package io.cairn.consensus.version;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Keeps a command out of the Raft log until the cluster version allows it. A member that runs an older build would stop
 * at a command that it does not know.
 *
 * @param version the cluster version that this peer has applied
 * @param caughtUp a linearizable read
 */
public record VersionGate(IntSupplier version, Supplier<CompletableFuture<Long>> caughtUp, Proposals next)
        implements Proposals {
    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        if (allows(sent)) {
            return next.propose(sent, requester);
        }
        // This peer may not yet have applied an upgrade that the client already knows of.
        return caughtUp.get()
                .handle((index, failure) -> {
                    if (failure != null) {
                        throw new UnavailableException(UnavailableException.Reason.NOT_SENT);
                    }
                    if (!allows(sent)) {
                        throw new UnavailableException(UnavailableException.Reason.NOT_FINALIZED);
                    }
                    return sent;
                })
                .thenCompose(allowed -> next.propose(allowed, requester));
    }

    private boolean allows(Envelope sent) {
        return version.getAsInt() >= sent.clusterVersion();
    }
}

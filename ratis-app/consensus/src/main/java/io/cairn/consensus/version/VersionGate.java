package io.cairn.consensus.version;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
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
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        if (allows(command)) {
            return next.propose(command, requester);
        }
        // This peer may not yet have applied an upgrade that the client already knows of.
        return caughtUp.get()
                .handle((index, failure) -> {
                    if (failure != null) {
                        throw new UnavailableException(UnavailableException.Reason.NOT_SENT);
                    }
                    if (!allows(command)) {
                        throw new UnavailableException(UnavailableException.Reason.NOT_FINALIZED);
                    }
                    return command;
                })
                .thenCompose(allowed -> next.propose(allowed, requester));
    }

    private boolean allows(Command command) {
        return version.getAsInt() >= ClusterVersion.requiredBy(command);
    }
}

package io.cairn.log.version;

import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.UnavailableException;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.View;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * Keeps a command out of the log until the cluster version allows it, since it would stop a member of an older build.
 *
 * @param version the cluster version that this peer has applied
 * @param caughtUp a linearizable read
 */
public record VersionGate(IntSupplier version, Supplier<CompletableFuture<View>> caughtUp, Proposals next)
        implements Proposals {
    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        if (allows(command)) {
            return next.propose(command, requester);
        }
        // This peer may lag behind an upgrade that the client knows of.
        return caughtUp.get()
                .handle((view, failure) -> {
                    if (failure != null) {
                        throw new UnavailableException(UnavailableException.Reason.NOT_SENT);
                    }
                    view.close();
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

package io.cairn.server.rpc;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Principal;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the writes of unauthenticated callers out of the Raft log, where every peer would store them before it rejects
 * them. This peer may not have applied an {@code auth disable} or a new user yet, so the caller is checked against a
 * linearizable view. Thread-safe.
 */
public record AuthenticatedWrites(Proposals next, Reads reads) implements Proposals {
    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        if (!(requester.client() instanceof ClientId.Connection) || reads.tokenKey() == null) {
            return next.propose(command, requester);
        }
        Principal principal = command instanceof Command.UserCommand sent ? sent.by() : null;
        return reads.linearizable().thenCompose(view -> {
            Outcome.Reason denied;
            long revision;
            try (view) {
                denied = view.denial(principal, RequiredPermission.USER);
                revision = view.revision();
            }
            return denied == null
                    ? next.propose(command, requester)
                    : CompletableFuture.completedFuture(new Outcome.Rejected(revision, denied));
        });
    }
}

package io.cairn.server.rpc;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the writes of unauthenticated callers out of the Raft log, where every peer would store them before it rejects
 * them. This peer may not have applied an {@code auth disable} or a new user yet, so the caller is checked against a
 * linearizable view. Thread-safe.
 */
public record AuthenticatedWrites(Proposals next, Reads reads) implements Proposals {
    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        if (!(requester.client() instanceof ClientId.Connection) || reads.tokenKey() == null) {
            return next.propose(sent, requester);
        }

        return reads.linearizable().thenCompose(view -> {
            Outcome.Reason denied;
            long revision;
            try (view) {
                denied = view.denial(sent.by(), RequiredPermission.USER);
                revision = view.revision();
            }
            return denied == null
                    ? next.propose(sent, requester)
                    : CompletableFuture.completedFuture(new Outcome.Rejected(revision, denied));
        });
    }
}

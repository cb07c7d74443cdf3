package io.cairn.server.logs;

import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.store.command.Action;
import io.cairn.store.command.Command;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;

/**
 * Writes audit log lines for operations that remove records or take a cursor away from its consumer. Nothing is logged
 * unless the caller is an authenticated user.
 */
public final class LogAudit {
    private LogAudit() {}

    /**
     * Logs the command's audited operations once they have succeeded, and returns the same future. Call this method on
     * the handler's thread.
     */
    public static CompletableFuture<Outcome> of(Command command, CompletableFuture<Outcome> outcome) {
        if (Caller.ofCall().principal() != null && command.terms().has(Trait.AUDITED)) {
            Audit audit = Audit.ofCall();
            outcome.thenAccept(done -> command.visit(done, (action, result) -> log(audit, action, result)));
        }
        return outcome;
    }

    private static void log(Audit audit, Action action, Outcome outcome) {
        if (action.terms().has(Trait.AUDITED) && !(outcome instanceof Outcome.Failure)) {
            audit.changed(action);
        }
    }
}

package io.cairn.server.logs;

import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome;
import java.util.List;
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
        if (Caller.ofCall().principal() != null
                && command instanceof Operation operation
                && operation.contains(LogAudit::isAudited)) {
            Audit audit = Audit.ofCall();
            outcome.thenAccept(done -> log(audit, operation, done));
        }
        return outcome;
    }

    private static boolean isAudited(Operation operation) {
        return operation instanceof Operation.LogWrite && !(operation instanceof Operation.Append)
                || operation instanceof Operation.DeleteCursor
                || operation instanceof Operation.ClaimCursor claim
                        && claim.step().isMaintenance()
                || operation instanceof Operation.AcquireCursor acquire
                        && acquire.resetAfter().isPresent();
    }

    private static void log(Audit audit, Operation operation, Outcome outcome) {
        if (operation instanceof Operation.Txn txn && outcome instanceof Outcome.Txn done) {
            List<Operation> branch = done.succeeded() ? txn.success() : txn.failure();
            for (int i = 0; i < branch.size(); i++) {
                log(audit, branch.get(i), done.outcomes().get(i));
            }
        } else if (isAudited(operation) && (outcome instanceof Outcome.Trimmed || outcome instanceof Outcome.Cursor)) {
            audit.changed(operation);
        }
    }
}

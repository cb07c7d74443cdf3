package io.cairn.server.logs;

import io.cairn.server.rpc.Audit;
import io.cairn.server.rpc.Caller;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Logs who removes records or takes a cursor away from its consumer. Without users, there is nobody to name. */
public final class LogAudit {
    private LogAudit() {}

    /** Call on the handler's thread. Returns the same future. */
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

package io.cairn.server.logs;

import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.grpc.Context;
import io.grpc.Status;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Rejects a retention for a name such as {@code order/*}, unless that log exists. It would create an empty log, and
 * leave the logs that were meant without a retention. The check precedes the proposal, so it changes the result of no
 * replicated command.
 */
public final class LiteralRetention {
    private LiteralRetention() {}

    /** Proposes the command for the caller of the current call, unless it takes the name of a log for a pattern. */
    public static CompletableFuture<Outcome> propose(ServiceContext context, Command command) {
        Caller caller = Caller.ofCall();
        Set<String> names = doubtfulNames(command);
        if (names.isEmpty()) {
            return caller.propose(context.proposals(), command);
        }
        // The proposal takes the ID of the request from the context of the call.
        Executor inCall =
                Context.current().fixedContextExecutor(context.replies().reader());
        return context.replies()
                .query(context.reads().linearizable(), context.replies().reader(), view -> {
                    caller.check(view, RequiredPermission.of(command));
                    return names.stream()
                            .filter(name -> view.logs().id(name) == 0)
                            .findFirst();
                })
                .thenComposeAsync(
                        missing -> missing.isPresent()
                                ? CompletableFuture.failedFuture(notAPattern(missing.get()))
                                : caller.propose(context.proposals(), command),
                        inCall);
    }

    /** Returns the names with a final asterisk that get a retention, but no records, from the command. */
    private static Set<String> doubtfulNames(Command command) {
        Set<String> retained = new HashSet<>();
        Set<String> appended = new HashSet<>();
        if (command instanceof Operation operation) {
            collect(operation, retained, appended);
        }
        retained.removeAll(appended);
        return retained;
    }

    private static void collect(Operation operation, Set<String> retained, Set<String> appended) {
        if (operation instanceof Operation.Retain retain && retain.log().endsWith("*")) {
            retained.add(retain.log());
        } else if (operation instanceof Operation.Append append && append.log().endsWith("*")) {
            appended.add(append.log());
        } else if (operation instanceof Txn txn) {
            txn.success().forEach(part -> collect(part, retained, appended));
            txn.failure().forEach(part -> collect(part, retained, appended));
        }
    }

    private static RuntimeException notAPattern(String name) {
        return Status.INVALID_ARGUMENT
                .withDescription("cairn: there is no log " + name
                        + ", and a name is not a pattern; set the retention of each log")
                .asRuntimeException();
    }
}

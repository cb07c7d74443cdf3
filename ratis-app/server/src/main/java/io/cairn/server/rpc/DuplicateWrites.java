package io.cairn.server.rpc;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.entry.AbortException;
import io.cairn.store.model.Principal;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.session.IdempotencyKeys;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Returns the original outcome for a retried write with a known idempotency key, even while the store is full or the
 * state machine is suspended. In those states the write is rejected before its key is looked up, and its client would
 * otherwise conclude that it was never applied. Thread-safe.
 *
 * @param reader the executor for the lookup
 */
public record DuplicateWrites(Proposals next, Reads reads, Function<ClientId, Executor> reader) implements Proposals {
    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        CompletableFuture<Outcome> proposed = next.propose(command, requester);
        if (!hasKey(unwrapped(command))) {
            return proposed;
        }
        return proposed.handle((outcome, failure) -> failure == null ? isRejection(outcome) : isNoSpace(failure))
                .thenCompose(rejected -> rejected ? lookUp(command, requester, proposed) : proposed);
    }

    /**
     * Looks up the original outcome of a rejected write. If the lookup fails, the write fails with an unknown outcome.
     */
    private CompletableFuture<Outcome> lookUp(
            Command command, Requester requester, CompletableFuture<Outcome> rejection) {
        return reads.linearizable()
                .exceptionally(failure -> {
                    throw new UnavailableException(UnavailableException.Reason.TIMED_OUT);
                })
                .thenCompose(barrier -> {
                    barrier.close();
                    return CompletableFuture.supplyAsync(
                            () -> withFirstOutcomes(command, rejection), reader.apply(requester.client()));
                })
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Outcome> withFirstOutcomes(Command command, CompletableFuture<Outcome> rejection) {
        Principal by = command instanceof Command.UserCommand user ? user.by() : null;
        Command write = unwrapped(command);
        try (View view = reads.local()) {
            if (view.denial(by, RequiredPermission.of(write)) != null) {
                return rejection;
            }
            String user = by == null ? "" : by.user();
            if (write instanceof Operation.SubmitAll all) {
                Outcome outcome = rejection
                        .exceptionally(noSpace -> new Outcome.Rejected(view.revision(), Reason.NO_SPACE))
                        .join();
                return CompletableFuture.completedFuture(eachFirstOutcome(view, user, all, outcome));
            }
            Outcome first = firstOutcome(view, user, write);
            return first == null ? rejection : CompletableFuture.completedFuture(first);
        }
    }

    private static Outcome eachFirstOutcome(View view, String user, Operation.SubmitAll all, Outcome rejection) {
        List<Outcome> outcomes = new ArrayList<>(
                rejection instanceof Outcome.Submitted some
                        ? some.outcomes()
                        : Collections.nCopies(all.commands().size(), rejection));
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome first = isRejection(outcomes.get(i))
                    ? firstOutcome(view, user, all.commands().get(i))
                    : null;
            if (first != null) {
                outcomes.set(i, first);
            }
        }
        return new Outcome.Submitted(rejection.revision(), outcomes);
    }

    /**
     * Returns the original outcome of the write, or null if its key is unknown. While the members' data has diverged,
     * the outcome only states that the write was applied, because this peer's result may come from a copy that will be
     * discarded.
     */
    private static @Nullable Outcome firstOutcome(View view, String user, Command write) {
        IdempotencyKeys keys =
                new IdempotencyKeys(new TableOverlay(view.machine().table()), bytes -> {});
        try {
            Outcome first = write instanceof Operation.Append append
                    ? keys.firstOutcome(user, append, view.revision())
                    : keys.firstOutcome(user, (Operation.Submit) write, view.revision());
            return first != null && view.machineState().isDiverged()
                    ? new Outcome.AlreadyApplied(view.revision())
                    : first;
        } catch (AbortException usedForAnotherWrite) {
            return usedForAnotherWrite.outcome(view.revision());
        }
    }

    private static Command unwrapped(Command command) {
        if (command instanceof Command.UserCommand user) {
            return unwrapped(user.command());
        }
        return command instanceof Command.SessionWrite once ? once.write() : command;
    }

    private static boolean hasKey(Command write) {
        return write instanceof Operation.Append append && !append.key().isEmpty()
                || write instanceof Operation.Submit submit && !submit.key().isEmpty()
                || write instanceof Operation.SubmitAll all
                        && all.commands().stream().anyMatch(DuplicateWrites::hasKey);
    }

    private static boolean isRejection(Outcome outcome) {
        if (outcome instanceof Outcome.Submitted some) {
            return some.outcomes().stream().anyMatch(DuplicateWrites::isRejection);
        }
        return outcome instanceof Outcome.Rejected rejected
                && (rejected.reason() == Reason.NO_SPACE || rejected.reason() == Reason.MACHINE_SUSPENDED);
    }

    private static boolean isNoSpace(Throwable failure) {
        return Failures.unwrapped(failure) instanceof UnavailableException unavailable
                && unavailable.reason() == UnavailableException.Reason.NO_SPACE;
    }
}

package io.cairn.server.rpc;

import io.cairn.consensus.ClientId;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.entry.AbortException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.sessions.KeyedWrite;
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
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        CompletableFuture<Outcome> proposed = next.propose(sent, requester);
        if (!hasKey(sent.command())) {
            return proposed;
        }
        return proposed.handle((outcome, failure) -> failure == null ? isRejection(outcome) : isNoSpace(failure))
                .thenCompose(rejected -> rejected ? lookUp(sent, requester, proposed) : proposed);
    }

    /**
     * Looks up the original outcome of a rejected write. If the lookup fails, the write fails with an unknown outcome.
     */
    private CompletableFuture<Outcome> lookUp(
            Envelope sent, Requester requester, CompletableFuture<Outcome> rejection) {
        return reads.linearizable()
                .exceptionally(failure -> {
                    throw new UnavailableException(UnavailableException.Reason.TIMED_OUT);
                })
                .thenCompose(barrier -> {
                    barrier.close();
                    return CompletableFuture.supplyAsync(
                            () -> withFirstOutcomes(sent, rejection), reader.apply(requester.client()));
                })
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Outcome> withFirstOutcomes(Envelope sent, CompletableFuture<Outcome> rejection) {
        Command write = sent.command();
        try (View view = reads.local()) {
            if (view.denial(sent.by(), write.terms().permission()) != null) {
                return rejection;
            }
            String user = sent.user();
            if (!(write instanceof KeyedWrite)) {
                Outcome outcome = rejection
                        .exceptionally(noSpace -> new Outcome.Rejected(view.revision(), Reason.NO_SPACE))
                        .join();
                return CompletableFuture.completedFuture(eachFirstOutcome(view, user, write.parts(), outcome));
            }
            Outcome first = firstOutcome(view, user, write);
            return first == null ? rejection : CompletableFuture.completedFuture(first);
        }
    }

    private static Outcome eachFirstOutcome(View view, String user, List<? extends Command> parts, Outcome rejection) {
        List<Outcome> outcomes = new ArrayList<>(
                rejection instanceof Outcome.Submitted some
                        ? some.outcomes()
                        : Collections.nCopies(parts.size(), rejection));
        for (int i = 0; i < outcomes.size(); i++) {
            Outcome first = isRejection(outcomes.get(i)) ? firstOutcome(view, user, parts.get(i)) : null;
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
            Outcome first = write instanceof KeyedWrite keyed ? keyed.firstOutcome(keys, user, view.revision()) : null;
            return first != null && view.machineState().isDiverged()
                    ? new Outcome.AlreadyApplied(view.revision())
                    : first;
        } catch (AbortException usedForAnotherWrite) {
            return usedForAnotherWrite.outcome(view.revision());
        }
    }

    /**
     * A key inside a transaction does not count, because the transaction's outcome is not recorded. Neither does a key
     * among combined requests, which the client repeats one by one.
     */
    private static boolean hasKey(Command write) {
        Terms terms = write.terms();
        return terms.has(Trait.HAS_IDEMPOTENCY_KEY)
                && !terms.has(Trait.COMBINES_REQUESTS)
                && write.parts().stream().allMatch(KeyedWrite.class::isInstance);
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

package io.cairn.log.application;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.log.Proposals;
import io.cairn.log.UnavailableException;
import io.cairn.log.peer.MemberFeatures.Responses;
import io.cairn.log.propose.ProposalLimits;
import io.cairn.log.proto.FeaturesResponse;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.command.Command.ApplicationCommand;
import io.cairn.statemachine.command.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of an embedding program to the log, in the order of their submission. A member without a state
 * machine would stop at such a command, so the members are polled, and the first commands wait until a majority has
 * responded. Thread-safe.
 */
final class Submissions implements AutoCloseable {
    /** Bounds how long a member that was restarted with or without its state machine goes unnoticed. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The proposer would not queue more of them either. */
    private static final int WAITING_MAX = 8192;

    private record Waiting(Bytes command, long deadlineNanos, CompletableFuture<Outcome> outcome) {}

    private final Supplier<CompletableFuture<Responses>> features;
    private final Proposals proposals;
    private final BooleanSupplier upgraded;
    private final int commandBytesMax;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Queue<Waiting> waiting = new ArrayDeque<>();

    /** Addresses of the members without a state machine; null until a majority has responded. */
    private @Nullable List<String> lacking;

    private boolean started;
    private boolean polling;
    private boolean closed;

    /** @param upgraded whether all members support commands that may only delete */
    Submissions(
            Supplier<CompletableFuture<Responses>> features,
            Proposals proposals,
            BooleanSupplier upgraded,
            int commandBytesMax,
            Clock clock,
            Scheduler scheduler) {
        this.features = features;
        this.proposals = proposals;
        this.upgraded = upgraded;
        this.commandBytesMax = commandBytesMax;
        this.clock = clock;
        this.scheduler = scheduler;
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    /** Call once this peer knows the members of its cluster. */
    synchronized void start() {
        started = true;
        poll();
    }

    synchronized CompletableFuture<Outcome> submit(Bytes command) {
        if (command.length() > commandBytesMax) {
            return rejected(UnavailableException.Reason.TOO_LARGE);
        }
        if (closed) {
            return rejected(UnavailableException.Reason.STOPPED);
        }
        if (lacking != null && waiting.isEmpty()) {
            return propose(command, lacking);
        }
        if (waiting.size() == WAITING_MAX) {
            return rejected(UnavailableException.Reason.TOO_MANY_REQUESTS);
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        waiting.add(new Waiting(command, clock.nanoTime() + ProposalLimits.REQUEST_TIMEOUT.toNanos(), outcome));
        return outcome;
    }

    private static CompletableFuture<Outcome> rejected(UnavailableException.Reason reason) {
        return CompletableFuture.failedFuture(new UnavailableException(reason));
    }

    private CompletableFuture<Outcome> propose(Bytes command, List<String> lacking) {
        if (!lacking.isEmpty()) {
            return CompletableFuture.failedFuture(new NoStateMachineException("the member at " + lacking.get(0)));
        }
        CompletableFuture<Outcome> outcome = proposals.propose(new ApplicationCommand(command));
        // Only applying the command shows whether it needs space.
        return foundNoSpace(outcome) && upgraded.getAsBoolean()
                ? proposals.propose(new ApplicationCommand(command, false))
                : outcome;
    }

    private static boolean foundNoSpace(CompletableFuture<Outcome> outcome) {
        return outcome.isCompletedExceptionally()
                && outcome.handle((none, failure) -> failure instanceof UnavailableException unavailable
                                && unavailable.reason() == UnavailableException.Reason.NO_SPACE)
                        .join();
    }

    private synchronized void poll() {
        reject(UnavailableException.Reason.NOT_SENT, next -> clock.nanoTime() - next.deadlineNanos() >= 0);
        if (started && !polling && !closed) {
            features.get().thenAccept(responses -> scheduler.execute(() -> received(responses)));
            polling = true;
        }
    }

    private synchronized void received(Responses responses) {
        polling = false;
        if (lacking == null && !responses.hasMajority()) {
            return;
        }
        lacking = responses.members().stream()
                .filter(member -> responses
                        .received()
                        .getOrDefault(member.id(), FeaturesResponse.getDefaultInstance())
                        .getLacksStateMachine())
                .map(Participant::address)
                .toList();
        while (!waiting.isEmpty()) {
            Waiting next = waiting.remove();
            propose(next.command(), lacking).whenComplete((outcome, failure) -> {
                if (failure == null) {
                    next.outcome().complete(outcome);
                } else {
                    next.outcome().completeExceptionally(failure);
                }
            });
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        scheduler.close();
        reject(UnavailableException.Reason.STOPPED, next -> true);
    }

    private void reject(UnavailableException.Reason reason, Predicate<Waiting> due) {
        while (!waiting.isEmpty() && due.test(waiting.element())) {
            waiting.remove().outcome().completeExceptionally(new UnavailableException(reason));
        }
    }
}

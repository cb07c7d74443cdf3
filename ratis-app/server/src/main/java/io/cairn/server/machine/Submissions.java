package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.server.machine.Activation.Obstacle;
import io.cairn.store.machine.MachineCommand;
import io.cairn.store.model.Outcome;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of an embedding application to the Raft log, in the order of their submission. A command that
 * is submitted before the state machine is active waits for its {@link Activation}. Thread-safe.
 */
final class Submissions implements AutoCloseable {
    /** The maximum number of waiting commands. The proposer would not queue more than this either. */
    private static final int WAITING_MAX = 8192;

    private record Waiting(
            Bytes command, Proposals proposals, long deadlineNanos, CompletableFuture<Outcome> outcome) {}

    private final Supplier<@Nullable Obstacle> obstacle;
    private final int commandBytesMax;
    private final Clock clock;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private boolean closed;

    Submissions(Supplier<@Nullable Obstacle> obstacle, int commandBytesMax, Clock clock) {
        this.obstacle = obstacle;
        this.commandBytesMax = commandBytesMax;
        this.clock = clock;
    }

    synchronized CompletableFuture<Outcome> submit(Bytes command, Proposals proposals) {
        if (command.length() > commandBytesMax) {
            return rejected(Reason.TOO_LARGE);
        }
        if (closed) {
            return rejected(Reason.STOPPED);
        }
        if (waiting.isEmpty() && obstacle.get() == null) {
            return propose(command, proposals);
        }
        if (waiting.size() == WAITING_MAX) {
            return rejected(Reason.TOO_MANY_REQUESTS);
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        waiting.add(
                new Waiting(command, proposals, clock.nanoTime() + ProposalLimits.REQUEST_TIMEOUT.toNanos(), outcome));
        release();
        return outcome;
    }

    private static CompletableFuture<Outcome> rejected(Reason reason) {
        return CompletableFuture.failedFuture(new UnavailableException(reason));
    }

    private CompletableFuture<Outcome> propose(Bytes command, Proposals proposals) {
        CompletableFuture<Outcome> outcome = proposals.propose(new MachineCommand(command));
        // Whether a command needs space is known only when it is applied. If the quota rejects it, propose it again
        // without permission to add data.
        return foundNoSpace(outcome) ? proposals.propose(new MachineCommand(command, false)) : outcome;
    }

    private static boolean foundNoSpace(CompletableFuture<Outcome> outcome) {
        return outcome.isCompletedExceptionally()
                && outcome.handle((none, failure) -> failure instanceof UnavailableException unavailable
                                && unavailable.reason() == Reason.NO_SPACE)
                        .join();
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Proposes or fails the commands that need not wait any longer. */
    synchronized void release() {
        Obstacle now = obstacle.get();
        while (!waiting.isEmpty()
                && (now == null
                        || now.lasting()
                        || clock.nanoTime() - waiting.element().deadlineNanos() >= 0)) {
            Waiting next = waiting.remove();
            if (now == null) {
                propose(next);
            } else {
                next.outcome().completeExceptionally(now.failure());
            }
        }
    }

    private void propose(Waiting next) {
        propose(next.command(), next.proposals()).whenComplete((outcome, failure) -> {
            if (failure == null) {
                next.outcome().complete(outcome);
            } else {
                next.outcome().completeExceptionally(failure);
            }
        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        while (!waiting.isEmpty()) {
            waiting.remove().outcome().completeExceptionally(new UnavailableException(Reason.STOPPED));
        }
    }
}

package io.cairn.log.application;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.SharedScheduler;
import io.cairn.log.FailStop;
import io.cairn.log.Proposals;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.peer.MemberFeatures;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Store;
import java.util.concurrent.CompletableFuture;

/** Runs the state machine of an embedding program on the log. Thread-safe. */
public final class Application implements AutoCloseable {
    private final DeterminismCheck determinism;
    private final Submissions submissions;

    /**
     * Call before the log starts.
     *
     * @param proposals the way into the log, which may enforce a quota
     */
    public Application(
            StateMachine machine,
            ReplicatedLog log,
            MemberFeatures features,
            Proposals proposals,
            int commandBytesMax,
            FailStop failStop) {
        Store store = log.store();
        determinism = new DeterminismCheck(machine, log.replica().network(), failStop, SharedScheduler.newScheduler());
        submissions = new Submissions(
                features::query,
                proposals,
                () -> !store.entryLimits().isEmpty(),
                commandBytesMax,
                Clock.SYSTEM,
                SharedScheduler.newScheduler());
        store.use(determinism.machine());
        log.register((index, batches) -> determinism.applied(index));
        determinism.start();
    }

    /** Call once this peer has caught up; commands wait until then. */
    public void start() {
        submissions.start();
    }

    /**
     * Executes a command on every peer, exactly once and in log order.
     *
     * @return {@link Outcome.ApplicationResult}, {@link Outcome.Failed} or {@link Outcome.Rejected}. Fails as in
     *     {@link Proposals#propose}, or with a {@link NoStateMachineException}
     */
    public CompletableFuture<Outcome> submit(Bytes command) {
        return submissions.submit(command);
    }

    @Override
    public void close() {
        CloseStack.inOrder(submissions, determinism);
    }
}

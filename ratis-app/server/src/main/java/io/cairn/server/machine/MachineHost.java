package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SharedScheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.server.machine.Activation.Obstacle;
import io.cairn.server.rpc.NoStateMachineException;
import io.cairn.server.rpc.QueryLimitException;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Outcome;
import io.cairn.store.model.CallId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the application's state machine on the commands in the Raft log, and stops a peer that does not have the state
 * machine that its cluster runs. Thread-safe.
 */
public final class MachineHost implements AutoCloseable {
    /** Bounds how long a member that was restarted with or without its state machine goes unnoticed. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** Longer than the calls and the proposal of an activation take to fail by themselves. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private record Parts(Activation activation, Submissions submissions, Queries queries, Scheduler scheduler) {}

    private final String peer;
    private final @Nullable StateMachine machine;
    private final ReplicatedStore replicated;
    private final FailStop failStop;
    private final ResultHashes results;
    private final CloseStack resources = new CloseStack();

    /** Null without a state machine. */
    private final @Nullable Parts parts;

    private volatile boolean started;

    /**
     * Call before the Raft node starts.
     *
     * @param peer this peer's name
     * @param skipped commands and timers to reject without running them
     * @param messageBytesMax the largest size of a command of {@link #submit}, and of the result of a query
     * @throws StartRefusedException if the store belongs to another state machine, or to a newer version
     */
    public MachineHost(
            String peer,
            @Nullable LocalMachine local,
            Set<CallId> skipped,
            ReplicatedStore replicated,
            MemberFeatures features,
            int messageBytesMax,
            FailStop failStop)
            throws StartRefusedException {
        this.peer = peer;
        this.machine = local == null ? null : local.code();
        this.replicated = replicated;
        this.failStop = failStop;
        this.results = new ResultHashes(machine == null ? "" : machine.name());
        requireMatch();
        replicated.consensus().register(new MatchCheck());
        parts = local == null ? null : open(local, skipped, features, messageBytesMax);
    }

    private Parts open(LocalMachine local, Set<CallId> skipped, MemberFeatures features, int messageBytesMax) {
        Store store = replicated.store();
        Supervisor supervisor = new Supervisor(local.code(), skipped);
        HashingMachine hashing = new HashingMachine(supervisor, results);
        store.use(hashing, call -> {
            supervisor.begins(call);
            hashing.begins(call);
        });
        Activation activation = new Activation(local, store::versions, features::query, replicated);
        Submissions submissions = resources.push(new Submissions(activation::obstacle, messageBytesMax, Clock.SYSTEM));
        Queries queries = resources.push(new Queries(
                local.code(), replicated::local, messageBytesMax, Clock.SYSTEM, SharedScheduler.newScheduler()));
        Parts opened = new Parts(activation, submissions, queries, resources.push(SharedScheduler.newScheduler()));
        opened.scheduler().every(POLL_INTERVAL, () -> poll(opened));
        opened.scheduler().every(Supervisor.CHECK_INTERVAL, supervisor::check);
        return opened;
    }

    private void poll(Parts opened) {
        opened.submissions().release();
        if (started) {
            opened.activation().attempt().thenRunAsync(opened.submissions()::release, opened.scheduler());
        }
    }

    /** Call once this peer has caught up. Blocks for one attempt to activate the machine, so that clients find it active. May be repeated. */
    public void start() throws StartRefusedException, InterruptedException {
        requireMatch();
        boolean first = !started;
        started = true;
        if (first && parts != null) {
            try {
                parts.activation().attempt().get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // The next poll tries again.
            }
            parts.submissions().release();
        }
    }

    /** The hashes of the machine's results, for comparison with other peers. Empty without a state machine. */
    public ResultHashes results() {
        return results;
    }

    private void requireMatch() throws StartRefusedException {
        String mismatch = replicated.store().versions().mismatchWith(machine);
        if (mismatch != null) {
            throw new StartRefusedException(mismatch + "; give it the state machine that the other members have");
        }
    }

    /**
     * Executes a command of the embedding program on every peer, exactly once and in Raft log order.
     *
     * @param proposals the entry point for proposals to the Raft log, which may enforce a quota
     * @return {@link Outcome.MachineResult}, {@link Outcome.Failed} or {@link Outcome.Rejected}. Fails as in
     *     {@link Proposals#propose}, or with a {@link NoStateMachineException}
     */
    public CompletableFuture<Outcome> submit(Bytes command, Proposals proposals) {
        return parts == null
                ? CompletableFuture.failedFuture(inactive())
                : parts.submissions().submit(command, proposals);
    }

    /**
     * Runs a query on this peer. A query that waits for its turn holds no view, so it may read a later state.
     *
     * @param after a future view of the oldest state that the query may read; this method closes the view
     * @param check a callback that runs first, on the state that the query reads; an exception from it fails the result
     * @return {@link Outcome.MachineResult}, or {@link Outcome.Failed} with what the machine threw or with a
     *     {@link QueryLimitException}. Fails as {@code after} does, with an {@link UnavailableException}, a
     *     {@link NoStateMachineException}, or the store's {@link io.cairn.store.model.FaultException}
     */
    public CompletableFuture<Outcome> query(
            Bytes query, CompletableFuture<View> after, ClientId client, Consumer<View> check) {
        return after.thenCompose(view -> {
            view.close();
            return parts == null
                    ? CompletableFuture.failedFuture(inactive())
                    : parts.queries().run(query, client, check);
        });
    }

    /**
     * Wraps the proposals of clients' commands to replace {@link Outcome.Reason#NO_STATE_MACHINE} with a failure that
     * says why.
     */
    public Proposals explaining(Proposals proposals) {
        return (command, requester) -> {
            boolean explained = replicated.store().versions().machine() == null;
            CompletableFuture<Outcome> outcome = proposals.propose(command, requester);
            return explained ? outcome.thenApply(this::explain) : outcome;
        };
    }

    private Outcome explain(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected rejected && rejected.reason() == Outcome.Reason.NO_STATE_MACHINE) {
            throw inactive();
        }
        return outcome;
    }

    private RuntimeException inactive() {
        if (parts == null) {
            return new NoStateMachineException(peer + " was started without a state machine");
        }
        Obstacle obstacle = parts.activation().obstacle();
        // Without an obstacle, the machine has only just been activated.
        return obstacle == null ? new UnavailableException(UnavailableException.Reason.NOT_SENT) : obstacle.failure();
    }

    @Override
    public void close() {
        resources.close();
    }

    /** A peer that joins or catches up learns of the cluster's machine from an entry or a snapshot. */
    private final class MatchCheck implements Consensus.Listener {
        @Override
        public void applied(long index, List<BatchResult> batches) {
            check();
        }

        @Override
        public void installed() {
            check();
        }

        private void check() {
            try {
                requireMatch();
            } catch (StartRefusedException refused) {
                failStop.stop(String.valueOf(refused.getMessage()), refused);
            }
        }
    }
}

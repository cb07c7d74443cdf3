package io.cairn.server.machine;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.MachineHealth;
import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.server.machine.Activation.Obstacle;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.BatchResult;
import io.cairn.store.machine.Suspension;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the application's state machine on the commands in the Raft log, and stops a peer that cannot run the state
 * machine of its cluster. Thread-safe.
 */
public final class MachineHost implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MachineHost.class);

    /**
     * The polling interval. It bounds how long a restarted member goes unnoticed, and how much of the journal can be
     * lost in a power failure.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * How long startup waits for the first activation attempt. The calls and the proposal of an activation time out
     * sooner.
     */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    /** The number of threads for blocking tasks. One thread can load code while the other syncs the journal. */
    private static final int BLOCKING_THREADS = 2;

    /** The queue size for blocking tasks, which is enough for a few concurrent operators. */
    private static final int BLOCKING_TASKS_MAX = 32;

    /**
     * The settings that the peer passes to the host.
     *
     * @param messageBytesMax the maximum size of a command passed to {@link #submit}, and of the result of a query
     * @param restartsItself whether the peer restarts automatically after it has stopped to fetch another member's data
     * @param mayJoin whether the peer may get its state from other members, including their stored code
     */
    public record Options(
            String peer, Path dataDirectory, int messageBytesMax, boolean restartsItself, boolean mayJoin) {}

    private final ConfiguredMachine own;
    private final Store store;
    private final FailStop failStop;
    private final MachineMetrics metrics;
    private final CloseStack resources = new CloseStack();

    /** The resources that {@link #stop} closes. */
    private final CloseStack services = new CloseStack();

    private final ThreadPoolExecutor blocking =
            DaemonThreads.pool("cairn-machine-files", BLOCKING_THREADS, new ArrayBlockingQueue<>(BLOCKING_TASKS_MAX));
    private final ResultHashes results = new ResultHashes();
    private final CodeCache commandCode = new CodeCache(null);
    private final CodeCache queryCode = new CodeCache(commandCode);
    private final MachineJournal journal;
    private final MachineRecovery recovery;
    private final MachineSupervisor supervisor;
    private final Activation activation;
    private final Deployment deployment;
    private final DivergenceResolver divergenceResolver;
    private final Submissions submissions;
    private final Queries queries;
    private final Scheduler scheduler;
    private volatile boolean started;

    // The background work that the polls have started. These fields are confined to the scheduler.
    private CompletableFuture<?> syncing = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> resolving = CompletableFuture.completedFuture(null);
    private @Nullable MachineCode preloaded;

    /**
     * Creates the host. Call this constructor before the Raft node starts.
     *
     * @throws StartRefusedException if this peer's state machine cannot be loaded, or does not match the store
     */
    public MachineHost(
            Options options,
            ConfiguredMachine own,
            ReplicatedStore replicated,
            MemberFeatures features,
            FailStop failStop,
            MetricRegistry registry)
            throws IOException, StartRefusedException {
        this.own = own;
        this.store = replicated.store();
        this.failStop = failStop;
        this.metrics = new MachineMetrics(registry);
        if (store.status().machine().active() == null) {
            if (options.mayJoin()) {
                own.tryLoad();
            } else {
                own.load();
            }
        }
        requireMatch();
        services.push(blocking::shutdownNow);
        journal = resources.push(new MachineJournal(options.dataDirectory()));
        recovery = new MachineRecovery(replicated, journal, results, blocking);
        var context = new MachineSupervisor.Context(
                own,
                commandCode,
                journal,
                results,
                recovery::reports,
                new VoterProgress(recovery::isVoter, recovery::reportsUntil),
                failStop,
                metrics::record);
        supervisor = resources.push(new MachineSupervisor(context, MachineWorker.Limits.DEFAULT, Clock.SYSTEM));
        store.drive(supervisor);
        replicated.consensus().register(new MatchCheck());
        activation = new Activation(options.peer(), own, store, features::query, replicated);
        deployment = new Deployment(own, replicated, recovery::reports, blocking);
        divergenceResolver = new DivergenceResolver(replicated, failStop, options.restartsItself(), Clock.SYSTEM);
        submissions = services.push(new Submissions(activation::obstacle, options.messageBytesMax(), Clock.SYSTEM));
        queries = services.push(new Queries(
                new QueryCode(),
                store,
                options.messageBytesMax(),
                Clock.SYSTEM,
                new PooledScheduler("query-timeouts"),
                metrics::record));
        scheduler = services.push(replicated.consensus().backgroundScheduler("machine-host"));
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        submissions.release();
        if (syncing.isDone() && journal.needsSync()) {
            syncing = CompletableFuture.runAsync(journal::sync, blocking);
        }
        MachineCode active = store.status().machine().active();
        Versions.Machine machine = store.status().versions().machine();
        if (machine != null) {
            metrics.show(machine, active);
        }
        if (active != null && !active.equals(preloaded)) {
            own.unload(active);
            blocking.execute(this::preload);
            preloaded = active;
        }
        if (started) {
            activation.attempt().thenRunAsync(submissions::release, scheduler);
            if (resolving.isDone() && store.status().machine().isDiverged()) {
                resolving = recovery.reports().thenComposeAsync(this::resolveDivergence, scheduler);
            }
        }
    }

    /**
     * Loads the active code before the first command needs it, because all writes would otherwise wait for the loading.
     */
    private void preload() {
        MachineCode code;
        Bytes jar;
        try (View view = store.view()) {
            code = view.machineState().active();
            if (code == null || commandCode.cached(code) != null) {
                return;
            }
            jar = view.machine().code().jar(code);
        }
        try {
            commandCode.get(code, () -> jar);
        } catch (MachineFailure e) {
            LOG.warn("{}", e.getMessage());
        }
    }

    private CompletableFuture<?> resolveDivergence(MachineReports reports) {
        try (View view = store.view()) {
            Suspension suspension = view.machineState().suspension();
            return suspension == null || !suspension.diverged()
                    ? CompletableFuture.completedFuture(null)
                    : divergenceResolver.step(suspension, view.machine().writeSet(), reports);
        }
    }

    /**
     * Starts activating the state machine. Call this method once the peer has caught up. The first call blocks for one
     * activation attempt, so that clients find the state machine active. Further calls are allowed.
     */
    public void start() throws StartRefusedException, InterruptedException {
        if (store.status().machine().active() == null) {
            own.requireLoaded();
            // Only now is it known which code the cluster stores, also for a restored peer.
            own.requireDeployable(store.status().machine());
        }
        requireMatch();
        boolean first = !started;
        started = true;
        if (first) {
            try {
                activation.attempt().get(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException e) {
                // The next poll tries again.
            }
            submissions.release();
            warnOfUnusedFile();
        }
    }

    private void warnOfUnusedFile() {
        MachineCode active = store.status().machine().active();
        Path path = own.path();
        try {
            if (active != null && path != null && !active.claimsToBeFrom(MachineFile.checksum(path))) {
                LOG.warn(
                        "{} is not the code that the cluster runs, {}; to switch to the file, run `cairn machine"
                                + " reload`",
                        path,
                        active);
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot read the state machine {}: {}; running the code that the cluster keeps",
                    path,
                    e.getMessage());
        }
    }

    /** Returns the hashes of the state machine's results, for comparison with other peers. */
    public ResultHashes results() {
        return results;
    }

    public MachineMetrics metrics() {
        return metrics;
    }

    /** Returns the information about the state machine that the health rules need. */
    public MachineHealth health(View view) {
        return recovery.health(view, System.currentTimeMillis());
    }

    /** Returns the reasons why this release cannot load the stored code or this peer's file. */
    public CompletableFuture<List<String>> loadFailures() {
        return deployment.loadFailures();
    }

    /** Makes all members read their state machine files again, and activates the code if all files are identical. */
    public CompletableFuture<?> reload() {
        return deployment.reload(false);
    }

    /**
     * Returns whether a call has stalled, and this peer waits for a voter that is down or for {@code cairn machine
     * skip}.
     */
    public boolean awaitsOperator() {
        return supervisor.awaitsOperator();
    }

    MachineRecovery recovery() {
        return recovery;
    }

    Deployment deployment() {
        return deployment;
    }

    /** Returns the reason why no state machine is active, or an empty string if one is. */
    String inactivity() {
        Obstacle obstacle = activation.obstacle();
        if (obstacle == null) {
            return "";
        }
        return obstacle.failure() instanceof MachineStateException known
                ? String.valueOf(known.getMessage())
                : "the state machine is not active yet";
    }

    private void requireMatch() throws StartRefusedException {
        // Read the versions before the state machine's status, because a single entry both raises the cluster version
        // and makes the cluster store the code.
        String mismatch = own.mismatch(store.status().versions(), store.status().machine());
        if (mismatch != null) {
            own.requireLoaded();
            throw new StartRefusedException(mismatch);
        }
    }

    /**
     * Executes a command of the embedding application on every peer, exactly once and in Raft log order.
     *
     * @param proposals the entry point for proposals to the Raft log, which may enforce a quota
     * @return {@link Outcome.MachineResult}, {@link Outcome.Failed} or {@link Outcome.Rejected}. Fails as in {@link
     *     Proposals#propose}, or with a {@link MachineStateException}
     */
    public CompletableFuture<Outcome> submit(Bytes command, Proposals proposals) {
        CompletableFuture<Outcome> outcome = submissions.submit(command, proposals);
        if (submissions.hasWaiting()) {
            // The polls of an idle peer are too far apart to enforce the timeout.
            scheduler.schedule(ProposalLimits.REQUEST_TIMEOUT, submissions::release);
        }
        return outcome;
    }

    /**
     * Runs a query on this peer. A query that waits in the queue holds no view, so it may read a later state.
     *
     * @param after a future view of the oldest state that the query may read; this method closes the view
     * @param check a callback that runs first, on the state that the query reads; an exception from it fails the result
     * @return {@link Outcome.MachineResult}, {@link Outcome.Rejected} while the members' data differs, or {@link
     *     Outcome.Failed} with what the state machine threw or with a {@link MachineFailure}. Fails as {@code after}
     *     does, with an {@link UnavailableException}, a {@link MachineStateException}, or the store's {@link
     *     io.cairn.store.model.FaultException}
     */
    public CompletableFuture<Outcome> query(
            Bytes query, CompletableFuture<View> after, Caller caller, Consumer<View> check) {
        return after.thenCompose(view -> {
            // The query checks again on its own view. This check keeps a caller without the permission out of the
            // queue.
            try (view) {
                check.accept(view);
            }
            return queries.run(query, caller, check).thenApply(this::explain);
        });
    }

    /**
     * Wraps the proposals of clients' commands to replace {@link Outcome.Reason#NO_STATE_MACHINE} with a failure that
     * explains why.
     */
    public Proposals explaining(Proposals proposals) {
        return (command, requester) -> {
            boolean explained = !activation.isActive();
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
        Obstacle obstacle = activation.obstacle();
        // Without an obstacle, the state machine has only just been activated.
        return obstacle == null ? new UnavailableException(UnavailableException.Reason.NOT_SENT) : obstacle.failure();
    }

    /**
     * Stops accepting requests, and lets the apply thread abandon a call that does not return. Call this method before
     * the Raft node stops.
     */
    public void stop() {
        supervisor.stop();
        services.close();
    }

    /**
     * Releases all resources. Call this method after the Raft node is closed, because the node applies entries until
     * then.
     */
    @Override
    public void close() {
        CloseStack.inOrder(this::stop, resources);
    }

    private final class QueryCode implements Queries.Machines {
        @Override
        public StateMachine resolve(@Nullable MachineCode code, Supplier<Bytes> jar) {
            StateMachine machine = code == null ? own.instance() : queryCode.get(code, jar);
            if (machine == null) {
                throw inactive();
            }
            return machine;
        }

        @Override
        public void discard() {
            queryCode.discard();
        }
    }

    /**
     * Stops this peer if its state machine does not match the cluster's. A peer that joins or catches up learns of the
     * cluster's state machine from an entry or a snapshot.
     */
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

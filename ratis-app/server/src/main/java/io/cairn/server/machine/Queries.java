package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.WarningThrottle;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.FairQueue;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.server.rpc.Caller;
import io.cairn.server.rpc.MachineStateException;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.machine.CallReport;
import io.cairn.store.machine.MachinePermissions;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.ReadBudget;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.MachineFailure;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Principal;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine's queries on dedicated threads, which clients share fairly. A query that times out is
 * cancelled, loses its access to the keys, and no longer counts toward {@link #RUNNING_MAX}. The code of an embedded
 * state machine cannot be cancelled, and is left running. Thread-safe.
 */
final class Queries implements AutoCloseable {
    /**
     * The timeout of a query. It is shorter than the timeout of the client's first attempt, so that the client does not
     * retry the query on the next peer.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The maximum number of running queries. Each may hold a result and a page of keys outside of any budget. */
    static final int RUNNING_MAX = 4;

    /** The maximum number of queries that have timed out and still run. Each can keep a core busy. */
    static final int ABANDONED_MAX = 32;

    /**
     * The maximum number of abandoned queries per client, which leaves most of {@link #ABANDONED_MAX} to other clients.
     */
    static final int ABANDONED_PER_CLIENT_MAX = 4;

    /**
     * The limit on waiting queries. If a client has less than an equal share of the waiting queries, its queries are
     * accepted until twice this number are waiting.
     */
    private static final int WAITING_MAX = 4096;

    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);
    private static final Logger LOG = LoggerFactory.getLogger(Queries.class);

    /** Supplies the code that was active in a query's view. */
    interface Machines {
        /**
         * Returns the instance to query. Blocks while the code is loaded.
         *
         * @param code the active code, or null if each peer runs its own instance
         * @throws MachineStateException if there is no state machine
         */
        StateMachine resolve(@Nullable MachineCode code, Supplier<Bytes> jar);

        /** Discards the instance after a query was aborted. */
        default void discard() {}
    }

    private final Machines machines;
    private final Store store;
    private final int resultBytesMax;
    private final Clock clock;
    private final Scheduler scheduler;
    private final Consumer<CallReport> metrics;
    private final ExecutorService threads =
            Executors.newCachedThreadPool(MachineThread.factory("cairn-query", MachineThread.STACK_BYTES));
    private final WarningThrottle timeouts = new WarningThrottle();
    private final FairQueue<Call> waiting = new FairQueue<>();
    private final Set<Run> running = new HashSet<>();
    private final Set<Run> abandoned = new HashSet<>();
    private boolean sweeping;

    /** Whether the last sweep found a query that was loading or initializing a class. */
    private boolean initializing;

    private record Call(
            Bytes query, Caller caller, Consumer<View> check, long queuedNanos, CompletableFuture<Outcome> outcome) {
        ClientId client() {
            return caller.client();
        }
    }

    Queries(
            Machines machines,
            Store store,
            int resultBytesMax,
            Clock clock,
            Scheduler scheduler,
            Consumer<CallReport> metrics) {
        this.metrics = metrics;
        this.machines = machines;
        this.store = store;
        this.resultBytesMax = resultBytesMax;
        this.clock = clock;
        this.scheduler = scheduler;
    }

    /** See {@link MachineHost#query}. */
    synchronized CompletableFuture<Outcome> run(Bytes query, Caller caller, Consumer<View> check) {
        ClientId client = caller.client();
        if (threads.isShutdown()) {
            return CompletableFuture.failedFuture(new UnavailableException(Reason.STOPPED));
        }
        if (waiting.size() >= (waiting.hasShareOf(client, WAITING_MAX) ? WAITING_MAX : 2 * WAITING_MAX)) {
            return CompletableFuture.failedFuture(new UnavailableException(Reason.TOO_MANY_REQUESTS));
        }
        if (!sweeping) {
            sweeping = true;
            scheduler.every(SWEEP_INTERVAL, this::sweep);
        }
        Call call = new Call(query, caller, check, clock.nanoTime(), new CompletableFuture<>());
        waiting.add(client, call, 1);
        dispatch();
        return call.outcome();
    }

    private synchronized void dispatch() {
        while (running.size() < RUNNING_MAX && !waiting.isEmpty()) {
            Run first = admitNext();
            threads.execute(() -> work(first));
        }
    }

    private synchronized Run admitNext() {
        Run run = new Run(Objects.requireNonNull(waiting.poll()));
        running.add(run);
        return run;
    }

    /** Runs queries while some are waiting. Handing each one to another thread would cost more than a small query. */
    private void work(Run first) {
        for (Run run = first; run != null; run = ended(run)) {
            // A query that timed out, or the state machine itself, may have interrupted this thread.
            Thread.interrupted();
            run.run();
        }
    }

    /** Returns the reason why a query must not start, or null if it may start. */
    private synchronized @Nullable String refusal(Call call) {
        if (abandoned.isEmpty()) {
            return null;
        }
        if (abandoned.stream().anyMatch(run -> run.call.query().equals(call.query()))) {
            return "this query timed out before, and is still running";
        }
        if (abandoned.stream()
                        .filter(run -> run.call.client().equals(call.client()))
                        .count()
                >= ABANDONED_PER_CLIENT_MAX) {
            return "too many queries of this client timed out and are still running";
        }
        return abandoned.size() < ABANDONED_MAX
                ? null
                : "too many queries timed out and are still running; restart this peer";
    }

    private void sweep() {
        long startedBefore = clock.nanoTime() - TIMEOUT.toNanos();
        long queuedBefore = clock.nanoTime() - ProposalLimits.REQUEST_TIMEOUT.toNanos();
        List<Run> late;
        List<Call> starved;
        synchronized (this) {
            excludeInitialization(startedBefore);
            late = running.stream()
                    .filter(run -> run.timeoutStarted && run.startedNanos - startedBefore <= 0)
                    .toList();
            late.forEach(running::remove);
            abandoned.addAll(late);
            starved = waiting.removeIf(call -> call.queuedNanos() - queuedBefore <= 0);
            dispatch();
        }
        late.forEach(Run::timeOut);
        starved.forEach(call -> fail(call, Reason.TOO_MANY_REQUESTS));
    }

    /**
     * Restarts the timeouts of all running queries while one of them loads or initializes a class, since the others may
     * be waiting for that class. Cancelling them would discard the code, so that every later query would start over and
     * time out too.
     */
    private void excludeInitialization(long startedBefore) {
        boolean suspected = initializing
                || running.stream().anyMatch(run -> run.timeoutStarted && run.startedNanos - startedBefore <= 0);
        boolean wasInitializing = initializing;
        initializing = suspected && running.stream().anyMatch(Run::isInitializing);
        if (initializing || wasInitializing) {
            running.forEach(run -> run.startedNanos = clock.nanoTime());
        }
    }

    /** Returns the next query for the thread of a query that has ended, or null if there is none. */
    private synchronized @Nullable Run ended(Run run) {
        running.remove(run);
        abandoned.remove(run);
        return running.size() < RUNNING_MAX && !waiting.isEmpty() ? admitNext() : null;
    }

    private static void fail(Call call, Reason reason) {
        call.outcome().completeExceptionally(new UnavailableException(reason));
    }

    @Override
    public void close() {
        List<Run> unfinished;
        List<Call> unstarted;
        synchronized (this) {
            scheduler.close();
            threads.shutdown();
            unfinished = List.copyOf(running);
            unstarted = waiting.removeIf(call -> true);
        }
        unstarted.forEach(call -> fail(call, Reason.STOPPED));
        for (Run run : unfinished) {
            fail(run.call, Reason.STOPPED);
            run.abandon();
        }
    }

    private final class Run implements Runnable {
        private final Call call;

        /**
         * Whether the query's timeout has started. It starts after the code is loaded, because loading has its own
         * timeout.
         */
        private volatile boolean timeoutStarted;

        private volatile long startedNanos;

        /** This field and {@code keys} are null unless the query is running. */
        private @Nullable MachineThread thread;

        private @Nullable QueryKeys keys;

        Run(Call call) {
            this.call = call;
        }

        @Override
        public void run() {
            try {
                call.outcome().complete(outcome());
            } catch (RuntimeException | Error e) {
                call.outcome().completeExceptionally(e);
            }
        }

        private Outcome outcome() {
            QueryKeys opened = begin();
            try {
                long revision = opened.read(view -> {
                    call.check().accept(view);
                    return view.revision();
                });
                Outcome outcome = admit(opened, revision);
                opened.checkStore();
                return outcome;
            } finally {
                end(opened);
            }
        }

        private Outcome admit(QueryKeys opened, long revision) {
            MachineState state = opened.read(View::machineState);
            // Reject queries only if the data has diverged. After a stall, all peers have the same data, so queries
            // continue.
            if (state.isDiverged()) {
                return new Outcome.Rejected(revision, Outcome.Reason.MACHINE_SUSPENDED);
            }
            if (state.source() == MachineState.Source.RESTORED) {
                return new Outcome.Rejected(revision, Outcome.Reason.NO_STATE_MACHINE);
            }
            String refusal = refusal(call);
            if (refusal != null) {
                return new Outcome.Failed(revision, new MachineFailure(refusal));
            }
            MachineCode code = state.active();
            try {
                return runQuery(
                        machines.resolve(
                                code,
                                () -> opened.read(view -> view.machine().code().jar(Objects.requireNonNull(code)))),
                        opened,
                        revision);
            } catch (MachineFailure unloadable) {
                return new Outcome.Failed(revision, unloadable);
            }
        }

        private Outcome runQuery(StateMachine machine, QueryKeys opened, long revision) {
            Thread.currentThread().setContextClassLoader(machine.getClass().getClassLoader());
            startedNanos = clock.nanoTime();
            timeoutStarted = true;
            try {
                String name = Objects.requireNonNull(machine.nameOfQuery(call.query()));
                Principal user = call.caller().principal();
                Outcome.Reason denial =
                        user == null ? null : opened.read(view -> view.denial(user, MachinePermissions.toQuery(name)));
                return denial == null
                        ? new Outcome.MachineResult(revision, measure(machine, opened, name))
                        : new Outcome.Rejected(revision, denial);
            } catch (VirtualMachineError cutShort) {
                machines.discard();
                return new Outcome.Failed(revision, cutShort);
            } catch (Throwable thrown) {
                return new Outcome.Failed(revision, thrown);
            }
        }

        private Bytes measure(StateMachine machine, QueryKeys opened, String name) {
            long began = clock.nanoTime();
            Throwable failure = null;
            try {
                Bytes result = Objects.requireNonNull(machine.query(call.query(), opened), "query returned null");
                opened.checkBudget();
                if (result.length() > resultBytesMax) {
                    throw new MachineFailure("the result of the query has " + result.length()
                            + " bytes, and --max-request-bytes is " + resultBytesMax);
                }
                return result;
            } catch (Throwable thrown) {
                failure = thrown;
                throw thrown;
            } finally {
                metrics.accept(
                        new CallReport(CallReport.Kind.QUERY, name, clock.nanoTime() - began, failure, Map.of()));
            }
        }

        private synchronized QueryKeys begin() {
            if (call.outcome().isDone()) {
                throw new CancellationException();
            }
            thread = MachineThread.begin();
            keys = new QueryKeys(
                    store.view(),
                    new ReadBudget(store.entryLimit()),
                    call.caller().user());
            return keys;
        }

        private synchronized void end(QueryKeys opened) {
            opened.revoke();
            thread = null;
            keys = null;
        }

        void timeOut() {
            MachineFailure late =
                    new MachineFailure("the query timed out after " + TIMEOUT.toSeconds() + " s", stack());
            machines.discard();
            if (call.outcome().complete(new Outcome.Failed(0, late))) {
                timeouts.log(line -> LOG.warn(line, late), "a query of the state machine timed out");
            }
            abandon();
        }

        /**
         * Returns whether the query is loading or initializing a class. Always returns false once the query is older
         * than {@link MachineJar#LOAD_TIMEOUT}.
         */
        boolean isInitializing() {
            return timeoutStarted
                    && clock.nanoTime() - call.queuedNanos() < MachineJar.LOAD_TIMEOUT.toNanos()
                    && Stream.of(stack())
                            .anyMatch(frame -> frame.getMethodName().equals("<clinit>")
                                    || frame.getClassName().equals(MachineClassLoader.class.getName()));
        }

        private synchronized StackTraceElement[] stack() {
            return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
        }

        synchronized void abandon() {
            if (thread != null && keys != null) {
                keys.revoke();
                thread.cancel();
            }
        }
    }
}

package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.WarningThrottle;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.FairQueue;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.server.rpc.QueryLimitException;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.View;
import io.cairn.store.command.Outcome;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the state machine's queries on dedicated threads, which clients share fairly. Java cannot stop a thread, so a
 * query that times out loses its access to the keys and its slot, and is left running. Thread-safe.
 */
final class Queries implements AutoCloseable {
    /**
     * Shorter than the time that the client gives its first attempt, so that the client does not retry the query on the
     * next peer.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The maximum number of running queries. Each may hold a result and a page of keys outside of any budget. */
    static final int RUNNING_MAX = 4;

    /** The maximum number of queries that have timed out and still run. Each can keep a core busy. */
    static final int ABANDONED_MAX = 32;

    /** Leaves most of {@link #ABANDONED_MAX} to other clients. */
    static final int ABANDONED_PER_CLIENT_MAX = 4;

    /** The limit on waiting queries. A client that has no query waiting is admitted up to twice this limit. */
    private static final int WAITING_MAX = 4096;

    private static final Duration SWEEP_INTERVAL = Duration.ofMillis(100);
    private static final Logger LOG = LoggerFactory.getLogger(Queries.class);

    private final StateMachine machine;
    private final Supplier<View> views;
    private final int resultBytesMax;
    private final Clock clock;
    private final Scheduler scheduler;
    private final ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("cairn-query"));
    private final WarningThrottle timeouts = new WarningThrottle();
    private final FairQueue<Call> waiting = new FairQueue<>();
    private final Set<Run> running = new HashSet<>();
    private final Set<Run> abandoned = new HashSet<>();

    private record Call(
            Bytes query, ClientId client, Consumer<View> check, long queuedNanos, CompletableFuture<Outcome> outcome) {}

    /** @param views the views of the newest local state */
    Queries(StateMachine machine, Supplier<View> views, int resultBytesMax, Clock clock, Scheduler scheduler) {
        this.machine = machine;
        this.views = views;
        this.resultBytesMax = resultBytesMax;
        this.clock = clock;
        this.scheduler = scheduler;
        scheduler.every(SWEEP_INTERVAL, this::sweep);
    }

    /** See {@link MachineHost#query}. */
    synchronized CompletableFuture<Outcome> run(Bytes query, ClientId client, Consumer<View> check) {
        if (threads.isShutdown()) {
            return CompletableFuture.failedFuture(new UnavailableException(Reason.STOPPED));
        }
        if (waiting.size() >= (waiting.has(client) ? WAITING_MAX : 2 * WAITING_MAX)) {
            return CompletableFuture.failedFuture(new UnavailableException(Reason.TOO_MANY_REQUESTS));
        }
        Call call = new Call(query, client, check, clock.nanoTime(), new CompletableFuture<>());
        waiting.add(client, call, 1);
        dispatch();
        return call.outcome();
    }

    private synchronized void dispatch() {
        while (running.size() < RUNNING_MAX && !waiting.isEmpty()) {
            Run run = new Run(Objects.requireNonNull(waiting.poll()));
            running.add(run);
            threads.execute(run);
        }
    }

    /** Why a query must not start, or null. */
    private synchronized @Nullable String refusal(Call call) {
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
            late = running.stream()
                    .filter(run -> run.startedNanos - startedBefore <= 0)
                    .toList();
            late.forEach(running::remove);
            abandoned.addAll(late);
            starved = waiting.removeIf(call -> call.queuedNanos() - queuedBefore <= 0);
            dispatch();
        }
        late.forEach(Run::timeOut);
        starved.forEach(call -> fail(call, Reason.TOO_MANY_REQUESTS));
    }

    private synchronized void ended(Run run) {
        running.remove(run);
        abandoned.remove(run);
        dispatch();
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
        private final long startedNanos = clock.nanoTime();

        /** Both are null unless the query is running. */
        private @Nullable Thread thread;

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
            } finally {
                ended(this);
            }
        }

        private Outcome outcome() {
            QueryKeys opened = begin();
            try {
                long revision = opened.read(view -> {
                    call.check().accept(view);
                    return view.revision();
                });
                String refusal = refusal(call);
                Outcome outcome = refusal == null
                        ? ask(opened, revision)
                        : new Outcome.Failed(revision, new QueryLimitException(refusal));
                opened.checkStore();
                return outcome;
            } finally {
                end(opened);
            }
        }

        private Outcome ask(Keys opened, long revision) {
            try {
                Bytes result = Objects.requireNonNull(machine.query(call.query(), opened), "query returned null");
                if (result.length() > resultBytesMax) {
                    throw new QueryLimitException("the result of the query has " + result.length()
                            + " bytes, and --max-request-bytes is " + resultBytesMax);
                }
                return new Outcome.MachineResult(revision, result);
            } catch (Throwable thrown) {
                // Even an error of the JVM: a query changes nothing.
                return new Outcome.Failed(revision, thrown);
            }
        }

        private synchronized QueryKeys begin() {
            if (call.outcome().isDone()) {
                throw new CancellationException();
            }
            thread = Thread.currentThread();
            keys = new QueryKeys(views.get());
            return keys;
        }

        private synchronized void end(QueryKeys opened) {
            opened.revoke();
            thread = null;
            keys = null;
        }

        void timeOut() {
            QueryLimitException late =
                    new QueryLimitException("the query timed out after " + TIMEOUT.toSeconds() + " s");
            late.setStackTrace(stack());
            if (call.outcome().complete(new Outcome.Failed(0, late))) {
                timeouts.log(line -> LOG.warn(line, late), "a query of " + machine.name() + " timed out");
            }
            abandon();
        }

        private synchronized StackTraceElement[] stack() {
            return thread == null ? new StackTraceElement[0] : thread.getStackTrace();
        }

        synchronized void abandon() {
            if (thread != null && keys != null) {
                keys.revoke();
                thread.interrupt();
            }
        }
    }
}

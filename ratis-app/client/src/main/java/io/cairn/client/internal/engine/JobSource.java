package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.JobLoss;
import io.cairn.api.log.JobSettlement;
import io.cairn.api.log.SettleJobsRequest;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.api.log.TakenJob;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Wire;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that one worker holds. While they are short it takes some ahead, and it gives those back as soon as they wait behind a slow one. Repeating
 * or dividing a commit is always safe, because the first success fences the others.
 */
final class JobSource implements Source, Committer.Target {
    /** The limit of {@code log.proto}. */
    static final int TAKE_MAX = 256;

    /** From this attempt on, a job that was lost with its worker runs alone. One crash does not make a job a suspect. */
    private static final int ALONE_FROM_ATTEMPT = 3;

    /** How long the cluster may take to revoke a lease that has expired. */
    private static final Duration EXPIRY_DELAY = Duration.ofSeconds(2);

    /** How long after a take the worker waits for its jobs, so that short ones share a commit and the next take. */
    private static final Duration LINGER = Duration.ofMillis(2);

    /** How long completions without operations wait for each other while jobs arrive one by one. */
    private static final Duration COMPLETION_DELAY = Duration.ofMillis(20);

    /** How long a job that was taken ahead waits for a handler. */
    private static final Duration AHEAD_WAIT = Duration.ofMillis(50);

    private final Context context;
    private final EventLoop loop;
    private final Settings settings;
    private final Lease lease;
    private final Watch watch;
    private final Committer committer;
    private final Outage takeOutage;
    private final Outage handlerOutage;
    private final Set<Job> jobs = new LinkedHashSet<>();
    private final Deque<Job> ready = new ArrayDeque<>();
    /** The jobs that count against the concurrency, with the time at which each began. */
    private final Map<Job, Long> started = new HashMap<>();

    private final Pace pace = new Pace();
    private long giveBackAt;
    private long completeAt = EventLoop.NEVER;
    private boolean stops;
    private boolean exists;
    private boolean isTaking;
    private long takeAt;
    private long lingerUntil;
    private long lastReceipt;

    JobSource(Context context) {
        this.context = context;
        this.loop = context.loop();
        this.settings = context.settings();
        this.lease = new Lease(context);
        this.watch = new Watch(loop, listener -> context.cluster().awaitJobs(context.cursor(), listener));
        this.committer = new Committer(context, Committer.Order.INDIVIDUAL, this);
        this.takeOutage = new Outage(context);
        this.handlerOutage = new Outage(context);
    }

    @Override
    public void advance(Engine.Mode mode) {
        stops = mode == Engine.Mode.STOPPING;
        if (mode == Engine.Mode.RUNNING) {
            lease.acquire();
        } else {
            leave();
        }
        if (!ready.isEmpty() && ready.getLast().isAhead && loop.isDue(giveBackAt)) {
            pace.reset();
            giveBack(job -> job.isAhead);
        }
        boolean lingers = !pace.expectsJob()
                && jobs.stream().anyMatch(job -> job.phase() == Task.Phase.RUNNING)
                && !loop.isDue(lingerUntil);
        boolean delaysCompletions =
                mode == Engine.Mode.RUNNING && pace.expectsJob() && room() > 0 && !loop.isDue(completeAt);
        if (!lingers && !delaysCompletions && (ready.isEmpty() || ready.getFirst().runsAlone)) {
            completeAt = EventLoop.NEVER;
            committer.flush();
        }
        committer.advance(stops);
        jobs.forEach(Job::keep);
        if (mode == Engine.Mode.RUNNING && !lingers && mayTake() && room() > 0) {
            take(room());
        }
    }

    private void leave() {
        watch.stop();
        watch.dueIn(Duration.ZERO);
        giveBack(_ -> true);
        if (jobs.isEmpty() && !isTaking) {
            lease.release();
        } else {
            lease.keep();
        }
    }

    private void giveBack(Predicate<Job> which) {
        List<Job> unstarted = ready.stream().filter(which).toList();
        ready.removeIf(which);
        for (Job job : unstarted) {
            job.isGivenBack = true;
            job.release(Duration.ZERO);
        }
    }

    /** With few attempts, a job cannot spare the one that it loses if its worker crashes before starting it. */
    private int ahead() {
        return settings.retries().maxAttempts() < ALONE_FROM_ATTEMPT ? 0 : pace.ahead(settings.concurrency());
    }

    private boolean isHealthy() {
        return lease.isAlive() && !committer.isBlocked() && !handlerOutage.isDelaying();
    }

    private boolean mayTake() {
        return !isTaking
                && ready.isEmpty()
                && isHealthy()
                && !takeOutage.isDelaying()
                && loop.isDue(takeAt)
                && watch.isDue()
                && jobs.stream().noneMatch(Job::holdsBackTakes);
    }

    /** The next jobs start while the appends of the last ones are committed. Any other operation is committed first. */
    private int room() {
        int gathered = (int) jobs.stream().filter(job -> job.isGathered).count();
        return Math.min(
                TAKE_MAX, settings.concurrency() - jobs.size() + Math.min(gathered, settings.concurrency() + ahead()));
    }

    /** The worker ends a job at its deadline. The cluster waits longer, so that it can tell a worker that has died by its lease. */
    private Duration holdFor(Duration timeout) {
        Duration longest = ChronoUnit.MILLENNIA.getDuration();
        Duration margin = lease.ttl().plus(EXPIRY_DELAY);
        return timeout.compareTo(longest.minus(margin)) < 0 ? timeout.plus(margin) : longest;
    }

    private void take(int count) {
        isTaking = true;
        watch.stop();
        watch.reset();
        TakeJobsRequest.Builder request = TakeJobsRequest.newBuilder()
                .setQueue(context.cursor())
                .setLease(lease.id())
                .setLastReceipt(lastReceipt)
                .setCount(count)
                .setAhead(Math.min(ahead(), TAKE_MAX - count))
                .setAwaitMs(pace.expectsJob() ? (int) Pace.BUSY.toMillis() : 0)
                .setTimeoutMs(Wire.millis(holdFor(settings.handlerTimeout())));
        jobs.stream().filter(job -> job.isOpen && job.isLate()).forEach(job -> request.addRunning(job.sequence()));
        Hold hold = new Hold(
                lease.id(), loop.after(settings.handlerTimeout()), loop.after(holdFor(settings.handlerTimeout())));
        loop.await(
                exists ? context.cluster().take(request.setMustExist(true).build()) : create(request),
                taken -> taken(taken, request.build(), hold),
                this::notTaken);
    }

    private CompletableFuture<TakeJobsResponse> create(TakeJobsRequest.Builder request) {
        return context.describe(true)
                .thenCompose(stored -> stored.getShardsCount() > 0
                        ? CompletableFuture.completedFuture(request.setMustExist(true))
                        : context.start().thenApply(request::setCreateAfter))
                .thenCompose(complete -> context.cluster().take(complete.build()));
    }

    private void notTaken(CairnException failure) {
        watch.dueIn(Duration.ZERO);
        if (failure.kind() == Kind.FENCED || failure.kind() == Kind.INVALID_REQUEST) {
            isTaking = false;
            throw failure.kind() == Kind.FENCED ? context.deleted() : failure;
        }
        context.recover(context.cursor(), failure, takeOutage, () -> isTaking = false);
    }

    private void taken(TakeJobsResponse taken, TakeJobsRequest request, Hold hold) {
        isTaking = false;
        exists = true;
        lingerUntil = loop.after(LINGER);
        takeOutage.ended();
        lastReceipt = taken.getReceipt() == 0 ? lastReceipt : taken.getReceipt();
        pace.taken(taken.getJobsCount(), request.getCount() + request.getAhead(), loop.now());
        admit(
                taken.getJobsList().stream()
                        .map(wire -> new Job(wire, taken.getReceipt(), hold))
                        .toList(),
                request.getCount());
        if (taken.getWaitMs() > 0) {
            watch.dueIn(Duration.ofMillis(taken.getWaitMs()));
        }
        if (taken.getJobsCount() >= request.getCount() || pace.expectsJob()) {
            watch.dueIn(Duration.ZERO);
        } else {
            watch.start();
        }
        if (taken.getJobsCount() == 0 && request.getRunningCount() > 0) {
            // The peer keeps reporting the job that this worker must leave to others.
            takeAt = loop.after(Watch.POLL_INTERVAL);
        }
        if (jobs.isEmpty() && taken.getWaitMs() == 0) {
            handlerOutage.ended();
            context.problems().solved(this);
        }
    }

    /** Returns a job that this worker still runs, and all others if one must run alone. */
    private void admit(List<Job> taken, int count) {
        giveBackAt = loop.after(AHEAD_WAIT);
        Set<Long> running =
                jobs.stream().filter(job -> job.isOpen).map(Task::sequence).collect(Collectors.toSet());
        Job suspect = taken.stream()
                .filter(job -> job.isSuspect() && !running.contains(job.sequence()))
                .findFirst()
                .orElse(null);
        for (Job job : taken) {
            jobs.add(job);
            if (running.contains(job.sequence())) {
                job.release(settings.retries().maxBackoff());
            } else if (suspect == null || job.equals(suspect)) {
                job.runsAlone = suspect != null;
                job.isAhead = ready.size() >= count;
                ready.addLast(job);
            } else {
                job.release(Duration.ZERO);
            }
        }
    }

    @Override
    public @Nullable Task next() {
        Job first = ready.peekFirst();
        return first == null || mustWait(first) ? null : ready.pollFirst();
    }

    private boolean mustWait(Job next) {
        return next.isAhead
                ? started.size() >= settings.concurrency() || !isHealthy()
                : next.runsAlone && jobs.stream().anyMatch(job -> !job.equals(next) && job.phase() != Task.Phase.HUNG);
    }

    private void remove(Job job) {
        jobs.remove(job);
        job.makeRoom();
    }

    @Override
    public CompletableFuture<?> send(Commit commit) {
        SettleJobsRequest.Builder settle = SettleJobsRequest.newBuilder().setQueue(context.cursor());
        commit.endings.forEach(ending -> settle.addJobs(job(ending).settlement(ending.verdict(), ending.delay())));
        return context.cluster().commit(commit.request(RequestOp.newBuilder().setRequestSettleJobs(settle)));
    }

    private static Job job(Ending ending) {
        return (Job) ending.task();
    }

    @Override
    public void committed(Ending ending) {
        remove(job(ending));
        context.attempts().committed(ending);
        if (ending.isFinal()) {
            handlerOutage.ended();
        } else {
            watch.dueIn(ending.delay());
        }
    }

    @Override
    public void rejected(Ending ending, CairnException reason) {
        context.attempts().rejected(ending, reason);
    }

    /** A worker that stops during an outage tries to return the job, so that it does not count as lost. */
    @Override
    public void lost(Ending ending, CairnException reason) {
        if (ending.isFinal()) {
            context.problems().lost(ending.task(), reason);
        }
        if (ending.isFinal() && Failure.isLasting(reason)) {
            job(ending).release(Duration.ZERO);
        } else {
            remove(job(ending));
            watch.dueIn(Duration.ZERO);
        }
    }

    @Override
    public boolean hasLeft() {
        return lease.isNone() && jobs.isEmpty() && !isTaking;
    }

    @Override
    public int activeShards() {
        return lease.isAlive() ? 1 : 0;
    }

    @Override
    public void close() {
        watch.stop();
    }

    /**
     * For how long the cluster keeps a job with this worker.
     *
     * @param renewAt when to extend that time, unless the handler is running
     */
    private record Hold(long lease, long renewAt, long until) {}

    private final class Job extends Task {
        private final long receipt;
        private final JobLoss loss;
        private Hold hold;
        private boolean runsAlone;
        private boolean isAhead;
        private boolean isGivenBack;
        private boolean isGathered;
        private boolean isReportedBlocked;

        /** False once the job is on its way back to the queue. */
        private boolean isOpen = true;

        Job(TakenJob wire, long receipt, Hold hold) {
            super(List.of(Wire.record(wire.getRecord(), context.cursor().getLog())), wire.getAttempt());
            this.receipt = receipt;
            this.loss = wire.getLoss();
            this.hold = hold;
        }

        @Override
        Object owner() {
            return JobSource.this;
        }

        /** A job that was lost together with others gets one more attempt, because any of them may have killed the worker. */
        @Override
        boolean isExhausted() {
            return attempt > settings.retries().maxAttempts() && loss != JobLoss.LOST_WITH_OTHERS;
        }

        boolean isSuspect() {
            return loss != JobLoss.NOT_LOST
                    && attempt
                            >= Math.min(ALONE_FROM_ATTEMPT, settings.retries().maxAttempts())
                    && !isExhausted();
        }

        /** Later jobs must neither run beside a suspect, nor overtake a job that is being given back. */
        boolean holdsBackTakes() {
            return runsAlone ? phase() != Phase.HUNG : isGivenBack;
        }

        void makeRoom() {
            Long since = started.remove(this);
            if (since != null) {
                pace.ended(loop.now() - since);
            }
        }

        boolean isLate() {
            return loop.now() >= hold.until() || hold.lease() != lease.id();
        }

        @Override
        void begin(Duration timeout) {
            started.put(this, loop.now());
            if (loop.after(timeout) - hold.renewAt() > EXPIRY_DELAY.toNanos() / 2) {
                extend(timeout);
            }
        }

        /** Keeps a job that waits for its turn or for its commit from returning to the queue. */
        void keep() {
            boolean waits = phase() == Phase.READY || (phase() == Phase.ENDED && isOpen);
            if (waits
                    && (loop.isDue(hold.renewAt())
                            || (phase() == Phase.ENDED && committer.isBlocked() && !isReportedBlocked))) {
                isReportedBlocked = phase() == Phase.ENDED && committer.isBlocked();
                extend(lease.ttl().dividedBy(2));
            }
        }

        @Override
        CompletableFuture<?> extend(Duration timeout) {
            return hold(loop.after(timeout), holdFor(timeout));
        }

        @Override
        void offer() {
            enter(Phase.HUNG);
            hold(EventLoop.NEVER, Duration.ZERO);
        }

        private CompletableFuture<?> hold(long renewAt, Duration time) {
            hold = new Hold(hold.lease(), renewAt, loop.after(time));
            loop.wakeAt(renewAt);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            txn.addSuccessBuilder()
                    .getRequestSettleJobsBuilder()
                    .setQueue(context.cursor())
                    .addJobs(settlement(JobSettlement.Verdict.EXTEND, time).setBlocked(isReportedBlocked));
            return context.cluster().commit(txn.build());
        }

        void release(Duration delay) {
            end(Ending.release(this, delay, null));
        }

        @Override
        void end(Ending ending) {
            enter(Phase.ENDED);
            isOpen = ending.isFinal();
            isGathered = !ending.isDeadLetter() && Commit.canShare(ending.operations());
            Ending stored = ending;
            if (!ending.isFinal() && ending.cause() != null) {
                handlerOutage.failed(ending.cause());
                stored = stops ? Ending.release(this, Duration.ZERO, null) : ending;
            }
            if (isGathered) {
                makeRoom();
                committer.gather(stored);
                boolean isUrgent = !ending.isFinal() || !ending.operations().isEmpty();
                completeAt = Math.min(completeAt, isUrgent ? 0 : loop.after(COMPLETION_DELAY));
                if (ready.size() <= 1) {
                    loop.wake();
                }
            } else {
                committer.addAlone(stored);
            }
        }

        JobSettlement.Builder settlement(JobSettlement.Verdict verdict, Duration after) {
            return JobSettlement.newBuilder()
                    .setSequence(sequence())
                    .setReceipt(receipt)
                    .setVerdict(verdict)
                    .setAfterMs(Wire.millis(after));
        }
    }
}

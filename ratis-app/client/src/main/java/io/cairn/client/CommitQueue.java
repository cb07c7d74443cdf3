package io.cairn.client;

import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The records of a shard that were handled and are not committed yet. The queue gathers them into few commits, and
 * sends those one at a time while the handler continues.
 *
 * <p>If the cluster rejects a commit, the queue halves it until it has committed everything before the step that is to
 * blame. After any other failure, the queue keeps its commits, so that the handler need not run a second time. In both
 * cases it sends nothing until {@link #resume} is called, and its methods throw the failure.
 *
 * <p>Thread-safe, but only one thread at a time may add records.
 */
final class CommitQueue {
    /** How long a handled record waits for others to share its commit. A crash repeats about this much work. */
    static final Duration INTERVAL = Duration.ofMillis(100);

    /** Bounds the memory for small operations, and the number of records that are repeated after a rejection. */
    static final int STEPS_MAX = 4096;

    /** Reports that the operations of a step were rejected. The queue has discarded that step and all later records. */
    static final class Rejected extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final transient Commit.Step step;
        private final CairnException reason;

        private Rejected(Commit.Step step, CairnException reason) {
            super(reason.getMessage(), reason, false, false);
            this.step = step;
            this.reason = reason;
        }

        Commit.Step step() {
            return step;
        }

        CairnException reason() {
            return reason;
        }
    }

    private final Consumer<Commit> sender;
    private final Executor afterInterval;
    private final SerialTask background;

    /** Held while a commit is in flight. It is fair, so that the background task cannot starve a caller. */
    private final Lock sending = new ReentrantLock(true);

    private volatile @Nullable RuntimeException failure = halted();
    private volatile Runnable failureListener = () -> {};

    /** The stored position. */
    private volatile long after = -1;

    /** The position up to which the background task commits. */
    private volatile long due;

    /** The last record that has operations. */
    private volatile long lastWithOperations = -1;

    private volatile boolean handlerRuns;
    private volatile boolean handlerWasRefused;

    // The following fields are guarded by this.

    /** The commits that take no more records, oldest first. The first may be in flight. */
    private final Deque<Commit> sealed = new ArrayDeque<>();

    private Commit open = new Commit(-1);
    private boolean timerRuns;

    /** Shrinks after a rejection, so that frequent rejections or lower limits of the peers waste little work. */
    private int stepsMax = STEPS_MAX;

    /**
     * @param sender commits, and blocks until it has the outcome
     * @param afterInterval runs a task after {@link #INTERVAL}
     */
    CommitQueue(Consumer<Commit> sender, Executor threads, Executor afterInterval) {
        this.sender = sender;
        this.afterInterval = afterInterval;
        this.background = new SerialTask(threads, this::commitDue);
    }

    private static CairnException halted() {
        return new CairnException(Kind.CANCELLED, Applied.NO, "the consumer does not hold the shard", null);
    }

    /** Returns the stored position. */
    long after() {
        return after;
    }

    /**
     * Continues after the shard was acquired, and repeats the commits that have not taken effect.
     *
     * @param stored the position of the cursor, which shows whether the commit that has failed took effect
     * @param listener runs after a failure in the background, and must not block
     */
    void resume(long stored, Runnable listener) {
        synchronized (this) {
            if (!sealed.isEmpty() && sealed.getFirst().through() == stored) {
                sealed.removeFirst();
            } else if (stored != after) {
                discardAfter(stored);
            }
            after = stored;
            lastWithOperations = Math.min(lastWithOperations, open.through());
            failureListener = listener;
            failure = null;
        }
        flush();
    }

    /** Waits for the commit in flight, and sends no more until {@link #resume} is called. */
    void halt() {
        sending.lock();
        try {
            failure = halted();
        } finally {
            sending.unlock();
        }
    }

    /** Forgets the records that are not committed. Call this if the position may have been reset. The queue must be halted. */
    synchronized void discard() {
        discardAfter(after);
    }

    private void discardAfter(long position) {
        sealed.clear();
        open = new Commit(position);
        due = 0;
    }

    /** Throws the failure of a commit, if there was one. */
    void check() {
        RuntimeException failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    /**
     * Adds handled records whose operations {@linkplain Commit#canGather can be gathered}. Does not block.
     *
     * @return false if the caller must call {@link #awaitRoom} before it adds more
     */
    synchronized boolean gather(long through, int records, List<Op> appends) {
        requireNoRejection();
        if (appends.isEmpty()) {
            open.pass(through);
        } else {
            if (!open.steps().isEmpty() && (open.steps().size() >= stepsMax || !open.hasRoomFor(appends))) {
                commitSoon();
                seal();
            }
            add(new Commit.Step(open.through(), through, records, appends, false));
        }
        if (!timerRuns) {
            timerRuns = true;
            afterInterval.execute(this::intervalEnded);
        }
        return sealed.size() <= 1;
    }

    private void requireNoRejection() {
        if (failure instanceof Rejected rejected) {
            throw rejected;
        }
    }

    private void add(Commit.Step step) {
        open.add(step);
        lastWithOperations = step.through();
    }

    private void seal() {
        sealed.addLast(open);
        open = new Commit(open.through());
    }

    private synchronized void intervalEnded() {
        timerRuns = false;
        commitSoon();
    }

    /** Waits until at most one full commit is left. */
    void awaitRoom() {
        commitThrough(beforeLastSealed());
    }

    private synchronized long beforeLastSealed() {
        return sealed.stream()
                .limit(Math.max(0, sealed.size() - 1))
                .mapToLong(Commit::through)
                .max()
                .orElse(after);
    }

    /** Commits all that was gathered, and then these records in a commit of their own. Returns the reason if they are rejected. */
    Optional<CairnException> commit(long through, int records, List<Op> operations, boolean deadLetter) {
        synchronized (this) {
            requireNoRejection();
            if (!open.steps().isEmpty()) {
                seal();
            }
            add(new Commit.Step(open.through(), through, records, operations, deadLetter));
            seal();
        }
        try {
            commitThrough(through);
            return Optional.empty();
        } catch (Rejected rejected) {
            if (rejected.step().through() != through) {
                throw rejected;
            }
            synchronized (this) {
                lastWithOperations = after;
                failure = null;
            }
            return Optional.of(rejected.reason());
        }
    }

    /** Commits all records in the background, without waiting for more. */
    synchronized void commitSoon() {
        if (open.through() > Math.max(after, due)) {
            due = open.through();
            background.wake();
        }
    }

    /** Commits all records. */
    void flush() {
        check();
        commitThrough(handled());
    }

    /** Like {@link #flush}, but leaves a failure to {@link #check}. */
    void tryFlush() {
        tryCommitThrough(handled());
    }

    private synchronized long handled() {
        return open.through();
    }

    void handlerBegins() {
        handlerWasRefused = false;
        handlerRuns = true;
    }

    void handlerEnded() {
        handlerRuns = false;
    }

    /** Throws if the outcome of the handler's last call is void, because it could not see the operations of earlier records. */
    void checkHandler() {
        if (handlerWasRefused) {
            check();
        }
    }

    /**
     * Commits the gathered operations if the handler is running, because it may look for them.
     *
     * @throws CairnException if they cannot be committed
     */
    void beforeCall() {
        if (!commitForHandler()) {
            throw new CairnException(
                    Kind.CANCELLED,
                    Applied.NO,
                    "the commit of an earlier record has failed, so this record will be delivered again",
                    failure);
        }
    }

    /** Like {@link #beforeCall}, for a read that may have nothing to do with the handler, and so must not fail. */
    void beforeRead(Predicate<String> logs) {
        if (handlerRuns && appendsTo(logs)) {
            commitForHandler();
        }
    }

    private synchronized boolean appendsTo(Predicate<String> logs) {
        return open.appendsTo(logs) || sealed.stream().anyMatch(commit -> commit.appendsTo(logs));
    }

    private boolean commitForHandler() {
        if (handlerRuns && !tryCommitThrough(lastWithOperations)) {
            handlerWasRefused = true;
            return false;
        }
        return true;
    }

    private boolean commitDue() {
        tryCommitThrough(due);
        return true;
    }

    private boolean tryCommitThrough(long position) {
        try {
            commitThrough(position);
            return true;
        } catch (RuntimeException stored) {
            return false;
        }
    }

    private void commitThrough(long position) {
        for (boolean more = true; more && after < position; ) {
            sending.lock();
            try {
                Optional<Commit> next = next(position);
                next.ifPresent(this::send);
                more = next.isPresent();
            } finally {
                sending.unlock();
            }
        }
    }

    private synchronized Optional<Commit> next(long position) {
        if (after >= position) {
            return Optional.empty();
        }
        check();
        if (sealed.isEmpty() && open.through() > after) {
            seal();
        }
        return Optional.ofNullable(sealed.peekFirst());
    }

    private void send(Commit commit) {
        try {
            sender.accept(commit);
            succeeded(commit);
        } catch (CairnException e) {
            failed(commit, e);
        } catch (RuntimeException | Error e) {
            fail(e instanceof RuntimeException unexpected ? unexpected : new IllegalStateException(e));
        }
    }

    private synchronized void succeeded(Commit commit) {
        sealed.removeFirst();
        after = commit.through();
        stepsMax = Math.min(STEPS_MAX, stepsMax + stepsMax / 4 + 1);
    }

    private synchronized void failed(Commit commit, CairnException e) {
        List<Commit.Step> steps = commit.steps();
        if (steps.size() > 1 && RecordFailures.mayDependOnOperations(e)) {
            sealed.removeFirst();
            List<Commit> halves = commit.halves();
            sealed.addFirst(halves.get(1));
            sealed.addFirst(halves.get(0));
            stepsMax = steps.size() / 2;
        } else if (steps.size() == 1
                && (RecordFailures.isRejection(e) || commit.isDeadLetter() && e.kind() == Kind.PERMISSION_DENIED)) {
            discardAfter(steps.get(0).before());
            fail(new Rejected(steps.get(0), e));
        } else {
            if (commit.isDeadLetter()) {
                // A dead letter is not repeated, because its writer reacts to each failure.
                discardAfter(after);
            }
            fail(e);
        }
    }

    private void fail(RuntimeException cause) {
        failure = cause;
        failureListener.run();
    }
}

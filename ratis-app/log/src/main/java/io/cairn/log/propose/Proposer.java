package io.cairn.log.propose;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Wakeup;
import io.cairn.log.MemoryPlan;
import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.UnavailableException;
import io.cairn.log.WriteTrace;
import io.cairn.log.apply.Applier.OwnBatches;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.Applied;
import io.cairn.statemachine.store.DedupEntry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Groups commands into batches, one in flight at a time, and retries each across leader changes. The proposer thread
 * owns the in-flight batch; the apply thread reports its execution.
 */
public final class Proposer implements Proposals, OwnBatches, AutoCloseable {
    private final OwnIdentity identity;
    private final Forwarder forwarder;
    private final Admission admission;
    private final SlowRequests slow;
    private final long timeoutNanos;
    private final Linger linger;
    private final WaitingQueue queue;
    private final Wakeup wakeup = new Wakeup();
    private final Thread thread;
    private volatile @Nullable InFlight inFlight;
    private volatile boolean closed;
    private volatile WriteTrace.Source traces = () -> null;

    /** While this is set, new commands wake the proposer only once there are enough of them. */
    private volatile boolean lingering;

    private long sequence;

    public Proposer(
            OwnIdentity identity, Forwarder forwarder, Admission admission, SlowRequests slow, MemoryPlan memory) {
        this(identity, forwarder, admission, slow, memory, ProposalLimits.REQUEST_TIMEOUT, new Linger());
    }

    /** @param timeout the request timeout */
    Proposer(
            OwnIdentity identity,
            Forwarder forwarder,
            Admission admission,
            SlowRequests slow,
            MemoryPlan memory,
            Duration timeout,
            Linger linger) {
        this.timeoutNanos = timeout.toNanos();
        this.linger = linger;
        this.identity = identity;
        this.forwarder = forwarder;
        this.admission = admission;
        this.slow = slow;
        this.queue = new WaitingQueue(memory.proposalBytes());
        this.thread = DaemonThreads.of("proposer", this::run);
    }

    /** Sets the trace source for subsequent commands. Thread-safe. */
    public void tracedBy(WriteTrace.Source source) {
        traces = source;
    }

    public void start() {
        thread.start();
    }

    /** The number of commands not yet batched. */
    public int waiting() {
        return queue.size();
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        long bytes = BatchCodec.encodedSize(command);
        UnavailableException.Reason no = bytes > ProposalLimits.COMMAND_BYTES_MAX
                ? UnavailableException.Reason.TOO_LARGE
                : closed ? UnavailableException.Reason.STOPPED : admission.refusal(command);
        if (no != null) {
            return CompletableFuture.failedFuture(new UnavailableException(no));
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        long deadline = System.nanoTime() + timeoutNanos;
        queue.add(new PendingCommand(command, requester, (int) bytes, deadline, outcome, traces.begin()));
        if (closed) {
            // The command may have been queued after the final drain.
            queue.failAll(UnavailableException.Reason.STOPPED);
        }
        if (inFlight == null && (!lingering || linger.isEnough(queue.size(), queue.bytes()))) {
            wake();
        }
        return outcome;
    }

    /** Something changed that the batch in flight may depend on. Any thread. */
    public void wake() {
        wakeup.wake();
    }

    private void run() {
        while (!closed) {
            UnavailableException.Reason held = hold();
            if (held != null) {
                await(held);
                continue;
            }
            linger();
            expire(System.nanoTime(), UnavailableException.Reason.TIMED_OUT);
            List<PendingCommand> batch = queue.takeBatch();
            if (batch.isEmpty()) {
                forwarder.pump();
                wakeup.sleep(ProposalLimits.IDLE_POLL_INTERVAL.toNanos());
            } else {
                drive(begin(batch));
                inFlight = null;
            }
        }
        queue.failAll(UnavailableException.Reason.STOPPED);
    }

    /** Without a leader, commands stay queued, where they expire individually and are known not to have been sent. */
    private UnavailableException.@Nullable Reason hold() {
        UnavailableException.Reason held = admission.hold();
        return held == null && !forwarder.knowsLeader() ? UnavailableException.Reason.NOT_SENT : held;
    }

    /** Holds back local commands only; batches forwarded by other peers are still appended. */
    private void await(UnavailableException.Reason held) {
        expire(System.nanoTime(), held);
        forwarder.pump();
        wakeup.sleep(ProposalLimits.POLL_INTERVAL.toNanos());
    }

    private void expire(long now, UnavailableException.Reason reason) {
        explain(
                queue.expire(now, reason),
                reason == UnavailableException.Reason.NOT_SENT
                        ? "there was no leader"
                        : "waiting for their turn, " + reason);
    }

    /** @param late the number of writes that timed out */
    private void explain(int late, String why) {
        if (late > 0) {
            slow.took(
                    timeoutNanos,
                    () -> SlowRequests.count(late, "write") + " had no answer within "
                            + SlowRequests.millis(timeoutNanos) + ": " + why);
        }
    }

    private void linger() {
        long left;
        while (!closed && (left = linger.remaining(queue.size(), queue.bytes(), System.nanoTime())) > 0) {
            lingering = true;
            // Other peers' batches must not wait for this one.
            forwarder.pump();
            wakeup.sleep(left);
        }
        lingering = false;
    }

    private InFlight begin(List<PendingCommand> waiting) {
        List<Command> commands = waiting.stream().map(PendingCommand::command).toList();
        Batch batch = new Batch(identity.id(), identity.incarnation(), identity.nonce(), ++sequence, commands);
        InFlight next = new InFlight(batch, BatchCodec.encode(batch), waiting);
        linger.sent(commands.size(), next.sinceNanos());
        inFlight = next;
        CrashPoint.BATCH_MADE.reached();
        return next;
    }

    /**
     * Resends the batch until it is executed. After the first send, client timeouts do not stop this, because a copy
     * may be in some log.
     */
    private void drive(InFlight current) {
        while (!current.done() && !closed) {
            long pause = forwarder.send(current, this::wake);
            if (!current.done()) {
                wakeup.sleep(pause);
            }
            long now = System.nanoTime();
            int late = current.expire(now);
            explain(late, current.copies() == 0 ? "there was no leader" : "sent, but not committed and applied here");
            expire(
                    now,
                    forwarder.knowsLeader()
                            ? UnavailableException.Reason.TIMED_OUT
                            : UnavailableException.Reason.NOT_SENT);
        }
        if (!current.done()) {
            current.stop();
        }
    }

    @Override
    public void applied(Batch batch, Applied applied) {
        InFlight current = inFlight;
        if (current == null
                || !identity.made(batch)
                || batch.sequence() != current.batch().sequence()) {
            return;
        }
        if (applied instanceof Applied.Executed executed) {
            linger.answered(queue.size(), System.nanoTime());
            current.executed(executed.outcomes());
            explain(current);
        } else if (applied instanceof Applied.Skipped skipped) {
            skipped(current, skipped.reason());
        }
        wake();
    }

    private void explain(InFlight done) {
        long now = System.nanoTime();
        long since = done.oldest().deadlineNanos() - timeoutNanos;
        slow.took(
                now - since,
                () -> SlowRequests.count(done.batch().commands().size(), "write") + " took up to "
                        + SlowRequests.millis(now - since) + ": " + SlowRequests.millis(done.sinceNanos() - since)
                        + " until sent, then " + SlowRequests.millis(now - done.sinceNanos())
                        + " to commit and apply; copies sent: " + done.copies());
    }

    private static void skipped(InFlight current, Applied.SkipReason why) {
        switch (why) {
            // A duplicate of an executed batch, or a batch already covered by a snapshot.
            case DUPLICATE, COVERED -> {
                if (!current.done()) {
                    current.giveUp(UnavailableException.Reason.OUTCOME_LOST);
                }
            }
            // This peer is not, or no longer, in the configuration: nobody will ever execute its batches.
            case UNKNOWN_ORIGIN -> current.giveUp(UnavailableException.Reason.STOPPED);
            case OLD_INCARNATION, CLONED -> current.giveUp(UnavailableException.Reason.STOPPED);
        }
    }

    @Override
    public void reachedTerm(long term) {
        InFlight current = inFlight;
        if (current != null && !current.done()) {
            current.reachedTerm(term);
        }
    }

    @Override
    public void installed(@Nullable DedupEntry row) {
        InFlight current = inFlight;
        if (current != null
                && row != null
                && row.incarnation() == identity.incarnation()
                && row.sequence() >= current.batch().sequence()) {
            current.giveUp(UnavailableException.Reason.OUTCOME_LOST);
        }
        wake();
    }

    /** Pending commands are failed by the proposer thread, or by the caller if that thread never ran. */
    @Override
    public void close() {
        closed = true;
        wake();
        queue.failAll(UnavailableException.Reason.STOPPED);
    }

    /** Decides whether commands are accepted and whether they must wait. Called for every command, on any thread. */
    public interface Admission {
        /** The reason to reject the command, or null to accept it. */
        UnavailableException.@Nullable Reason refusal(Command command);

        /** Why sending is on hold, or null if it is not. Commands that time out meanwhile fail with this reason. */
        UnavailableException.@Nullable Reason hold();
    }
}

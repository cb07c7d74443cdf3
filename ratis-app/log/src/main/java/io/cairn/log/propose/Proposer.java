package io.cairn.log.propose;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.log.MemoryPlan;
import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.UnavailableException;
import io.cairn.log.UnavailableException.Reason;
import io.cairn.log.WriteTrace;
import io.cairn.log.apply.Applier.OwnBatches;
import io.cairn.log.apply.OwnIdentity;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.store.BatchResult;
import io.cairn.statemachine.store.DedupEntry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Groups commands into batches, one in flight at a time, and retries each across leader changes. The proposer thread
 * owns the in-flight batch; the apply thread reports its execution.
 */
public final class Proposer implements Proposals, OwnBatches, AutoCloseable {
    private static final long TIMEOUT_NANOS = ProposalLimits.REQUEST_TIMEOUT.toNanos();
    private static final String NO_LEADER = "there was no leader";

    private final OwnIdentity identity;
    private final Forwarder forwarder;
    private final Admission admission;
    private final SlowRequests slow;
    private final WriteTrace.Source traces;
    private final Clock clock;
    private final StepLoop loop;
    private final Linger linger = new Linger();
    private final WaitingQueue queue;
    private volatile @Nullable InFlight inFlight;
    private volatile boolean closed;

    /** While this is set, new commands wake the proposer only once there are enough of them. */
    private volatile boolean lingering;

    private long sequence;

    /** @param loop the proposer thread; wake it when the leader changes or a hold ends */
    public Proposer(
            OwnIdentity identity,
            Forwarder forwarder,
            Admission admission,
            SlowRequests slow,
            WriteTrace.Source traces,
            MemoryPlan memory,
            Clock clock,
            StepLoop loop) {
        this.identity = identity;
        this.forwarder = forwarder;
        this.admission = admission;
        this.slow = slow;
        this.traces = traces;
        this.queue = new WaitingQueue(memory.proposalBytes());
        this.clock = clock;
        this.loop = loop;
    }

    public void start() {
        loop.start(this::step);
    }

    /** The number of commands not yet batched. */
    public int waiting() {
        return queue.size();
    }

    @Override
    public CompletableFuture<Outcome> propose(Command command, Requester requester) {
        long bytes = BatchCodec.encodedSize(command);
        Reason rejection = bytes > ProposalLimits.COMMAND_BYTES_MAX
                ? Reason.TOO_LARGE
                : closed ? Reason.STOPPED : admission.rejection(command);
        if (rejection != null) {
            return CompletableFuture.failedFuture(new UnavailableException(rejection));
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        long deadline = clock.nanoTime() + TIMEOUT_NANOS;
        queue.add(new PendingCommand(command, requester, (int) bytes, deadline, outcome, traces.begin()));
        if (closed) {
            // The command may have been queued after the final drain.
            queue.failAll(Reason.STOPPED);
        }
        if (inFlight == null && (!lingering || linger.isEnough(queue.size(), queue.bytes()))) {
            loop.wake();
        }
        return outcome;
    }

    /** Does what is due without blocking, and returns how long nothing else will be. */
    private long step() {
        InFlight current = inFlight;
        if (closed) {
            if (current != null && !current.done()) {
                current.stop();
            }
            queue.failAll(Reason.STOPPED);
            return StepLoop.DONE;
        }
        if (current != null) {
            long now = clock.nanoTime();
            explain(
                    current.expire(now),
                    current.copies() == 0 ? NO_LEADER : "sent, but not committed and applied here");
            expire(now, forwarder.knowsLeader() ? Reason.TIMED_OUT : Reason.NOT_SENT);
            // After the first send, client timeouts do not stop the retries, because a copy may be in some log.
            if (!current.done()) {
                return forwarder.send(current);
            }
            inFlight = null;
        }
        return sendNext();
    }

    private long sendNext() {
        long now = clock.nanoTime();
        Reason held = hold();
        long lingerNanos = held == null ? linger.remaining(queue.size(), queue.bytes(), now) : 0;
        lingering = lingerNanos > 0;
        if (lingerNanos > 0) {
            return idle(lingerNanos);
        }
        expire(now, held == null ? Reason.TIMED_OUT : held);
        if (held != null) {
            return idle(ProposalLimits.POLL_INTERVAL.toNanos());
        }
        List<PendingCommand> batch = queue.takeBatch();
        return batch.isEmpty() ? idle(ProposalLimits.IDLE_POLL_INTERVAL.toNanos()) : forwarder.send(begin(batch));
    }

    /** Only local commands wait; batches forwarded by other peers are still appended. */
    private long idle(long nanos) {
        forwarder.pump();
        return nanos;
    }

    /** Without a leader, commands stay queued, where they expire individually and are known not to have been sent. */
    private @Nullable Reason hold() {
        Reason held = admission.hold();
        return held == null && !forwarder.knowsLeader() ? Reason.NOT_SENT : held;
    }

    private void expire(long now, Reason reason) {
        explain(queue.expire(now, reason), reason == Reason.NOT_SENT ? NO_LEADER : "waiting for their turn, " + reason);
    }

    /** @param late the number of writes that timed out */
    private void explain(int late, String reason) {
        if (late > 0) {
            slow.took(
                    TIMEOUT_NANOS,
                    () -> SlowRequests.count(late, "write") + " had no response within "
                            + SlowRequests.millis(TIMEOUT_NANOS) + ": " + reason);
        }
    }

    private InFlight begin(List<PendingCommand> waiting) {
        List<Command> commands = waiting.stream().map(PendingCommand::command).toList();
        Batch batch = new Batch(identity.id(), identity.incarnation(), identity.nonce(), ++sequence, commands);
        InFlight next = new InFlight(batch, BatchCodec.encode(batch), waiting, clock.nanoTime());
        linger.sent(commands.size(), next.sinceNanos());
        inFlight = next;
        CrashPoint.BATCH_MADE.reached();
        return next;
    }

    @Override
    public void applied(Batch batch, BatchResult applied) {
        InFlight current = inFlight;
        if (current == null
                || !identity.made(batch)
                || batch.sequence() != current.batch().sequence()) {
            return;
        }
        if (applied instanceof BatchResult.Executed executed) {
            linger.responded(queue.size(), clock.nanoTime());
            current.executed(executed.outcomes());
            explain(current);
        } else if (applied instanceof BatchResult.Skipped skipped) {
            skipped(current, skipped.reason());
        }
        loop.wake();
    }

    private void explain(InFlight done) {
        long now = clock.nanoTime();
        long since = done.oldest().deadlineNanos() - TIMEOUT_NANOS;
        slow.took(
                now - since,
                () -> SlowRequests.count(done.batch().commands().size(), "write") + " took up to "
                        + SlowRequests.millis(now - since) + ": " + SlowRequests.millis(done.sinceNanos() - since)
                        + " until sent, then " + SlowRequests.millis(now - done.sinceNanos())
                        + " to commit and apply; copies sent: " + done.copies());
    }

    private static void skipped(InFlight current, BatchResult.SkipReason reason) {
        switch (reason) {
            // A duplicate of an executed batch, or a batch already covered by a snapshot.
            case DUPLICATE, COVERED -> {
                if (!current.done()) {
                    current.giveUp(Reason.OUTCOME_LOST);
                }
            }
            // This peer is not, or no longer, in the configuration: its batches will never be executed.
            case UNKNOWN_ORIGIN -> current.giveUp(Reason.STOPPED);
            case OLD_INCARNATION, CLONED -> current.giveUp(Reason.STOPPED);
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
            current.giveUp(Reason.OUTCOME_LOST);
        }
        loop.wake();
    }

    /** Pending commands are failed by the proposer thread, or by the caller if that thread never ran. */
    @Override
    public void close() {
        closed = true;
        loop.wake();
        queue.failAll(Reason.STOPPED);
    }

    /** Decides whether commands are accepted and whether they must wait. Called for every command, on any thread. */
    public interface Admission {
        /** The reason to reject the command, or null to accept it. */
        @Nullable
        Reason rejection(Command command);

        /** Why sending is on hold, or null if it is not. Commands that time out meanwhile fail with this reason. */
        @Nullable
        Reason hold();
    }
}

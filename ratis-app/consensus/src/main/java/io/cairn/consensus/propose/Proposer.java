package io.cairn.consensus.propose;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.WriteTrace;
import io.cairn.consensus.apply.Applier.OwnBatches;
import io.cairn.consensus.apply.ProposerIdentity;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Groups commands into batches, and retries each across leader changes. Each batch names the preceding batch in flight,
 * so batches are executed in order. The proposer thread owns the batches in flight, and the apply thread reports their
 * execution.
 */
public final class Proposer implements Proposals, OwnBatches, AutoCloseable {
    private static final long TIMEOUT_NANOS = ProposalLimits.REQUEST_TIMEOUT.toNanos();
    private static final String NO_LEADER = "there was no leader";

    private final ProposerIdentity identity;
    private final Forwarder forwarder;
    private final Admission admission;
    private final SlowRequests slow;
    private final WriteTrace.Source traces;
    private final Clock clock;
    private final StepLoop loop;
    private final BatchPolicy policy = BatchPolicy.ofPeer();
    private final WaitingQueue queue;
    /** The batches in flight, oldest first. Only the proposer thread changes it. */
    private final List<InFlight> inFlight = new CopyOnWriteArrayList<>();

    private volatile boolean closed;
    /**
     * Whether the proposer is waiting for the {@link BatchPolicy} to allow the next batch. It then wakes automatically,
     * so a new command must wake it only if that command makes the batch due.
     */
    private volatile boolean paced;

    private long sequence;

    /**
     * @param loop the proposer thread, which must be woken when the leader changes or when sending may resume after a
     *     pause
     */
    public Proposer(
            ProposerIdentity identity,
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

    /** Returns the number of commands not yet batched. */
    public int waiting() {
        return queue.size();
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        long bytes = BatchCodec.size(sent);
        Reason rejection = bytes > ProposalLimits.COMMAND_BYTES_MAX
                ? Reason.TOO_LARGE
                : closed ? Reason.STOPPED : admission.rejection(sent.command());
        if (rejection != null) {
            return CompletableFuture.failedFuture(new UnavailableException(rejection));
        }
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        long deadline = clock.nanoTime() + TIMEOUT_NANOS;
        queue.add(new PendingCommand(sent, requester, (int) bytes, deadline, outcome, traces.begin()));
        if (closed) {
            // The command may have been queued after the final drain.
            queue.failAll(Reason.STOPPED);
        }
        if (!paced || remaining(clock.nanoTime()) == 0) {
            loop.wake();
        }
        return outcome;
    }

    private long remaining(long now) {
        return policy.remaining(forwarder.roundTripNanos(), queue.size(), queue.bytes(), now);
    }

    /** Does the work that is due without blocking, and returns the nanoseconds until more work is due. */
    private long step() {
        if (closed) {
            inFlight.stream().filter(batch -> !batch.done()).forEach(InFlight::stop);
            queue.failAll(Reason.STOPPED);
            return StepLoop.DONE;
        }
        // Batches of other peers are appended even while this peer's own batches are paused.
        forwarder.pump();
        return Math.min(resend(), sendNext());
    }

    /**
     * Resends the batches in flight if necessary. After the first send, client timeouts do not stop the retries,
     * because a copy may be in some Raft log.
     */
    private long resend() {
        long now = clock.nanoTime();
        long wait = ProposalLimits.IDLE_POLL_INTERVAL.toNanos();
        long after = 0;
        for (InFlight batch : inFlight) {
            explain(batch.expire(now), batch.copies() == 0 ? NO_LEADER : "sent, but not committed and applied here");
            if (batch.done()) {
                retire(batch, now);
            } else {
                wait = Math.min(wait, forwarder.send(batch, after));
                after = batch.sequence();
            }
        }
        return wait;
    }

    private void retire(InFlight batch, long now) {
        inFlight.remove(batch);
        policy.completed(
                batch.batch().commands().size(), batch.bytes().length, batch.sinceNanos(), batch.waitingAtEnd(), now);
        InFlight successor = pending(batch.sequence() + 1);
        if (successor != null) {
            successor.predecessorDone(batch);
        }
    }

    private long sendNext() {
        long wait = ProposalLimits.IDLE_POLL_INTERVAL.toNanos();
        paced = false;
        while (true) {
            long now = clock.nanoTime();
            Reason held = hold();
            expire(now, held == null ? Reason.TIMED_OUT : held);
            long remaining = held == null ? remaining(now) : ProposalLimits.POLL_INTERVAL.toNanos();
            if (remaining > 0) {
                paced = held == null;
                return Math.min(wait, remaining);
            }
            List<PendingCommand> commands = queue.takeBatch();
            if (commands.isEmpty()) {
                return wait;
            }
            long after =
                    inFlight.isEmpty() ? 0 : inFlight.get(inFlight.size() - 1).sequence();
            wait = Math.min(wait, forwarder.send(begin(commands), after));
        }
    }

    /**
     * Returns why sending is paused, or null. Without a leader, commands stay queued, where they expire individually
     * and are known not to have been sent.
     */
    private @Nullable Reason hold() {
        Reason held = admission.hold();
        return held == null && !forwarder.knowsLeader() ? Reason.NOT_SENT : held;
    }

    private void expire(long now, Reason reason) {
        explain(
                queue.expire(now, reason),
                reason == Reason.NOT_SENT ? NO_LEADER : "still queued on this peer, " + reason);
    }

    /**
     * Logs why writes timed out.
     *
     * @param late the number of writes that timed out
     */
    private void explain(int late, String reason) {
        if (late > 0) {
            slow.took(
                    TIMEOUT_NANOS,
                    () -> SlowRequests.count(late, "write") + " had no response within "
                            + SlowRequests.millis(TIMEOUT_NANOS) + ": " + reason);
        }
    }

    private InFlight begin(List<PendingCommand> waiting) {
        List<Envelope> commands = waiting.stream().map(PendingCommand::command).toList();
        Batch batch = new Batch(identity.id(), identity.incarnation(), identity.nonce(), ++sequence, commands);
        InFlight next = new InFlight(batch, BatchCodec.encode(batch), waiting, clock.nanoTime());
        policy.sent(commands.size(), next.bytes().length, next.sinceNanos());
        inFlight.add(next);
        CrashPoint.BATCH_MADE.reached();
        return next;
    }

    @Override
    public void applied(Batch batch, BatchResult applied) {
        InFlight current = identity.made(batch) ? pending(batch.sequence()) : null;
        if (current == null) {
            return;
        }
        if (applied instanceof BatchResult.Executed executed) {
            current.executed(executed.outcomes(), queue.size());
            explain(current);
        } else if (applied instanceof BatchResult.Skipped skipped) {
            current.giveUp(failure(skipped.reason()));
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

    private @Nullable InFlight pending(long number) {
        for (InFlight batch : inFlight) {
            if (batch.sequence() == number && !batch.done()) {
                return batch;
            }
        }
        return null;
    }

    private static Reason failure(BatchResult.SkipReason reason) {
        return switch (reason) {
            // The batch was executed in an entry that a snapshot has replaced.
            case DUPLICATE, COVERED -> Reason.OUTCOME_LOST;
            // This process is not, or no longer, a member, so its batches will never be executed.
            case UNKNOWN_ORIGIN, OLD_INCARNATION, CLONED -> Reason.STOPPED;
        };
    }

    @Override
    public void reachedTerm(long term) {
        for (InFlight batch : inFlight) {
            batch.reachedTerm(term);
        }
    }

    @Override
    public void installed(@Nullable DedupEntry row) {
        long executed = row != null && row.incarnation() == identity.incarnation() ? row.sequence() : 0;
        for (InFlight batch : inFlight) {
            if (batch.sequence() <= executed) {
                batch.giveUp(Reason.OUTCOME_LOST);
            }
        }
        loop.wake();
    }

    /** Stops the proposer. Queued commands fail immediately, and the proposer thread fails those in flight. */
    @Override
    public void close() {
        closed = true;
        loop.wake();
        queue.failAll(Reason.STOPPED);
    }

    /** Decides whether commands are accepted and whether they must wait. Called for every command, on any thread. */
    public interface Admission {
        /** Returns the reason to reject the command, or null to accept it. */
        @Nullable
        Reason rejection(Command command);

        /**
         * Returns why sending is paused, or null if it is not. Commands that time out meanwhile fail with this reason.
         */
        @Nullable
        Reason hold();
    }
}

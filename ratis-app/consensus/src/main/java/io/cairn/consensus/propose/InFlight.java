package io.cairn.consensus.propose;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.WriteTrace;
import io.cairn.store.command.Batch;
import io.cairn.store.model.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A batch in flight. Its sequence number and bytes stay the same across retries. Each send of the batch is called a
 * copy. The outcome is known only when the batch is executed. A leader's response, or the lack of one, does not show
 * whether an earlier copy was appended.
 */
final class InFlight {
    /** State of the latest copy. */
    private enum State {
        /** The batch must be sent, because no copy was sent, or the latest copy is not in any Raft log. */
        UNSENT,
        /** The copy was sent and has no response yet. */
        SENT,
        /** The copy is in the Raft log of the leader of its term. */
        APPENDED
    }

    /** @param term the term of the leader that the copy was sent to */
    private record Copy(State state, long term, int number) {}

    private final Batch batch;
    private final byte[] bytes;
    private final List<PendingCommand> waiting;
    private final List<WriteTrace> traces = new ArrayList<>();
    private final long sinceNanos;
    private final AtomicReference<Copy> copy = new AtomicReference<>(new Copy(State.UNSENT, 0, 0));
    private volatile int waitingAtEnd;
    private volatile boolean done;

    InFlight(Batch batch, byte[] bytes, List<PendingCommand> waiting, long sinceNanos) {
        this.sinceNanos = sinceNanos;
        this.batch = batch;
        this.bytes = bytes;
        this.waiting = waiting;
        for (PendingCommand one : waiting) {
            WriteTrace trace = one.trace();
            if (trace != null) {
                trace.batched(waiting.size(), bytes.length);
                traces.add(trace);
            }
        }
    }

    Batch batch() {
        return batch;
    }

    byte[] bytes() {
        return bytes;
    }

    long sequence() {
        return batch.sequence();
    }

    /** Returns the time at which the batch's commands left the queue. */
    long sinceNanos() {
        return sinceNanos;
    }

    /** Returns the command that has waited longest. */
    PendingCommand oldest() {
        return Collections.min(waiting, (a, b) -> Long.signum(a.deadlineNanos() - b.deadlineNanos()));
    }

    private Copy latest() {
        return Objects.requireNonNull(copy.get());
    }

    /** Returns the number of times that the batch was sent. */
    int copies() {
        return latest().number();
    }

    boolean done() {
        return done;
    }

    /** Returns whether a copy must be sent to this term's leader because it has none. */
    boolean needsCopyFor(long term) {
        Copy newest = latest();
        return newest.state() == State.UNSENT || newest.term() < term;
    }

    /** Records that a copy is about to be sent, and returns its number. */
    int sending(long term) {
        int number = latest().number() + 1;
        copy.set(new Copy(State.SENT, term, number));
        traces.forEach(trace -> trace.sent(term));
        return number;
    }

    void appended(int number) {
        traces.forEach(WriteTrace::accepted);
        copy.updateAndGet(c -> c.number() == number ? new Copy(State.APPENDED, c.term(), number) : c);
    }

    /** Records that the copy may have been lost. Resending it is safe. */
    void failed(int number) {
        copy.updateAndGet(c -> c.number() == number && c.state() == State.SENT ? lost(c) : c);
    }

    /**
     * Records that an entry of the given term was applied before this batch was executed. Copies from earlier terms can
     * then no longer be committed.
     */
    void reachedTerm(long term) {
        copy.updateAndGet(c -> c.term() < term ? lost(c) : c);
    }

    /**
     * Called when the preceding batch is done and will not be sent again. The leader appends this batch's copy only
     * after the preceding batch. If the preceding batch never reached that leader's Raft log, the leader would wait
     * forever, so the copy is resent.
     */
    void predecessorDone(InFlight predecessor) {
        Copy before = predecessor.latest();
        copy.updateAndGet(c -> {
            boolean released = before.state() == State.APPENDED && before.term() == c.term();
            return c.state() == State.SENT && !released ? lost(c) : c;
        });
    }

    private static Copy lost(Copy c) {
        return new Copy(State.UNSENT, c.term(), c.number());
    }

    /**
     * Returns the number of commands that were queued when this batch was executed, before its own clients could send
     * again.
     */
    int waitingAtEnd() {
        return waitingAtEnd;
    }

    /** @param queued the number of commands that wait for later batches */
    void executed(List<Outcome> outcomes, int queued) {
        waitingAtEnd = queued;
        done = true;
        traces.forEach(WriteTrace::applied);
        for (int i = 0; i < outcomes.size(); i++) {
            waiting.get(i).outcome().complete(outcomes.get(i));
        }
    }

    /** Fails all commands, because the batch will not be executed here, or its outcomes are unavailable. */
    void giveUp(UnavailableException.Reason reason) {
        done = true;
        waiting.forEach(w -> w.fail(reason));
    }

    /** Fails all commands at shutdown. Their outcome is unknown unless no copy was ever sent. */
    void stop() {
        giveUp(latest().number() == 0 ? UnavailableException.Reason.STOPPED : UnavailableException.Reason.TIMED_OUT);
    }

    /**
     * Times out expired commands. The batch stays in flight, unless it was never sent. In that case it is in no Raft
     * log, and it is done when its last command has timed out. Call only on the proposer thread.
     *
     * @return the number of commands that this call timed out
     */
    int expire(long nowNanos) {
        int expired = 0;
        for (PendingCommand w : waiting) {
            if (w.expired(nowNanos) && w.fail(UnavailableException.Reason.TIMED_OUT)) {
                expired++;
            }
        }
        if (latest().number() == 0 && waiting.stream().allMatch(w -> w.outcome().isDone())) {
            done = true;
        }
        return expired;
    }
}

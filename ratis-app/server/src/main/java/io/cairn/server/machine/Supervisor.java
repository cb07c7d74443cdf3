package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.model.CallId;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives operators a way out of a command that stops or blocks every peer: names it, shows where it is stuck, and skips it
 * on request.
 */
public final class Supervisor implements StateMachine {
    /**
     * How often to look for a stuck command. All writes wait while a command runs, and a healthy one takes
     * microseconds.
     */
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** Enough to recognize a command in a message. */
    private static final int BYTES_SHOWN = 64;

    private static final Logger LOG = LoggerFactory.getLogger(Supervisor.class);

    private record Running(CallId id, String kind, Bytes subject, Thread thread) {
        String describe() {
            Bytes shown =
                    Bytes.unsafeWrap(Arrays.copyOf(subject.unsafeArray(), Math.min(subject.length(), BYTES_SHOWN)));
            return "the " + kind + " '" + shown + "' in Raft log entry " + id.index();
        }

        String advice() {
            return "if no peer gets past it, start all with a fixed state machine or with --skip-command=" + id
                    + " (docs/state-machines.md)";
        }
    }

    private final StateMachine machine;
    private final Set<CallId> skipped;
    private CallId next = new CallId(0, 0);
    private volatile @Nullable Running running;
    private @Nullable CallId seen;
    private @Nullable CallId reported;

    public Supervisor(StateMachine machine, Set<CallId> skipped) {
        this.machine = machine;
        this.skipped = skipped;
    }

    /** Announces the next command or timer. Apply thread only. */
    public void begins(CallId id) {
        next = id;
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        return supervise("command", command, () -> machine.apply(command, transaction));
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        supervise("timer", id, () -> {
            machine.onTimer(id, transaction);
            return id;
        });
    }

    private Bytes supervise(String kind, Bytes subject, Supplier<Bytes> method) {
        Running call = new Running(next, kind, subject, Thread.currentThread());
        if (skipped.contains(next)) {
            LOG.warn("skipping {}, as --skip-command says", call.describe());
            throw new Rejection("an operator had this " + kind + " skipped");
        }
        running = call;
        try {
            return method.get();
        } catch (VirtualMachineError e) {
            throw new InternalError(e + " in " + call.describe() + "; " + call.advice(), e);
        } finally {
            running = null;
        }
    }

    /** Logs the stack of a call that was also running at the last check, once. Call every {@link #CHECK_INTERVAL}. */
    void check() {
        Running call = running;
        if (call != null && call.id().equals(seen) && !call.id().equals(reported)) {
            reported = call.id();
            Throwable stack = new Throwable("the state machine is here");
            stack.setStackTrace(call.thread().getStackTrace());
            LOG.warn("{} has blocked all writes for more than a second; {}", call.describe(), call.advice(), stack);
        }
        seen = call == null ? null : call.id();
    }

    @Override
    public String name() {
        return machine.name();
    }

    @Override
    public int version() {
        return machine.version();
    }
}

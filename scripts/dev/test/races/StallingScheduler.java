import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;
import java.util.regex.Pattern;
import org.pastalab.fray.core.ThreadContext;
import org.pastalab.fray.core.concurrency.operations.LockLockOperation;
import org.pastalab.fray.core.concurrency.operations.MemoryOperation;
import org.pastalab.fray.core.concurrency.operations.Operation;
import org.pastalab.fray.core.randomness.Randomness;
import org.pastalab.fray.core.scheduler.Scheduler;

/**
 * Runs threads in random order, and runs the test thread only when no other thread can run. In each step of the race,
 * it may stall one thread for several steps. Fray's built-in schedulers are unsuitable because they mostly explore
 * server startup and the JDK's locks, and never let a timeout expire while a thread is runnable.
 */
final class StallingScheduler extends Scheduler {
    /** Matches the code that handles terms, votes and roles. Threads are stalled only in this code. */
    private static final Pattern PROTOCOL = Pattern.compile(
            "org.apache.ratis.server.impl.(RaftServerImpl|LeaderElection|ServerState.initElection).*"
                    + "|io.cairn.consensus.ratis.(RatisServer|workaround.(RaftCall|LeaderRequests|RatisFollower|ElectionTimer|VoteDecision|VoterRole)).*");

    /**
     * The approximate number of source lines in {@link #PROTOCOL} that take a lock during an election. Each step stalls
     * a thread after a random number of such lines, up to this limit. A step that executes fewer lines may therefore
     * stall no thread.
     */
    private static final int LOCKING_LINES = 20;

    /**
     * Like {@link #LOCKING_LINES}, but also counts lines that access a volatile field. Few runs stall at such lines,
     * because most races involve locks.
     */
    private static final int SHARING_LINES = 60;

    /** One in this many races may also stall a thread at a volatile field. */
    private static final int RACES_PER_SHARING = 4;

    private static final int STALL_STEPS_MAX = 4;

    /** @param until the first step in which the thread may perform the operation */
    private record Pending(Operation operation, int until) {}

    /** The lines that threads have executed in one step, and the number of lines after which a thread is stalled. */
    private record Lines(Set<StackTraceElement> passed, int beforeStall) {
        boolean isPast() {
            return passed.size() > beforeStall;
        }
    }

    private final SplittableRandom random;
    private final IntSupplier step;
    private final boolean countsVolatiles;
    private final Map<ThreadContext, Pending> pending = new HashMap<>();
    private final Map<Integer, Lines> linesByStep = new HashMap<>();
    private final List<String> stalls = new ArrayList<>();
    private ThreadContext running;

    /** @param step the race's current step, or 0 while no thread may be stalled */
    StallingScheduler(Randomness frays, SplittableRandom random, IntSupplier step) {
        super(frays);
        this.random = random;
        this.step = step;
        this.countsVolatiles = random.nextInt(RACES_PER_SHARING) == 0;
    }

    @Override
    public ThreadContext scheduleNextOperation(List<ThreadContext> ready, Collection<ThreadContext> all) {
        List<ThreadContext> others = new ArrayList<>();
        ThreadContext fallback = ready.get(0);
        for (ThreadContext thread : ready) {
            if (thread.getIndex() == 0) {
                fallback = thread;
            } else if (!isStalled(thread)) {
                others.add(thread);
            }
        }
        if (others.isEmpty()) {
            running = fallback;
        } else if (!others.contains(running) || running.getPendingOperation() instanceof LockLockOperation) {
            // Thread switches are slow, so switch only at a lock or when the running thread cannot continue.
            running = others.get(random.nextInt(others.size()));
        }
        return running;
    }

    private boolean isStalled(ThreadContext thread) {
        int now = step.getAsInt();
        if (now == 0) {
            return false;
        }
        Pending known = pending.get(thread);
        if (known == null || known.operation() != thread.getPendingOperation()) {
            known = new Pending(thread.getPendingOperation(), now + drawStall(thread, now));
            pending.put(thread, known);
        }
        return now < known.until();
    }

    /**
     * Returns the number of steps to stall the thread, or 0. Each line counts once per step, because most stalls would
     * otherwise be in getters and loops.
     */
    private int drawStall(ThreadContext thread, int now) {
        int most = countsVolatiles ? SHARING_LINES : LOCKING_LINES;
        Lines lines = linesByStep.computeIfAbsent(now, any -> new Lines(new HashSet<>(), random.nextInt(most)));
        Operation operation = thread.getPendingOperation();
        boolean counts = operation instanceof LockLockOperation || countsVolatiles && operation instanceof MemoryOperation;
        if (lines.isPast() || !counts) {
            return 0;
        }
        Optional<StackTraceElement> line = Arrays.stream(thread.getThread().getStackTrace())
                .filter(frame -> PROTOCOL.matcher(frame.getClassName() + "." + frame.getMethodName()).matches())
                .findFirst();
        line.ifPresent(lines.passed()::add);
        if (!lines.isPast()) {
            return 0;
        }
        int steps = random.nextInt(1, STALL_STEPS_MAX + 1);
        stalls.add("stalled in step " + now + ", for " + steps + ": " + line.orElseThrow());
        return steps;
    }

    List<String> stalls() {
        return stalls;
    }

    @Override
    public Scheduler nextIteration(Randomness frays) {
        return this;
    }
}

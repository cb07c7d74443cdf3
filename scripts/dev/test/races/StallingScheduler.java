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
 * Runs threads in random order, and the test's own only when no other can run. In each step of the race it may stall
 * one thread for some steps. Fray's own schedulers spend their choices on the server's start and on the JDK's
 * locks, and let no timeout pass while a thread is ready.
 */
final class StallingScheduler extends Scheduler {
    /** The code that decides about terms, votes and roles. A thread is stalled at one of its lines. */
    private static final Pattern PROTOCOL = Pattern.compile(
            "org.apache.ratis.server.impl.(RaftServerImpl|LeaderElection|ServerState.initElection).*"
                    + "|io.cairn.consensus.ratis.(RatisServer|workaround.(RaftCall|LeaderRequests|RatisFollower|ElectionTimer|VoteDecision|VoterRole)).*");

    /** About as many of those lines as take a lock in an election. A step that passes fewer may go without a stall. */
    private static final int LOCKING_LINES = 20;

    /** The same, with the lines that access a volatile field. Most races are at locks, so few count these. */
    private static final int SHARING_LINES = 60;

    private static final int RACES_PER_SHARING = 4;
    private static final int STALL_STEPS_MAX = 4;

    /** @param until the first step in which the thread may perform the operation */
    private record Pending(Operation operation, int until) {}

    /** The lines that threads have passed in one step, and how many they pass before one of them is stalled. */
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
            // A switch of threads is slow, so there is none at other operations, except by a stall.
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

    /** Lines count once in a step, or most stalls would be in getters and loops. */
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

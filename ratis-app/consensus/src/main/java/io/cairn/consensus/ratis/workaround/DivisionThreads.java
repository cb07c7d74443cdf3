package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLogBase;
import org.apache.ratis.util.Daemon;

/** Watches the threads of a Ratis 3.3.0 division, and terminates those that do not notice that it is closing. */
public final class DivisionThreads {
    private static final String LEADER = "-LeaderStateImpl";
    private static final String APPLY = "-StateMachineUpdater";
    private static final String LOG_WRITER = "-SegmentedRaftLogWorker";
    private static final String LOG_WRITER_QUEUE = "org.apache.ratis.util.DataBlockingQueue";

    /**
     * The interval at which the log writer's state is checked. It is negligible compared with the time that closing a
     * division takes.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private DivisionThreads() {}

    /**
     * Reports any running thread of the division that later dies of an exception, such as the thread that commits entries
     * on a leader. Ratis would carry on without it. Threads of other classes are skipped, because a thread that one of
     * Ratis' threads happens to start inherits its group.
     */
    public static void watch(Division division, BiConsumer<String, Throwable> failed) {
        ThreadGroup group = division.getThreadGroup();
        Thread[] threads = new Thread[2 * group.activeCount() + 1];
        Arrays.stream(threads, 0, group.enumerate(threads))
                .filter(Daemon.class::isInstance)
                .forEach(thread -> thread.setUncaughtExceptionHandler(
                        (dead, cause) -> failed.accept("Ratis' thread " + dead.getName(), cause)));
    }

    /**
     * Interrupts the thread that commits entries on a leader. That thread notices the end of its term only after Ratis'
     * election timeout, so it would outlive a peer that an embedding application has closed. Call after the division
     * has been closed.
     */
    public static void stopLeader(Division division) {
        named(division, LEADER).forEach(Thread::interrupt);
    }

    /**
     * Interrupts the thread that writes the Raft log. That thread waits up to one second for each task, and closing the
     * division waits for the thread, which delays every snapshot install and every shutdown. An interrupt during a
     * write would close the segment's channel. The thread is therefore interrupted only while it waits for a task, and
     * only once the Raft log accepts no more tasks. Call just before the division is closed.
     *
     * @return the polls, which the caller cancels after the close
     */
    public static Future<?> stopLogWriter(Division division, Scheduler timer) {
        RaftLogBase raftLog = (RaftLogBase) division.getRaftLog();
        List<Thread> writers = named(division, LOG_WRITER);
        return timer.every(POLL_INTERVAL, () -> {
            if (!raftLog.isOpened()) {
                writers.stream().filter(DivisionThreads::waitsForTask).forEach(Thread::interrupt);
            }
        });
    }

    private static boolean waitsForTask(Thread thread) {
        return thread.getState() == Thread.State.TIMED_WAITING
                && Arrays.stream(thread.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().equals(LOG_WRITER_QUEUE));
    }

    static List<Thread> applyThreads(Division division) {
        return named(division, APPLY);
    }

    /**
     * Finds a division's threads by name, which begins with the member id. Not all of them are in the division's thread
     * group.
     */
    private static List<Thread> named(Division division, String suffix) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(division.getMemberId() + suffix))
                .toList();
    }
}

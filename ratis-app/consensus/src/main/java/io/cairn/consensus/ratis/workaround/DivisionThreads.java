package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLogBase;

/** Terminates the threads of a Ratis 3.3.0 division that do not notice that it is closing. */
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
     * @param timer a scheduler that the caller closes after the division
     */
    public static void stopLogWriter(Division division, Scheduler timer) {
        RaftLogBase raftLog = (RaftLogBase) division.getRaftLog();
        List<Thread> writers = named(division, LOG_WRITER);
        timer.every(POLL_INTERVAL, () -> {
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

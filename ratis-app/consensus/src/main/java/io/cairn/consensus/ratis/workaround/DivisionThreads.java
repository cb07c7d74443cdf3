package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.raftlog.RaftLogBase;

/** Ends the threads of a Ratis 3.3.0 division that do not notice that it is closing. */
public final class DivisionThreads {
    private static final String LEADER = "-LeaderStateImpl";
    private static final String APPLY = "-StateMachineUpdater";
    private static final String LOG_WRITER = "-SegmentedRaftLogWorker";
    private static final String LOG_WRITER_QUEUE = "org.apache.ratis.util.DataBlockingQueue";

    /** Negligible beside the rest of a close. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private DivisionThreads() {}

    /**
     * The thread that commits entries as the leader notices that its term has ended only after Ratis' election timeout, so it would outlive
     * a peer that an embedding program has closed. Call after the division has been closed.
     */
    public static void stopLeader(Division division) {
        named(division, LEADER).forEach(Thread::interrupt);
    }

    /**
     * The thread that writes the Raft log waits a second for each task, and a close waits for that thread, which delays every snapshot install
     * and every shutdown. An interrupt during a write would close the segment's channel. So the thread is interrupted only while it waits for
     * a task, and only once the Raft log accepts no more. Call just before the division is closed.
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

    /** The name of a division's thread begins with its member id. Not all of them are in its thread group. */
    private static List<Thread> named(Division division, String suffix) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith(division.getMemberId() + suffix))
                .toList();
    }
}

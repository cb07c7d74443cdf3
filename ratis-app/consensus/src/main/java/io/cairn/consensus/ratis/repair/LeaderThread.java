package io.cairn.consensus.ratis.repair;

import java.util.Arrays;
import org.apache.ratis.server.RaftServer.Division;

/**
 * The thread on which Ratis 3.3.0 commits entries as the leader. It notices that its term has ended only after Ratis'
 * election timeout, so it would outlive a peer that an embedding program has closed.
 */
public final class LeaderThread {
    private static final String NAME = "-LeaderStateImpl";

    private LeaderThread() {}

    /** Call after the division has been closed. Other threads in its group may belong to the program. */
    public static void stop(Division division) {
        ThreadGroup group = division.getThreadGroup();
        Thread[] threads = new Thread[2 * group.activeCount()];
        Arrays.stream(threads, 0, group.enumerate(threads))
                .filter(thread -> thread.getName().equals(division.getMemberId() + NAME))
                .forEach(Thread::interrupt);
    }
}

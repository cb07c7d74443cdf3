package io.cairn.consensus.ratis.repair;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.function.CheckedSupplier;

/**
 * Lets a follower reply on the thread that has synced the entries, or that has received a heartbeat. Ratis 3.3.0 wakes
 * another thread for each reply, which takes longer than the reply. Its other tasks may block, and keep their threads.
 */
public final class ReplyExecutor extends AbstractExecutorService {
    private static final ThreadLocal<Boolean> REPLIES = ThreadLocal.withInitial(() -> false);

    private final ExecutorService others;

    ReplyExecutor(ExecutorService others) {
        this.others = others;
    }

    /** Replaces a division's executor, unless the JVM does not allow that; {@link ApplySignal} then warns. */
    public static void install(Division division) {
        try {
            RatisInternals.get().wrapServerExecutor(division, ReplyExecutor::new);
        } catch (IllegalAccessException denied) {
            // The replies are only a little slower.
        }
    }

    /** Call on the thread that writes the Raft log, whose only tasks for the executor are replies. */
    public static void replyOnLogThread() {
        REPLIES.set(true);
    }

    /** Hands a heartbeat to Ratis, which then replies on the calling thread. */
    static <T> T replyAtOnce(CheckedSupplier<T, IOException> heartbeat) throws IOException {
        REPLIES.set(true);
        try {
            return heartbeat.get();
        } finally {
            REPLIES.set(false);
        }
    }

    @Override
    public void execute(Runnable task) {
        if (REPLIES.get()) {
            task.run();
        } else {
            others.execute(task);
        }
    }

    @Override
    public void shutdown() {
        others.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return others.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return others.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return others.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return others.awaitTermination(timeout, unit);
    }
}

package io.cairn.log.ratis.repair;

import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer.Division;

/**
 * Lets a follower reply to an append on the thread that completes it. Ratis 3.3.0 hands every reply to a thread pool,
 * which costs more than building it. The reply waits at most a second for the log's lock.
 *
 * <p>A leader keeps the pool, because it makes a blocking call there when it transfers leadership. Ratis waits for all
 * other tasks anyway.
 */
public final class InlineReplies extends AbstractExecutorService {
    private final ExecutorService pool;
    private final BooleanSupplier follows;

    InlineReplies(ExecutorService pool, BooleanSupplier follows) {
        this.pool = pool;
        this.follows = follows;
    }

    /** Replaces the server executor of a division. */
    public static void install(Division division) {
        ExecutorService pool = (ExecutorService) RatisInternals.call(division, "getServerExecutor");
        RatisInternals.set(division, "serverExecutor", new InlineReplies(pool, division.getInfo()::isFollower));
    }

    @Override
    public void execute(Runnable task) {
        if (follows.getAsBoolean()) {
            task.run();
        } else {
            pool.execute(task);
        }
    }

    @Override
    public void shutdown() {
        pool.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
        return pool.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return pool.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return pool.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return pool.awaitTermination(timeout, unit);
    }
}

package io.cairn.consensus.transport;

import io.cairn.tls.endpoint.TlsEndpoint;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.util.concurrent.FastThreadLocal;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads that serve clients. A response is built on the loop that read its request. One of the loops also runs the
 * proposer, which batches writes, and handles the calls to other peers. Sharing the loops saves thread switches, and
 * the responses of a batch leave in one system call per connection.
 */
public final class EventLoops implements AutoCloseable {
    private static final FastThreadLocal<Executor> CURRENT = new FastThreadLocal<>();

    /** The event loops, one for every two cores. The other cores are left to the Raft log, the store and the JIT. */
    private final EventLoopGroup group =
            Sockets.loops("client-io", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

    /** Starts the threads. */
    public EventLoops() {
        group.forEach(loop -> loop.execute(() -> CURRENT.set(loop)));
    }

    /** Returns the loop that runs the caller, or null on any other thread. */
    public static @Nullable Executor current() {
        return CURRENT.getIfExists();
    }

    /**
     * Runs a task after the caller's event loop has read the data that is available on its sockets. On any other
     * thread, runs the task immediately.
     */
    public static void afterReading(Runnable task) {
        Executor loop = current();
        if (loop == null) {
            task.run();
        } else {
            loop.execute(task);
        }
    }

    public EventLoopGroup group() {
        return group;
    }

    /** Returns the type of listening socket that fits {@link #group}. */
    public Class<? extends ServerChannel> listenerType() {
        return Sockets.listenerType();
    }

    /**
     * Returns a transport that runs on one of the loops. Closing it terminates that loop, so close the client port
     * first.
     */
    public PeerTransport transport(@Nullable TlsEndpoint tls) {
        return new PeerTransport(group.next(), tls);
    }

    /** Shuts down the threads without waiting for them to terminate. */
    @Override
    public void close() {
        group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}

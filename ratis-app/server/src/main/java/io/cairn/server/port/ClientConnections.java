package io.cairn.server.port;

import io.cairn.server.budget.PortBudgets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Tracks client connections, so that a peer can appear paused or dead while its JVM keeps running. Thread-safe. */
public final class ClientConnections {
    /**
     * How long to wait for an event loop to apply a change of state. Event loops never block, so this timeout matters
     * only if the whole machine stalls.
     */
    private static final long DONE_TIMEOUT_SECONDS = 60;

    private final PortBudgets budgets;
    private final int messageBytesMax;
    private final Set<Channel> channels = ConcurrentHashMap.newKeySet();
    private volatile State state = State.SERVED;

    /** The state of all connections, including new ones. */
    public enum State {
        SERVED,
        /** Open, but nothing is read or written. */
        SILENT,
        CLOSED
    }

    /** @param messageBytesMax the longest message that gRPC reads */
    ClientConnections(PortBudgets budgets, int messageBytesMax) {
        this.budgets = budgets;
        this.messageBytesMax = messageBytesMax;
    }

    /** Charges a newly accepted connection to the port's memory budgets. Call on the channel's event loop. */
    void admit(Channel channel, boolean tls) {
        budgets.admit(channel, tls);
    }

    int messageBytesMax() {
        return messageBytesMax;
    }

    /** Call on the channel's event loop. */
    void add(Channel channel) {
        channels.add(channel);
        channel.closeFuture().addListener(closed -> channels.remove(channel));
        if (state != State.SERVED) {
            channel.eventLoop().execute(() -> update(channel));
        }
    }

    /** Blocks until the state is in effect. Do not call on an event loop. */
    public void set(State next) {
        state = next;
        for (Channel channel : channels) {
            channel.eventLoop()
                    .submit(() -> update(channel))
                    .awaitUninterruptibly(DONE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void update(Channel channel) {
        State now = state;
        ChannelPipeline pipeline = channel.pipeline();
        boolean silent = pipeline.get(Silence.class) != null;
        if (now != State.SERVED && !silent) {
            pipeline.addFirst(new Silence());
            channel.config().setAutoRead(false);
        } else if (now == State.SERVED && silent) {
            pipeline.remove(Silence.class);
            channel.config().setAutoRead(true);
            channel.flush();
        }
        if (now == State.CLOSED && channel.isOpen()) {
            // Bypass HTTP/2, which would send GOAWAY and wait for calls to end.
            pipeline.firstContext().close();
        }
    }

    private static final class Silence extends ChannelOutboundHandlerAdapter {
        @Override
        public void read(ChannelHandlerContext ctx) {}

        @Override
        public void flush(ChannelHandlerContext ctx) {}
    }
}

package io.cairn.server.port.http;

import io.cairn.server.budget.ConnectionMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.concurrent.TimeUnit;

/**
 * Charges the bytes that wait to be written to the socket, and closes the connection of a client that stops reading its
 * response. Netty's {@code WriteTimeoutHandler} times each write from when it is queued, which would fail a long
 * response to a slow client. This handler only requires the client to make progress.
 */
final class WriteTimeout extends ChannelOutboundHandlerAdapter {
    /**
     * The maximum size of the pieces in which a response is written. A client must read at least one piece every
     * {@link #SECONDS} seconds.
     */
    static final int CHUNK_BYTES = 32 << 10;

    static final long SECONDS = 5;

    private final ConnectionMemory memory;
    private int pending;
    private boolean taken;
    private boolean watching;

    WriteTimeout(ConnectionMemory memory) {
        this.memory = memory;
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object chunk, ChannelPromise promise) {
        pending++;
        int bytes = chunk instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
        memory.charge(memory.responses(), bytes);
        ctx.write(chunk, promise.unvoid()).addListener(done -> {
            memory.responses().release(bytes);
            pending--;
            taken = true;
        });
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        ctx.flush();
        // Most responses fit into the socket buffer and need no timer.
        if (pending > 0 && !watching) {
            watching = true;
            schedulePoll(ctx);
        }
    }

    private void schedulePoll(ChannelHandlerContext ctx) {
        taken = false;
        ctx.executor().schedule(() -> poll(ctx), SECONDS, TimeUnit.SECONDS);
    }

    private void poll(ChannelHandlerContext ctx) {
        if (pending == 0) {
            watching = false;
        } else if (taken) {
            schedulePoll(ctx);
        } else {
            ctx.close();
        }
    }
}

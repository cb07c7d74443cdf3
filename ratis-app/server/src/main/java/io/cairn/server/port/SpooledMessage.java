package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.Spool;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2FrameWriter;
import io.netty.handler.codec.http2.Http2RemoteFlowController.FlowControlled;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC message that is read from its spool only as fast as the client's window and socket take it. Event loop only.
 */
final class SpooledMessage implements FlowControlled {
    private final Http2FrameWriter frames;
    private final int streamId;
    private final Spool.Reader message;
    private final ConnectionMemory memory;
    private final ChannelPromise promise;
    private final ByteBuffer prefix;
    private final IntConsumer progress;
    private @Nullable ChannelFuture lastWrite;

    /**
     * @param progress a callback that receives the size of each frame
     * @param promise the promise to complete when the whole message is written, or the stream has closed
     */
    SpooledMessage(
            Http2FrameWriter frames,
            int streamId,
            Spool.Reader message,
            ConnectionMemory memory,
            IntConsumer progress,
            ChannelPromise promise) {
        this.frames = frames;
        this.streamId = streamId;
        this.message = message;
        this.memory = memory;
        this.promise = promise;
        this.prefix = ByteBuffer.allocate(InboundStream.PREFIX_BYTES).putInt(1, Math.toIntExact(message.remaining()));
        this.progress = progress;
    }

    @Override
    public int size() {
        return prefix.remaining() + (int) message.remaining();
    }

    @Override
    public void write(ChannelHandlerContext ctx, int allowedBytes) {
        int bytes = Math.min(allowedBytes, size());
        if (bytes == 0) {
            return;
        }
        ByteBuf frame = read(ctx, bytes);
        memory.charge(memory.responses(), bytes);
        progress.accept(bytes);
        ConnectionMemory.Transfer unwritten = memory.begin(memory.responses().budget());
        lastWrite = frames.writeData(ctx, streamId, frame, 0, false, ctx.newPromise())
                .addListener(done -> {
                    unwritten.end();
                    memory.responses().release(bytes);
                });
    }

    private ByteBuf read(ChannelHandlerContext ctx, int bytes) {
        ByteBuf frame = ctx.alloc().buffer(bytes, bytes);
        try {
            while (prefix.hasRemaining() && frame.isWritable()) {
                frame.writeByte(prefix.get());
            }
            message.readFully(frame.nioBuffer(frame.writerIndex(), frame.writableBytes()));
            return frame.writerIndex(bytes);
        } catch (RuntimeException e) {
            frame.release();
            throw e;
        }
    }

    @Override
    public void writeComplete() {
        if (lastWrite != null) {
            lastWrite.addListener(done -> {
                if (done.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(done.cause());
                }
            });
        }
    }

    @Override
    public void error(ChannelHandlerContext ctx, Throwable cause) {
        promise.tryFailure(cause);
    }

    @Override
    public boolean merge(ChannelHandlerContext ctx, FlowControlled next) {
        return false;
    }
}

package io.cairn.consensus.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The wire format. Each side first sends {@link #PREFACE}, then frames: the body's length (4 bytes, big-endian), the
 * type (1), the id (4) and the body. Also sends keep-alives and closes a silent connection.
 */
final class FrameCodec extends ByteToMessageDecoder {
    /** "CAIRN/2\n" in ASCII.  */
    static final long PREFACE = 0x434149524E2F320AL;

    static final int HEADER_BYTES = 9;

    private boolean prefaceRead;

    FrameCodec() {
        // While a large frame arrives, Netty's default cumulator would copy the received bytes each time its buffer
        // grows.
        setCumulator(COMPOSITE_CUMULATOR);
    }

    /** Adds framing to a connection that is not yet active. */
    static void addTo(ChannelPipeline pipeline) {
        pipeline.addLast(
                new IdleStateHandler(
                        TransportLimits.SILENCE_MAX.toMillis(),
                        TransportLimits.KEEP_ALIVE_INTERVAL.toMillis(),
                        0,
                        TimeUnit.MILLISECONDS),
                new FrameCodec());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        ctx.writeAndFlush(ctx.alloc().ioBuffer(Long.BYTES).writeLong(PREFACE));
        ctx.fireChannelActive();
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (!prefaceRead) {
            readPreface(in);
        } else if (in.readableBytes() >= HEADER_BYTES) {
            readFrame(in, out);
        }
    }

    private void readPreface(ByteBuf in) {
        if (in.readableBytes() >= Long.BYTES) {
            prefaceRead = in.readLong() == PREFACE;
            if (!prefaceRead) {
                throw corrupt(
                        in, "the other side does not speak Cairn's peer protocol; check its port, TLS and version");
            }
        }
    }

    private static void readFrame(ByteBuf in, List<Object> out) {
        long length = in.getUnsignedInt(in.readerIndex());
        if (length > TransportLimits.MESSAGE_BYTES_MAX) {
            throw corrupt(in, "a message of " + length + " bytes is too large");
        }
        if (in.readableBytes() >= HEADER_BYTES + length) {
            in.skipBytes(Integer.BYTES);
            Frame frame = new Frame(in.readByte(), in.readInt(), new byte[(int) length]);
            in.readBytes(frame.body());
            if (frame.type() != Frame.KEEP_ALIVE) {
                out.add(frame);
            }
        }
    }

    /** Discards the unread input, which would otherwise be decoded when the connection closes. */
    private static CorruptedFrameException corrupt(ByteBuf in, String reason) {
        in.skipBytes(in.readableBytes());
        return new CorruptedFrameException(reason);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (!(event instanceof IdleStateEvent idle)) {
            super.userEventTriggered(ctx, event);
        } else if (idle.state() == IdleState.WRITER_IDLE) {
            FrameWriter.send(ctx.channel(), new Frame(Frame.KEEP_ALIVE, 0, new byte[0]));
        } else {
            ctx.fireExceptionCaught(
                    new IOException("the connection was silent for " + TransportLimits.SILENCE_MAX.toSeconds() + " s"));
        }
    }
}

package io.cairn.server.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.concurrent.TimeUnit;

/**
 * Lets the acknowledgement of an HTTP/2 ping leave with the next response. grpc-go pings after nearly every response to
 * estimate the bandwidth, and a packet for each acknowledgement would cost both sides a system call. Event loop only.
 */
final class PingAcks extends ChannelOutboundHandlerAdapter {
    /** Far below any keepalive timeout. */
    static final long DELAY_MILLIS = 10;

    /** The offset of a frame's type (RFC 9113, section 4.1). The server itself pings once in hours. */
    private static final int TYPE_OFFSET = 3;

    private static final int FRAME_BYTES =
            Http2CodecUtil.FRAME_HEADER_LENGTH + Http2CodecUtil.PING_FRAME_PAYLOAD_LENGTH;

    private boolean hasPing;
    private boolean hasOthers;
    private boolean scheduled;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf frame && isPing(frame)) {
            hasPing = true;
        } else {
            hasOthers = true;
        }
        ctx.write(message, promise);
    }

    /** Content may look like this too, but it follows the header of its own frame, and so is not delayed. */
    private static boolean isPing(ByteBuf frame) {
        return frame.readableBytes() == FRAME_BYTES
                && frame.getByte(frame.readerIndex() + TYPE_OFFSET) == Http2FrameTypes.PING;
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (hasOthers || !hasPing) {
            send(ctx);
        } else if (!scheduled) {
            scheduled = true;
            ctx.executor().schedule(() -> delayEnded(ctx), DELAY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void delayEnded(ChannelHandlerContext ctx) {
        scheduled = false;
        send(ctx);
    }

    private void send(ChannelHandlerContext ctx) {
        hasPing = false;
        hasOthers = false;
        ctx.flush();
    }
}

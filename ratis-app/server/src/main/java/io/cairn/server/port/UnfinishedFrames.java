package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import org.jspecify.annotations.Nullable;

/**
 * Charges the connection for the memory that Netty's HTTP/2 codec holds between two reads. That memory consists of
 * incomplete inbound frames and header blocks, and of outbound control frames and trailers that the client has not
 * read. Netty does not expose these sizes, so this handler follows the frame boundaries (RFC 9113, section 4.1) ahead
 * of the codec. Event loop only.
 */
final class UnfinishedFrames extends ChannelInboundHandlerAdapter {
    private static final int PREFACE_BYTES = 24;

    /**
     * The number of unwritten bytes that this handler does not charge. This allowance covers data frames, which are
     * already charged as responses, and which are written only until the socket's buffer is full.
     */
    private static final long UNWRITABLE_FREE_BYTES = 64 << 10;

    private final ConnectionMemory memory;
    private final byte[] header = new byte[Http2CodecUtil.FRAME_HEADER_LENGTH];
    private int headerBytes;
    private int payloadLeft = PREFACE_BYTES;
    private int frameBytes;
    private long headerBlockBytes;
    private int lastReadCapacity;
    private boolean progressed;
    private long charged;
    private ConnectionMemory.@Nullable Transfer transfer;

    UnfinishedFrames(ConnectionMemory memory) {
        this.memory = memory;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object read) {
        if (read instanceof ByteBuf bytes) {
            lastReadCapacity = bytes.capacity();
            follow(bytes);
        }
        ctx.fireChannelRead(read);
    }

    private void follow(ByteBuf bytes) {
        for (int at = bytes.readerIndex(); at < bytes.writerIndex(); ) {
            if (payloadLeft > 0) {
                int skipped = Math.min(payloadLeft, bytes.writerIndex() - at);
                payloadLeft -= skipped;
                at += skipped;
            } else {
                header[headerBytes++] = bytes.getByte(at++);
                if (headerBytes == header.length) {
                    beginFrame();
                }
            }
        }
    }

    private void beginFrame() {
        headerBytes = 0;
        frameBytes = (header[0] & 0xFF) << 16 | (header[1] & 0xFF) << 8 | header[2] & 0xFF;
        payloadLeft = frameBytes;
        boolean headers = header[3] == Http2FrameTypes.HEADERS || header[3] == Http2FrameTypes.CONTINUATION;
        boolean continues = header[3] == Http2FrameTypes.CONTINUATION;
        headerBlockBytes = !headers ? 0 : continues ? headerBlockBytes + frameBytes : frameBytes;
        progressed |= !continues;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        ctx.fireChannelReadComplete();
        long held = unfinishedBytes() + Math.max(0, ctx.channel().bytesBeforeWritable() - UNWRITABLE_FREE_BYTES);
        if (held > charged) {
            memory.charge(memory.buffers(), held - charged);
        } else if (held < charged) {
            memory.buffers().release(charged - held);
        }
        charged = held;
        time(held > 0);
    }

    private long unfinishedBytes() {
        boolean inFrame = payloadLeft > 0 || headerBytes > 0;
        boolean inHeaderBlock = headerBlockBytes > 0 && (inFrame || (header[4] & Http2Flags.END_HEADERS) == 0);
        return (inFrame ? lastReadCapacity + frameBytes - payloadLeft : 0) + (inHeaderBlock ? headerBlockBytes : 0);
    }

    private void time(boolean holding) {
        if (transfer == null) {
            transfer = holding ? memory.begin(memory.buffers().budget()) : null;
        } else if (!holding) {
            transfer.end();
            transfer = null;
        } else if (progressed) {
            transfer.progress();
        }
        progressed = false;
    }
}

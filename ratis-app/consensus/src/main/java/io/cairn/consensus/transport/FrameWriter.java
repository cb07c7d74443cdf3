package io.cairn.consensus.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Writes one frame in the format of {@link FrameCodec}. A large frame is sent in slices. The socket usually accepts
 * each slice immediately, so the next one reuses a buffer that is still in the CPU cache, and the buffer pool does not
 * have to grow and shrink for each frame.
 */
final class FrameWriter extends OutputStream {
    /**
     * The size of a slice. It is large enough to amortize the system call, and is an eighth of a chunk of the buffer
     * pool.
     */
    static final int SLICE_BYTES = 256 << 10;

    private final Channel connection;
    private final int sliceBytes;

    /** The bytes of the frame that no slice has been allocated for yet. */
    private int remaining;

    private ByteBuf slice;

    private FrameWriter(Channel connection, int frameBytes) {
        this.connection = connection;
        // Slice the frame only on the connection's event loop. On another thread, the slices of two frames could
        // interleave.
        this.sliceBytes = connection.eventLoop().inEventLoop() ? SLICE_BYTES : frameBytes;
        this.remaining = frameBytes;
        this.slice = allocate();
    }

    /** Sends a frame. A failure is reported to the pipeline. Thread-safe. */
    static void send(Channel connection, Frame frame) {
        send(connection, frame.type(), frame.id(), Payload.of(frame.body()));
    }

    /**
     * Sends a frame. A failure is reported to the pipeline, which must close the connection because the frame may be
     * incomplete. Thread-safe.
     */
    static void send(Channel connection, int type, int id, Payload body) {
        FrameWriter out = new FrameWriter(connection, FrameCodec.HEADER_BYTES + body.size());
        try {
            out.slice.writeInt(body.size()).writeByte(type).writeInt(id);
            body.writer().writeTo(out);
            out.sendSlice();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            out.slice.release();
            connection.pipeline().fireExceptionCaught(e);
        }
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        for (int written = 0; written < length; ) {
            if (!slice.isWritable()) {
                sendSlice();
                slice = allocate();
            }
            int part = Math.min(length - written, slice.writableBytes());
            slice.writeBytes(bytes, offset + written, part);
            written += part;
        }
    }

    private ByteBuf allocate() {
        if (remaining == 0) {
            throw new IllegalStateException("a payload is longer than its size");
        }
        int bytes = Math.min(remaining, sliceBytes);
        remaining -= bytes;
        return connection.alloc().ioBuffer(bytes, bytes);
    }

    private void sendSlice() {
        ByteBuf full = slice;
        slice = Unpooled.EMPTY_BUFFER;
        connection.writeAndFlush(full).addListener(write -> {
            // Do not report failed writes on a closed connection. It has already reported its failure and has no
            // handlers left, so Netty would log each of them.
            if (!write.isSuccess() && connection.isActive()) {
                connection.pipeline().fireExceptionCaught(write.cause());
            }
        });
    }
}

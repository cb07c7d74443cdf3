package io.cairn.server.port.http;

import io.cairn.server.budget.ConnectionMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * The body of one request, from its first byte until the response is sent. Once the body exceeds {@link #SMALL_BYTES},
 * reading from the connection pauses until the request budget has admitted the body. Event loop only.
 */
final class RequestBody {
    /** The size up to which a body does not wait for the request budget. Such a body is charged with its call. */
    static final int SMALL_BYTES = 16 << 10;

    /**
     * The factor by which a body's size is multiplied when it is charged. In addition to its bytes, a body is held as
     * text, as parsed JSON and as a message.
     */
    static final int COPIES = 4;

    private final Channel channel;
    private final ConnectionMemory memory;
    private final int bytesMax;
    private final long claimBytes;
    private ByteBuf bytes = Unpooled.buffer(0);
    private boolean tooLarge;
    private boolean claimed;
    private boolean complete;
    private boolean released;
    private ConnectionMemory.@Nullable Transfer granted;

    /** @param announcedBytes the Content-Length, or -1 if there is none */
    RequestBody(Channel channel, ConnectionMemory memory, int bytesMax, long announcedBytes) {
        this.channel = channel;
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.tooLarge = announcedBytes > bytesMax;
        this.claimBytes = COPIES * (announcedBytes < 0 ? bytesMax : announcedBytes);
    }

    /**
     * Appends received content. A body that is too large is read and discarded, so that its client gets to read the
     * error.
     */
    void append(ByteBuf content) {
        tooLarge |= bytes.readableBytes() + content.readableBytes() > bytesMax;
        if (tooLarge) {
            bytes = Unpooled.EMPTY_BUFFER;
            return;
        }
        if (granted != null) {
            granted.moved(content.readableBytes());
        }
        bytes.writeBytes(content);
        if (bytes.readableBytes() > SMALL_BYTES && !claimed) {
            claimed = true;
            claim();
        }
    }

    private void claim() {
        if (memory.requests().tryAcquire(claimBytes)) {
            granted = memory.begin(memory.requests().budget());
        } else {
            channel.config().setAutoRead(false);
            memory.requests().acquire(claimBytes, () -> channel.eventLoop().execute(this::grant));
        }
    }

    private void grant() {
        channel.config().setAutoRead(true);
        granted = memory.begin(memory.requests().budget());
        if (released) {
            release();
        } else if (complete) {
            granted.received();
        }
    }

    boolean isTooLarge() {
        return tooLarge;
    }

    /** Returns the bytes that the request budget does not cover, so that the connection has to be charged for them. */
    int uncoveredBytes() {
        return granted != null ? 0 : bytes.readableBytes();
    }

    /** Returns the body's bytes. Call it once, when the body is complete. */
    byte[] take() {
        complete = true;
        if (granted != null) {
            granted.received();
        }
        byte[] content = ByteBufUtil.getBytes(bytes);
        bytes = Unpooled.EMPTY_BUFFER;
        return content;
    }

    void release() {
        released = true;
        if (granted != null) {
            granted.end();
            granted = null;
            memory.requests().release(claimBytes);
        }
    }
}

package io.cairn.server.port.http;

import io.cairn.server.budget.Spool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.stream.ChunkedInput;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A part of a response, read from its spool as fast as the socket takes it. Event loop only. */
record SpooledBody(Spool.Reader bytes) implements ChunkedInput<HttpContent> {
    @Override
    public @Nullable HttpContent readChunk(ByteBufAllocator allocator) {
        if (isEndOfInput()) {
            return null;
        }
        byte[] chunk = new byte[(int) Math.min(WriteTimeout.CHUNK_BYTES, bytes.remaining())];
        bytes.readFully(ByteBuffer.wrap(chunk));
        ByteBuf content = Unpooled.wrappedBuffer(chunk);
        return new DefaultHttpContent(content);
    }

    @Override
    @Deprecated
    public @Nullable HttpContent readChunk(ChannelHandlerContext ctx) {
        return readChunk(ctx.alloc());
    }

    @Override
    public boolean isEndOfInput() {
        return bytes.remaining() == 0;
    }

    @Override
    public long length() {
        return bytes.spool().size();
    }

    @Override
    public long progress() {
        return length() - bytes.remaining();
    }

    @Override
    public void close() {
        bytes.close();
    }
}

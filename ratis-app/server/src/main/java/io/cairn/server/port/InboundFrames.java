package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sits between Netty's HTTP/2 decoder and gRPC, because gRPC would accept any number of calls and buffer any number of
 * unfinished messages. Charges each stream to the connection's memory, and routes its data through an
 * {@link InboundStream}. Event loop only.
 */
final class InboundFrames extends Http2FrameListenerDecorator {
    /** The memory that a call takes in Netty, gRPC and the handlers, with ordinary headers and a small request. */
    static final long CALL_BYTES = 4 << 10;

    private final Http2ConnectionHandler http2;
    private final ConnectionMemory memory;
    private final RequestAdmission admission;
    private final int messageBytesMax;
    private final IntObjectMap<InboundStream> streams = new IntObjectHashMap<>();
    private @Nullable InboundStream opening;
    private @Nullable ChannelHandlerContext context;

    /**
     * Installs itself in front of the handler's frame listener.
     *
     * @param messageBytesMax gRPC's own limit, beyond which it fails the call without reading the message
     */
    InboundFrames(Http2ConnectionHandler http2, ConnectionMemory memory, int messageBytesMax) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
        this.memory = memory;
        this.messageBytesMax = messageBytesMax;
        this.admission = new RequestAdmission(http2, memory.requests());
        http2.decoder().frameListener(this);
        http2.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                closed(stream.id());
            }

            @Override
            public void onStreamHalfClosed(Http2Stream stream) {
                if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
                    resetLater(stream.id());
                }
            }
        });
    }

    /** Returns the stream whose call is being started. gRPC runs interceptors while it handles the stream's headers. */
    InboundStream opening() {
        return Objects.requireNonNull(opening, "a call was started outside of its headers");
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        super.onSettingsRead(ctx, settings);
        context = ctx;
        admission.start(ctx);
    }

    @Override
    public void onSettingsAckRead(ChannelHandlerContext ctx) throws Http2Exception {
        super.onSettingsAckRead(ctx);
        admission.windowChanged();
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext ctx,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean endOfStream)
            throws Http2Exception {
        if (streams.containsKey(id)) {
            throw Http2Exception.connectionError(Http2Error.PROTOCOL_ERROR, "a gRPC request has no trailers");
        }
        if (!memory.beginCall(CALL_BYTES)) {
            // REFUSED_STREAM signals that the request was not processed, so the client may retry it.
            http2.resetStream(ctx, id, Http2Error.REFUSED_STREAM.code(), ctx.newPromise());
            return;
        }
        InboundStream stream = new InboundStream(
                http2.connection().stream(id),
                memory,
                admission,
                messageBytesMax,
                (data, end) -> forward(ctx, id, data, end));
        streams.put(id, stream);
        opening = stream;
        try {
            super.onHeadersRead(ctx, id, headers, dependency, weight, exclusive, padding, endOfStream);
        } finally {
            opening = null;
        }
    }

    /**
     * Passes the data to its stream. Only the padding counts as processed, because gRPC returns the flow-control window
     * for the data when it reads the message.
     */
    @Override
    public int onDataRead(ChannelHandlerContext ctx, int id, ByteBuf data, int padding, boolean endOfStream) {
        InboundStream stream = streams.get(id);
        if (stream != null) {
            stream.receive(data, endOfStream);
        }
        return padding;
    }

    private void forward(ChannelHandlerContext ctx, int id, ByteBuf data, boolean endOfStream) {
        try {
            listener.onDataRead(ctx, id, data, 0, endOfStream);
        } catch (Http2Exception e) {
            http2.onError(ctx, false, e);
        }
    }

    /**
     * Schedules a reset of a stream that the server has closed. grpc-java would keep the stream until the client closes
     * its side too. RFC 9113, section 8.1, allows this reset.
     */
    private void resetLater(int id) {
        InboundStream stream = streams.get(id);
        ChannelHandlerContext ctx = context;
        if (stream != null && ctx != null) {
            Runnable reset = () -> {
                http2.resetStream(ctx, id, Http2Error.NO_ERROR.code(), ctx.newPromise());
                ctx.channel().flush();
            };
            stream.awaitReset(
                    ctx.executor().schedule(reset, ConnectionMemory.STALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
        }
    }

    private void closed(int id) {
        InboundStream stream = streams.remove(id);
        if (stream != null) {
            stream.close();
            memory.endCall(CALL_BYTES);
        }
    }
}

package io.cairn.server.port;

import io.cairn.server.budget.ConnectionMemory;
import io.grpc.Attributes;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;

/** The handlers that keep one gRPC connection within its port's budgets. */
record GrpcConnection(ConnectionMemory memory, InboundFrames inbound, OutboundFrames outbound) {
    /** The call attribute that holds the connection. In-process calls do not have it. */
    static final Attributes.Key<GrpcConnection> KEY = Attributes.Key.create("connection");

    /**
     * Adds the handlers to a connection's pipeline.
     *
     * @param before the context that precedes gRPC's handler in the pipeline. gRPC's handler may be added later
     */
    static GrpcConnection install(ChannelHandlerContext before, Http2ConnectionHandler http2, int messageBytesMax) {
        ConnectionMemory memory = ConnectionMemory.of(before.channel());
        OutboundFrames outbound = new OutboundFrames(http2, before.channel(), memory);
        before.pipeline()
                .addAfter(before.name(), null, new UnfinishedFrames(memory))
                .addLast(outbound);
        return new GrpcConnection(memory, new InboundFrames(http2, memory, messageBytesMax), outbound);
    }
}

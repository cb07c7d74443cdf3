package io.cairn.server.port;

import io.cairn.server.budget.ClientAddress;
import io.cairn.tls.endpoint.Handshakes;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ServerCredentials;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalNettyServerCredentials;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.HttpScheme;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects gRPC or HTTP/1 from a connection's first bytes (after decryption, with TLS). A gRPC connection is then set up
 * exactly as grpc-netty would.
 *
 * <p>All use of grpc-netty's internal API, which may change with any update, is confined to this class.
 */
final class ClientProtocols implements InternalProtocolNegotiator.ProtocolNegotiator {
    /** The start of the HTTP/2 preface; no HTTP/1 method starts this way. */
    private static final String HTTP_2 = "PRI";

    /** How long to wait for the first bytes; clients always send first. Same as etcd's TLS handshake timeout. */
    private static final long FIRST_BYTES_SECONDS = 10;

    /** The common name of the client's certificate; absent unless it identifies a user. */
    static final Attributes.Key<String> COMMON_NAME = Attributes.Key.create("common-name");

    private final Consumer<ChannelPipeline> http;
    private final @Nullable TlsEndpoint tls;
    private final Set<InetSocketAddress> plain;
    private final ClientConnections connections;
    private final Handshakes handshakes = new Handshakes("client");

    private ClientProtocols(
            Consumer<ChannelPipeline> http,
            @Nullable TlsEndpoint tls,
            Set<InetSocketAddress> plain,
            ClientConnections connections) {
        this.connections = connections;
        this.http = http;
        this.tls = tls;
        this.plain = Set.copyOf(plain);
    }

    /**
     * Serves both protocols.
     *
     * @param http the handler for connections that speak HTTP/1, called on their event loops
     * @param tls the TLS endpoint; null to disable TLS
     * @param plain addresses that stay plaintext even with TLS enabled
     */
    static ServerCredentials with(
            Consumer<ChannelPipeline> http,
            @Nullable TlsEndpoint tls,
            Set<InetSocketAddress> plain,
            ClientConnections connections) {
        return InternalNettyServerCredentials.create(new ClientProtocols(http, tls, plain, connections));
    }

    @Override
    public AsciiString scheme() {
        return tls == null ? HttpScheme.HTTP.name() : HttpScheme.HTTPS.name();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new ByAddress(connection);
    }

    private ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection, @Nullable TlsEndpoint with) {
        return with == null
                ? new FirstBytes(connection, Attributes.EMPTY)
                : new Handshake(with, handshakes, names -> new FirstBytes(connection, names));
    }

    /**
     * Charges the connection to the memory budgets, and then replaces itself with a TLS or a plaintext handler,
     * depending on the connection's local address.
     */
    private final class ByAddress extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler connection;

        ByAddress(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            boolean isPlain = ctx.channel().localAddress() instanceof InetSocketAddress local
                    && plain.stream().anyMatch(address -> covers(address, local));
            connections.admit(ctx.channel(), tls != null && !isPlain);
            ctx.pipeline().replace(this, null, newHandler(connection, isPlain ? null : tls));
        }

        private static boolean covers(InetSocketAddress address, InetSocketAddress local) {
            return address.getPort() == local.getPort()
                    && (address.getAddress().isAnyLocalAddress()
                            || address.getAddress().equals(local.getAddress()));
        }
    }

    @Override
    public void close() {}

    private final class FirstBytes extends ByteToMessageDecoder {
        private final GrpcHttp2ConnectionHandler connection;
        private final Attributes client;
        private @Nullable Future<?> deadline;

        /** @param client the client's known attributes */
        FirstBytes(GrpcHttp2ConnectionHandler connection, Attributes client) {
            this.connection = connection;
            this.client = client;
        }

        @Override
        public void handlerAdded(ChannelHandlerContext ctx) {
            connections.add(ctx.channel());
            deadline = ctx.executor().schedule(() -> ctx.close(), FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
        }

        @Override
        protected void handlerRemoved0(ChannelHandlerContext ctx) {
            if (deadline != null) {
                deadline.cancel(false);
            }
        }

        /** Defers gRPC's negotiation, which would start on connect, until the first bytes arrive. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
            if (!(event instanceof ProtocolNegotiationEvent)) {
                super.userEventTriggered(ctx, event);
            }
        }

        @Override
        protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < HTTP_2.length()) {
                return;
            }
            if (HTTP_2.equals(in.toString(in.readerIndex(), HTTP_2.length(), StandardCharsets.US_ASCII))) {
                ctx.pipeline()
                        .addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(connection));
                GrpcConnection metered = GrpcConnection.install(ctx, connection, connections.messageBytesMax());
                ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(
                        InternalProtocolNegotiationEvent.getDefault(), attributes(ctx.channel(), metered)));
            } else {
                connection.notifyUnused();
                // Remove gRPC's last handler, which buffers writes until gRPC's negotiation completes. That never
                // happens on an HTTP/1 connection.
                ctx.pipeline().removeLast();
                http.accept(ctx.pipeline());
            }
            ctx.pipeline().remove(this);
        }

        /** Returns the attributes that grpc-netty's own negotiation would set. */
        private Attributes attributes(Channel channel, GrpcConnection metered) {
            return client.toBuilder()
                    .set(GrpcConnection.KEY, metered)
                    .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress())
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ClientAddress.of(channel))
                    .build();
        }
    }
}

package io.cairn.consensus.transport;

import io.cairn.tls.endpoint.TlsEndpoint;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * One outgoing connection and its requests in flight. Once it has failed, it stays failed. Confined to its event loop.
 */
final class PeerConnection {
    private record Request(RpcMethod method, int id, Payload body) {}

    private record Pending(CompletableFuture<byte[]> response, Future<?> timeout) {}

    private final EventLoop loop;
    private final String address;
    private final @Nullable TlsEndpoint tls;
    private final long createdNanos = System.nanoTime();
    private final Map<Integer, Pending> pending = new HashMap<>();

    /** Requests that wait for the connection, by id. */
    private final Map<Integer, Request> unsent = new LinkedHashMap<>();

    private @Nullable Channel channel;
    private @Nullable IOException failure;
    private int lastId;

    /** Starts connecting to host:port. */
    PeerConnection(EventLoop loop, String address, @Nullable TlsEndpoint tls) {
        this.loop = loop;
        this.address = address;
        this.tls = tls;
        AddressResolver.SYSTEM
                .resolve(host())
                .thenAcceptAsync(targets -> connect(targets.iterator()), loop)
                .exceptionallyAsync(
                        unresolved -> {
                            fail(Objects.requireNonNullElse(unresolved.getCause(), unresolved));
                            return null;
                        },
                        loop);
    }

    /** Returns the host, without the brackets of an IPv6 address. */
    private String host() {
        return address.replaceAll("[\\[\\]]|:\\d*$", "");
    }

    private int port() {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /**
     * Tries each address of the host, since a peer may listen on only one of them. An address that works is remembered,
     * even if the requests have timed out by then.
     */
    private void connect(Iterator<InetAddress> targets) {
        if (loop.isShuttingDown()) {
            return;
        }
        InetAddress target = targets.next();
        Sockets.client(loop).handler(new Setup()).connect(target, port()).addListener(attempt -> {
            if (attempt.isSuccess()) {
                AddressResolver.SYSTEM.connected(host(), target);
            } else if (targets.hasNext()) {
                connect(targets);
            } else {
                fail(attempt.cause());
            }
        });
    }

    /** Returns whether this connection has failed and is old enough to be replaced. */
    boolean isReplaceable() {
        return failure != null && System.nanoTime() - createdNanos >= TransportLimits.RECONNECT_AFTER.toNanos();
    }

    void send(RpcMethod method, Payload request, Duration timeout, CompletableFuture<byte[]> response) {
        if (failure != null) {
            response.completeExceptionally(failure);
        } else if (pending.size() >= TransportLimits.IN_FLIGHT_MAX || channel != null && !channel.isWritable()) {
            response.completeExceptionally(new IOException(address + ": too many requests in flight"));
        } else {
            lastId = lastId % Integer.MAX_VALUE + 1;
            int id = lastId;
            Future<?> timer = loop.schedule(() -> expire(id, timeout), timeout.toNanos(), TimeUnit.NANOSECONDS);
            pending.put(id, new Pending(response, timer));
            write(new Request(method, id, request));
        }
    }

    void sendOneWay(RpcMethod method, Payload request) {
        if (failure == null && channel != null && channel.isWritable()) {
            write(new Request(method, Frame.ONE_WAY, request));
        }
    }

    private void write(Request request) {
        if (channel == null) {
            unsent.put(request.id(), request);
        } else {
            FrameWriter.send(channel, request.method().ordinal(), request.id(), request.body());
        }
    }

    private void expire(int id, Duration timeout) {
        unsent.remove(id);
        take(id).completeExceptionally(
                        new SocketTimeoutException(address + ": no response within " + timeout.toMillis() + " ms"));
    }

    private CompletableFuture<byte[]> take(int id) {
        Pending taken = Objects.requireNonNull(pending.remove(id));
        taken.timeout().cancel(false);
        return taken.response();
    }

    /** Closes the connection and fails all its requests. */
    void fail(Throwable cause) {
        if (failure == null) {
            failure = new IOException(
                    address + ": " + Objects.requireNonNullElse(cause.getMessage(), "connection closed"), cause);
            unsent.clear();
            List.copyOf(pending.keySet()).forEach(id -> take(id).completeExceptionally(failure));
            if (channel != null) {
                channel.close();
            }
        }
    }

    private final class Setup extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel opened) throws SSLException {
            if (tls != null) {
                tls.secure(opened, tls.clientHandler(opened.alloc(), host(), port()));
            }
            FrameCodec.addTo(opened.pipeline());
            opened.pipeline().addLast(new Responses());
        }
    }

    private final class Responses extends SimpleChannelInboundHandler<Frame> {
        @Override
        public void channelActive(ChannelHandlerContext ctx) {
            if (failure != null) {
                ctx.close();
                return;
            }
            channel = ctx.channel();
            List.copyOf(unsent.values()).forEach(PeerConnection.this::write);
            unsent.clear();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext ctx, Frame frame) {
            if (!pending.containsKey(frame.id())) {
                return; // The request has timed out.
            }
            if (frame.type() == Frame.RESPONSE) {
                take(frame.id()).complete(frame.body());
            } else {
                take(frame.id())
                        .completeExceptionally(
                                new RemoteFailureException(new String(frame.body(), StandardCharsets.UTF_8)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            fail(new ClosedChannelException());
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            fail(cause);
        }
    }
}

package io.cairn.consensus.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;

/** Netty's settings for peer connections: epoll where it is available, otherwise NIO. */
final class Sockets {
    private static final int PAGE_BYTES = 8 << 10;

    /**
     * Netty's {@code maxOrder} setting. With this value, the buffer pool allocates memory in chunks of 2 MiB, which is
     * enough for one message of a snapshot transfer.
     */
    private static final int CHUNK_ORDER = 8;

    private static final int CACHED_SMALL_BUFFERS = 32;

    /**
     * The buffer pool of the peer connections. It uses a single arena, because Netty's default reserves a chunk for
     * each thread.
     */
    private static final ByteBufAllocator BUFFERS =
            new PooledByteBufAllocator(true, 0, 1, PAGE_BYTES, CHUNK_ORDER, CACHED_SMALL_BUFFERS, 0, false);

    private static final WriteBufferWaterMark UNSENT =
            new WriteBufferWaterMark(TransportLimits.UNSENT_BYTES_MAX, TransportLimits.UNSENT_BYTES_MAX);

    /**
     * The maximum size of one read. Reads grow up to this size while a large frame arrives. With Netty's 64 KiB, a
     * snapshot would take eight times as many reads.
     */
    private static final int READ_BYTES_MAX = 512 << 10;

    private static final RecvByteBufAllocator READS = new AdaptiveRecvByteBufAllocator(
            AdaptiveRecvByteBufAllocator.DEFAULT_MINIMUM, AdaptiveRecvByteBufAllocator.DEFAULT_INITIAL, READ_BYTES_MAX);

    private Sockets() {}

    static EventLoop loop(String name) {
        return loops(name, 1).next();
    }

    static EventLoopGroup loops(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(
                threads,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    static Class<? extends ServerChannel> listenerType() {
        return Epoll.isAvailable() ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    static Bootstrap client(EventLoop loop) {
        return new Bootstrap()
                .group(loop)
                .channel(Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) TransportLimits.CONNECT_TIMEOUT.toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, BUFFERS)
                .option(ChannelOption.RECVBUF_ALLOCATOR, READS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT);
    }

    static ServerBootstrap server(EventLoop loop) {
        return new ServerBootstrap()
                .group(loop)
                .channel(listenerType())
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, BUFFERS)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, READS)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT);
    }
}

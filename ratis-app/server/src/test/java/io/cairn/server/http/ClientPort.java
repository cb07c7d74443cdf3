package io.cairn.server.http;

import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.config.ConfigException;
import io.cairn.server.config.PeerConfigReader;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The client port without gRPC: hands every connection to the endpoints. */
public final class ClientPort implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final PortBudgets budgets = TestBudgets.ample();
    private final Channel listener;

    public ClientPort(HttpEndpoints endpoints) {
        listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        budgets.admit(connection, false);
                        endpoints.serve(connection.pipeline(), 16 << 20);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    /** The guard of a peer that was started with these flags. */
    public static BrowserGuard guard(String... flags) {
        try {
            return new BrowserGuard(PeerConfigReader.read(flags, Map.of(), warning -> {}));
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

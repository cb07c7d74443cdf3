package io.cairn.server.port.http;

import io.cairn.common.HostPort;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.TestBudgets;
import io.cairn.server.rpc.ClientAddresses;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The client port without gRPC: hands every connection to the endpoints. */
public final class ClientPort implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final PortBudgets budgets = TestBudgets.ample();
    private final Channel listener;

    public ClientPort(Consumer<ChannelPipeline> endpoints) {
        listener = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel connection) {
                        budgets.admit(connection, false);
                        endpoints.accept(connection.pipeline());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    /** Returns the guard of a loopback peer that allows the given values as both origins and hosts. */
    public static BrowserGuard guard(String... allowed) {
        List<HostPort> local = List.of(new HostPort("127.0.0.1", 2379));
        return new BrowserGuard(
                new HttpOptions(local, false, true, Set.of(allowed), Set.of(allowed)),
                new ClientAddresses(local, List.of(), List.of(local.get(0).url())));
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}

package io.cairn.server.budget;

import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/** A client's address, for log messages and statistics. */
public final class ClientAddress {
    /** The address reported for clients of a Unix socket, which have no address but are on this machine. */
    private static final InetSocketAddress LOCAL = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private ClientAddress() {}

    public static InetSocketAddress of(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress remote ? remote : LOCAL;
    }
}

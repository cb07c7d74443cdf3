package io.cairn.server;

import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.consensus.StartRefusedException;
import io.cairn.server.config.PeerConfig;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Checks before startup that the peer can bind its addresses, because Ratis exits the process if its port is in use.
 */
final class PortCheck {
    /** Mask for the file type bits of a mode; see inode(7). */
    private static final int S_IFMT = 0170000;

    private static final int S_IFSOCK = 0140000;

    private PortCheck() {}

    static void require(PeerConfig config) throws StartRefusedException {
        for (Path file : config.api().clients().sockets()) {
            requireSocket(file);
        }
        // Keep all sockets bound until the end, to detect duplicate addresses and overlaps with a wildcard address.
        try (CloseStack held = new CloseStack()) {
            for (HostPort endpoint : config.api().clients().listen()) {
                listen("--listen-client-urls", endpoint, held);
            }
            if (config.consensus().address().open()) {
                listen("--listen-peer-urls", config.consensus().address().listen(), held);
            }
            if (config.api().http().explicit()) {
                for (HostPort endpoint : config.api().http().listen()) {
                    listen("--listen-metrics-urls", endpoint, held);
                }
            }
        }
    }

    private static void requireSocket(Path file) throws StartRefusedException {
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            if (isAbandonedSocket(file)) {
                Files.delete(file);
            }
            socket.bind(UnixDomainSocketAddress.of(file));
            Files.delete(file);
        } catch (IOException e) {
            throw new StartRefusedException(
                    "cannot listen on " + file + " (--listen-client-urls): " + e.getMessage(), e);
        }
    }

    /**
     * Returns whether the file is a Unix socket on which nothing listens. A socket file outlives the process that
     * created it.
     */
    private static boolean isAbandonedSocket(Path file) throws IOException {
        if (!Files.exists(file) || ((int) Files.getAttribute(file, "unix:mode") & S_IFMT) != S_IFSOCK) {
            return false;
        }
        try {
            SocketChannel.open(UnixDomainSocketAddress.of(file)).close();
            return false;
        } catch (ConnectException notListening) {
            return true;
        }
    }

    private static void listen(String flag, HostPort endpoint, CloseStack held) throws StartRefusedException {
        try {
            ServerSocket socket = held.push(new ServerSocket());
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(endpoint.host(), endpoint.port()));
        } catch (IOException e) {
            throw new StartRefusedException(
                    "cannot listen on " + endpoint.hostPort() + " (" + flag + "): " + e.getMessage() + "; "
                            + advice(endpoint),
                    e);
        }
    }

    /**
     * Returns advice for a failed bind. The exception's text depends on the locale, so a second bind, to any free port,
     * distinguishes a port in use from an address that is not local.
     */
    private static String advice(HostPort endpoint) {
        try (ServerSocket anyPort = new ServerSocket()) {
            anyPort.bind(new InetSocketAddress(endpoint.host(), 0));
            return "stop the process that uses the port, or choose another port";
        } catch (IOException notLocal) {
            return endpoint.host() + " is not an address of this machine; use one that is, or 0.0.0.0";
        }
    }
}

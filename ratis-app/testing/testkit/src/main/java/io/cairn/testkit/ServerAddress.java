package io.cairn.testkit;

import java.util.List;

/**
 * The host and ports of a peer or an etcd member.
 *
 * @param prefix command prefix that runs the peer in its own network, or empty for this process's network
 * @param host the listen address
 * @param clientPort the port for the etcd API
 * @param peerPort the port for the other peers
 * @param httpPort the port for health, status and metrics, always without TLS
 * @param secure whether clients and peers use TLS
 */
public record ServerAddress(
        List<String> prefix, String host, int clientPort, int peerPort, int httpPort, boolean secure) {
    public ServerAddress {
        prefix = List.copyOf(prefix);
    }

    /** Creates an address without TLS. */
    ServerAddress(List<String> prefix, String host, int clientPort, int peerPort, int httpPort) {
        this(prefix, host, clientPort, peerPort, httpPort, false);
    }

    /** Returns an address on loopback with currently free ports. */
    public static ServerAddress onLoopback() {
        return new ServerAddress(List.of(), "127.0.0.1", Ports.free(), Ports.free(), Ports.free());
    }

    public ServerAddress withPeerPort(int other) {
        return new ServerAddress(prefix, host, clientPort, other, httpPort, secure);
    }

    /** Returns a copy of this address that uses TLS. */
    public ServerAddress secured() {
        return new ServerAddress(prefix, host, clientPort, peerPort, httpPort, true);
    }

    public String clientUrl() {
        return url(secure, clientPort);
    }

    public String peerUrl() {
        return url(secure, peerPort);
    }

    public String httpUrl() {
        return url(false, httpPort);
    }

    private String url(boolean tls, int port) {
        return (tls ? "https://" : "http://") + host + ":" + port;
    }

    /** Returns the flags that make a peer listen on this address. */
    public List<String> flags() {
        return List.of(
                "--listen-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--listen-metrics-urls=" + httpUrl());
    }
}

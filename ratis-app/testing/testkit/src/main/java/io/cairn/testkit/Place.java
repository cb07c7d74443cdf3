package io.cairn.testkit;

import java.util.List;

/**
 * Where a peer runs.
 *
 * @param prefix command prefix that runs the peer in its own network; empty for this process's network
 * @param host the listen address
 * @param clientPort for the etcd API
 * @param peerPort for the other peers
 * @param httpPort for health, status and metrics, always without TLS
 * @param secure whether clients and peers use TLS
 */
public record Place(List<String> prefix, String host, int clientPort, int peerPort, int httpPort, boolean secure) {
    public Place {
        prefix = List.copyOf(prefix);
    }

    /** Without TLS. */
    Place(List<String> prefix, String host, int clientPort, int peerPort, int httpPort) {
        this(prefix, host, clientPort, peerPort, httpPort, false);
    }

    /** A place on loopback with currently free ports. */
    public static Place onLoopback() {
        return new Place(List.of(), "127.0.0.1", Ports.free(), Ports.free(), Ports.free());
    }

    public Place withPeerPort(int other) {
        return new Place(prefix, host, clientPort, other, httpPort, secure);
    }

    /** The same with TLS. */
    public Place secured() {
        return new Place(prefix, host, clientPort, peerPort, httpPort, true);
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

    /** The flags that have a peer listen here. */
    public List<String> flags() {
        return List.of(
                "--listen-client-urls=" + clientUrl(),
                "--listen-peer-urls=" + peerUrl(),
                "--listen-metrics-urls=" + httpUrl());
    }
}

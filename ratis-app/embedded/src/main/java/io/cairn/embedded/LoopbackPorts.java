package io.cairn.embedded;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Allocates loopback addresses for peers. Peers must know each other's ports before they start, so the OS cannot assign
 * them. The ports are below the ephemeral range, so no outgoing connection takes a stopped peer's port.
 *
 * <p>To keep out clusters in other JVMs, such as another build fork, the UDP ports with the same numbers are held until
 * close. They act as machine-wide locks that need no files and are released on process exit.
 */
final class LoopbackPorts implements AutoCloseable {
    static final String CLIENT = "listen-client-urls";
    static final String PEER = "listen-peer-urls";
    private static final String METRICS = "listen-metrics-urls";

    private static final int LOWEST = 22_000;
    private static final int END = 32_000;
    private static final int ATTEMPTS = 1_000;

    /** The most ports to remember as allocated, so that half of the range always stays available. */
    private static final int GIVEN_MAX = (END - LOWEST) / 2;

    /**
     * Ports that this JVM allocated recently. New clusters avoid them, because a closed cluster may be opened again.
     */
    private static final Set<Integer> GIVEN = ConcurrentHashMap.newKeySet();

    private final List<DatagramSocket> locks = new CopyOnWriteArrayList<>();

    /** The listen settings by peer name. */
    Map<String, Map<String, String>> addresses(List<String> names) {
        Map<String, Map<String, String>> addresses = new LinkedHashMap<>();
        for (String name : names) {
            addresses.put(name, Map.of(CLIENT, url(), PEER, url(), METRICS, url()));
        }
        return addresses;
    }

    private String url() {
        if (GIVEN.size() >= GIVEN_MAX) {
            GIVEN.clear();
        }
        for (int i = 0; i < ATTEMPTS; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, END);
            if (!GIVEN.contains(port) && reserve(port) && GIVEN.add(port)) {
                return "http://127.0.0.1:" + port;
            }
        }
        throw new IllegalStateException("no free port between " + LOWEST + " and " + END);
    }

    /**
     * Reserves a port if it is free. Takes the UDP lock first, because probing the TCP port could otherwise briefly
     * occupy another cluster's port.
     */
    boolean reserve(int port) {
        try {
            locks.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException reserved) {
            return false;
        }
        return isFree(port);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    @Override
    public void close() {
        locks.forEach(DatagramSocket::close);
    }
}

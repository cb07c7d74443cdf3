package io.cairn.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Picks free ports on 127.0.0.1. They avoid the default peer ports and are below the ephemeral range, so no outgoing
 * connection takes one while its server is down. Each build fork has its own range, because another fork may have just
 * picked a port that still looks free. Thread-safe.
 */
public final class Ports {
    /**
     * The highest number of forks in any module. Surefire numbers the forks across the whole build, so even a module
     * with fewer forks may get any fork number up to this limit.
     */
    private static final int FORKS = System.getProperty("cairn.fork") == null ? 1 : 4;

    /** Two builds that run concurrently both number their forks from 1, so the second one adds an offset. */
    private static final int FORK = Integer.getInteger("cairn.fork", 1) + Integer.getInteger("cairn.fork.offset", 0);

    private static final int PER_FORK = 8_000 / FORKS;
    private static final int LOWEST = 14_000 + (FORK - 1) % FORKS * PER_FORK;
    private static final int END = LOWEST + PER_FORK;
    private static final int ATTEMPTS = 1000;

    /** Ports handed out so far. An unbound port could otherwise be picked twice, failing the second server. */
    private static final Set<Integer> ALLOCATED = ConcurrentHashMap.newKeySet();

    private Ports() {}

    /** @throws IllegalStateException if no port is free */
    public static int free() {
        for (int i = 0; i < ATTEMPTS; i++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, END);
            if (isFree(port) && ALLOCATED.add(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + LOWEST + " and " + END);
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}

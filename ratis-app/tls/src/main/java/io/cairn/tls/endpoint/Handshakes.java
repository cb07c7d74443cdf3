package io.cairn.tls.endpoint;

import io.cairn.common.WarningThrottle;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks connections with a handshake in progress. At the limit, the oldest connection of the host with the most
 * handshakes is closed, so that stalled handshakes cannot lock out other clients. Thread-safe.
 */
public final class Handshakes {
    /**
     * The maximum number of handshakes in progress, each of which holds tens of kilobytes. A handshake takes
     * milliseconds, so this is enough for all clients of a cluster to connect concurrently.
     */
    static final int MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Handshakes.class);

    private final String port;

    /** The host of each connection, oldest first. */
    private final Map<Channel, String> inProgress = new LinkedHashMap<>();

    private final Map<String, Integer> countsByHost = new HashMap<>();
    private final WarningThrottle throttle = new WarningThrottle();

    /** @param port the name used in messages: client or peer */
    public Handshakes(String port) {
        this.port = port;
    }

    public void began(Channel connection) {
        Channel oldest = add(connection);
        if (oldest != null) {
            oldest.close();
        }
    }

    private synchronized @Nullable Channel add(Channel connection) {
        String host = connection.remoteAddress() instanceof InetSocketAddress remote ? remote.getHostString() : "";
        inProgress.put(connection, host);
        countsByHost.merge(host, 1, Integer::sum);
        if (inProgress.size() <= MAX) {
            return null;
        }
        int most = Collections.max(countsByHost.values());
        Channel oldest = inProgress.entrySet().stream()
                .filter(handshake -> countsByHost.getOrDefault(handshake.getValue(), 0) == most)
                .findFirst()
                .orElseThrow()
                .getKey();
        ended(oldest);
        return oldest;
    }

    public synchronized void ended(Channel connection) {
        String host = inProgress.remove(connection);
        if (host != null) {
            countsByHost.computeIfPresent(host, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    /** Logs the rejected client and the reason, with a rate limit. */
    public void rejected(Channel connection, Throwable cause) {
        if (cause instanceof ClosedChannelException) {
            // This is typical of probes, which only check that the port is open.
            return;
        }
        throttle.log(
                LOG::warn,
                "rejected connection on " + port + " endpoint from " + connection.remoteAddress() + ": "
                        + reason(cause));
    }

    private static String reason(Throwable cause) {
        // The message of a NotSslRecordException dumps all received bytes.
        return cause instanceof NotSslRecordException ? "the client does not speak TLS" : String.valueOf(cause);
    }
}

package io.cairn.tls.endpoint;

import io.cairn.common.WarningThrottle;
import io.netty.channel.Channel;
import io.netty.handler.ssl.NotSslRecordException;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks connections with a handshake in progress. At the limit the oldest is closed, so that stalled handshakes cannot
 * lock out other clients. Thread-safe.
 */
public final class Handshakes {
    /** Each holds some tens of kilobytes. A handshake takes milliseconds, so that all clients of a cluster fit at once. */
    static final int MAX = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(Handshakes.class);

    private final String port;
    private final Set<Channel> inProgress = new LinkedHashSet<>();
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
        inProgress.add(connection);
        if (inProgress.size() <= MAX) {
            return null;
        }
        Iterator<Channel> oldestFirst = inProgress.iterator();
        Channel oldest = oldestFirst.next();
        oldestFirst.remove();
        return oldest;
    }

    public synchronized void ended(Channel connection) {
        inProgress.remove(connection);
    }

    /** Logs the rejected client and the reason, with a rate limit. */
    public void rejected(Channel connection, Throwable cause) {
        if (cause instanceof ClosedChannelException) {
            // Typical of probes, which only check that the port is open.
            return;
        }
        throttle.log(
                LOG::warn,
                "rejected connection on " + port + " endpoint from " + connection.remoteAddress() + ": "
                        + reason(cause));
    }

    private static String reason(Throwable cause) {
        // That exception's message dumps all received bytes.
        return cause instanceof NotSslRecordException ? "the client does not speak TLS" : String.valueOf(cause);
    }
}

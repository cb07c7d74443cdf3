package io.cairn.server;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies systemd once the peer serves clients, if run by a {@code Type=notify} unit; see sd_notify(3). Uses the
 * systemd-notify command because Java cannot write to that kind of socket.
 */
final class SystemdNotifier {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);

    private static final long POLL_INTERVAL_MILLIS = 100;

    private SystemdNotifier() {}

    /** Blocks until the notification is issued or the peer has failed; returns immediately if systemd expects none. */
    static void sendWhen(BooleanSupplier serves, BooleanSupplier failed) {
        if (System.getenv("NOTIFY_SOCKET") == null) {
            return;
        }
        try {
            while (!serves.getAsBoolean()) {
                if (failed.getAsBoolean()) {
                    return;
                }
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
            }
            new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
        } catch (IOException e) {
            LOG.warn("cannot notify systemd that this peer is ready: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

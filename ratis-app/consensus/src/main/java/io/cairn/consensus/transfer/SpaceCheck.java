package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.snapshot.Blocking;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows a transfer only while its remaining bytes fit on the disk, and logs an error periodically when they do not.
 * Single-threaded, except that any thread may read the reason.
 */
final class SpaceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceCheck.class);

    private static final int MIB_SHIFT = 20;

    private final LongSupplier freeBytes;
    private final Clock clock;

    /** Bytes that did not fit at the last check, or 0 if they fit. */
    private volatile long lacking;

    private long lackingSince;
    private final LogInterval logInterval;

    /** @param freeBytes disk bytes currently available for a transfer */
    SpaceCheck(LongSupplier freeBytes, Clock clock) {
        this.freeBytes = freeBytes;
        this.clock = clock;
        this.logInterval = new LogInterval(clock, Duration.ZERO, TransferLimits.SPACE_LOG_INTERVAL);
    }

    /**
     * Throws if the rest of the snapshot does not fit on the disk.
     *
     * @param missing snapshot bytes still to be fetched
     */
    void require(long missing) throws NoSpaceException {
        if (missing > freeBytes.getAsLong()) {
            lacking = missing;
            lackingSince = clock.nanoTime();
            throw noSpace();
        }
        if (lacking > 0) {
            LOG.info("the disk has enough space for the snapshot now");
            lacking = 0;
        }
    }

    /**
     * Waits for disk space if the last transfer did not fit. No requests are sent meanwhile, so other peers retain
     * nothing for this peer. Eventually allows a retry anyway, because the required size may have changed.
     */
    void await() throws IOException {
        long deadline = clock.nanoTime() + TransferLimits.SPACE_TIMEOUT.toNanos();
        while (isStillLacking()) {
            if (clock.nanoTime() - deadline >= 0) {
                throw noSpace();
            }
            Blocking.sleep(clock, TransferLimits.SPACE_POLL_INTERVAL);
        }
    }

    boolean isStillLacking() {
        return lacking > freeBytes.getAsLong()
                && clock.nanoTime() - lackingSince < TransferLimits.SPACE_RETRY_INTERVAL.toNanos();
    }

    private NoSpaceException noSpace() {
        NoSpaceException failure = new NoSpaceException("this peer " + reason());
        if (logInterval.tryAcquire()) {
            LOG.error("{}; the transfer resumes when space is freed", failure.getMessage());
        }
        return failure;
    }

    /**
     * Returns a description of the shortage for operators, or an empty string if the last check passed. Thread-safe.
     */
    String reason() {
        long bytes = lacking;
        return bytes == 0
                ? ""
                : "has no space for a snapshot: " + mib(bytes) + " MiB needed, " + mib(freeBytes.getAsLong())
                        + " MiB available";
    }

    private static long mib(long bytes) {
        return bytes >> MIB_SHIFT;
    }

    /** The snapshot would fill the disk. This has already been logged. */
    static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        NoSpaceException(String message) {
            super(message);
        }
    }
}

package io.cairn.log.snapshot;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows a transfer only while its remaining bytes fit on the disk, and logs periodically when they do not.
 * Single-threaded, except that any thread may read the reason.
 */
final class SpaceCheck {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceCheck.class);

    private static final int MIB_SHIFT = 20;

    private final LongSupplier room;
    private final LongSupplier nanos;

    /** Bytes that did not fit at the last check, or 0 if they fit. */
    private volatile long lacking;

    private long lackingSince;
    private long nextSay;

    /** @param room disk bytes currently available for a transfer */
    SpaceCheck(LongSupplier room) {
        this(room, System::nanoTime);
    }

    SpaceCheck(LongSupplier room, LongSupplier nanos) {
        this.room = room;
        this.nanos = nanos;
        this.nextSay = nanos.getAsLong();
    }

    /** @param missing snapshot bytes still to be fetched */
    void require(long missing) throws NoSpaceException {
        if (missing > room.getAsLong()) {
            lacking = missing;
            lackingSince = nanos.getAsLong();
            throw refusal();
        }
        if (lacking > 0) {
            LOG.info("the disk has room for the snapshot now");
            lacking = 0;
        }
    }

    /**
     * Waits for disk space if the last transfer did not fit. No requests are sent meanwhile, so other peers retain
     * nothing for this one. Eventually allows a retry anyway, because the required size may have changed.
     */
    void await() throws IOException {
        long deadline = nanos.getAsLong() + TransferLimits.SPACE_WAIT.toNanos();
        while (isStillLacking()) {
            if (nanos.getAsLong() - deadline >= 0) {
                throw refusal();
            }
            pause();
        }
    }

    boolean isStillLacking() {
        return lacking > room.getAsLong()
                && nanos.getAsLong() - lackingSince < TransferLimits.SPACE_ASK_AGAIN_AFTER.toNanos();
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(TransferLimits.SPACE_POLL_INTERVAL.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopping", e);
        }
    }

    private NoSpaceException refusal() {
        NoSpaceException refusal = new NoSpaceException("this peer " + reason());
        if (nanos.getAsLong() - nextSay >= 0) {
            LOG.error("{}; it goes on by itself when there is more", refusal.getMessage());
            nextSay = nanos.getAsLong() + TransferLimits.SPACE_LOG_INTERVAL.toNanos();
        }
        return refusal;
    }

    /** A human-readable description of the shortage; empty if the last check passed. Thread-safe. */
    String reason() {
        long bytes = lacking;
        return bytes == 0
                ? ""
                : "has no room for a snapshot: " + mib(bytes) + " MiB of it are missing, and only "
                        + mib(room.getAsLong()) + " MiB of the disk may be used for it";
    }

    private static long mib(long bytes) {
        return bytes >> MIB_SHIFT;
    }

    /** The snapshot would fill the disk. Already logged for the operator. */
    static final class NoSpaceException extends IOException {
        private static final long serialVersionUID = 1L;

        NoSpaceException(String message) {
            super(message);
        }
    }
}

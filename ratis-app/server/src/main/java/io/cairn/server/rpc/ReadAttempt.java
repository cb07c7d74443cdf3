package io.cairn.server.rpc;

import io.cairn.server.budget.Budget;
import io.cairn.server.budget.ConnectionMemory;
import io.cairn.server.budget.Spool;
import io.cairn.server.budget.Spools;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * One attempt at a read of unknown size, in one {@link Workers.Lane}. A read that outgrows its lane is abandoned and
 * repeated in the next, so that small reads never wait behind large ones. For example, a read of 2 MiB is abandoned at
 * the 512 KiB limit of the small lane, and then completes in the large lane. Not thread-safe.
 */
public final class ReadAttempt {
    /**
     * The bytes that are counted for each row in addition to its size. Reading a row costs about as much as copying
     * this many bytes.
     */
    private static final int ROW_BYTES = 64;

    private static final long DISK_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** How long a read waits for disk space. This is long enough for stalled readers to be disconnected. */
    private static final long DISK_TIMEOUT_NANOS = 2 * ConnectionMemory.STALL_TIMEOUT.toNanos();

    /** Signals that the read must be repeated in the next lane. */
    static final class LaneExceededException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        LaneExceededException() {
            super(null, null, false, false);
        }
    }

    private final Workers.Lane lane;
    private final Spools spools;
    private final BooleanSupplier cancelled;
    private long bytes;

    ReadAttempt(Workers.Lane lane, Spools spools, BooleanSupplier cancelled) {
        this.lane = lane;
        this.spools = spools;
        this.cancelled = cancelled;
    }

    /** Creates a spool, which the caller must close. */
    public Spool spool() {
        return spools.create(this::awaitDiskSpace);
    }

    /** Counts a row that was read. Throws if the attempt must end. */
    public void count(long rowBytes) {
        bytes += rowBytes + ROW_BYTES;
        if (bytes > lane.bytesMax()) {
            throw new LaneExceededException();
        }
        checkCancelled();
    }

    /** Throws if the call was cancelled or the peer is stopping. */
    public void checkCancelled() {
        if (cancelled.getAsBoolean() || Thread.currentThread().isInterrupted()) {
            throw Status.CANCELLED.asRuntimeException();
        }
    }

    /**
     * Waits for disk space if this is the last lane, and otherwise moves the read to the next lane. The last lane has
     * only one thread, so two unfinished responses never wait for each other's disk space.
     */
    private boolean awaitDiskSpace() {
        if (lane.next() != null) {
            throw new LaneExceededException();
        }
        Budget disk = spools.disk();
        long used = disk.used();
        long deadline = System.nanoTime() + DISK_TIMEOUT_NANOS;
        while (used > 0 && disk.used() >= used && System.nanoTime() - deadline < 0) {
            checkCancelled();
            // This records a shortage, so that the connections of stalled readers are closed after their timeout.
            disk.hasAvailable(Integer.MAX_VALUE);
            LockSupport.parkNanos(DISK_POLL_NANOS);
        }
        return disk.used() < used;
    }
}

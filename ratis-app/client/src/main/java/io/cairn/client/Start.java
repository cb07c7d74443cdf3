package io.cairn.client;

import io.cairn.api.log.ReadRequest;
import io.cairn.common.Preview;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * The starting point of a read or a subscription. For example, {@code log.read(Start.last(10))} reads the last ten
 * records of a log. Immutable.
 */
public final class Start {
    /** Starts at the oldest record that exists. */
    public static final Start OLDEST = new Start(ReadRequest.newBuilder());

    /** Starts at the next record to be appended. */
    public static final Start END = last(0);

    private final ReadRequest wire;

    private Start(ReadRequest.Builder wire) {
        this.wire = wire.build();
    }

    /**
     * Starts at the record after the given {@link LogRecord#sequence}. Use this method to resume reading, because it
     * detects lost records. The read fails with TRIMMED or DELETED if later records were removed, and with
     * OTHER_HISTORY if the record was lost in a restore.
     *
     * @throws IllegalArgumentException if the sequence number is negative
     */
    public static Start after(long sequence) {
        return new Start(ReadRequest.newBuilder().setAfter(nonNegative(sequence)));
    }

    /**
     * Starts where a subscriber was when it returned the checkpoint. The read fails like that of {@link #after}, but only
     * if records were removed since then.
     */
    @Preview
    public static Start at(Checkpoint checkpoint) {
        return resume(checkpoint.after(), checkpoint.checked());
    }

    /** Like {@link #after}, but skips the records that have been trimmed or deleted so far. */
    public static Start skippingRemovedAfter(long sequence) {
        return resume(nonNegative(sequence), Long.MAX_VALUE);
    }

    /**
     * Starts at a position of a single log. The read fails with TRIMMED if the position is before the log's first
     * position, and with WRONG_POSITION if it is beyond the log's next position. After a deletion or a restore, the
     * position may refer to a different record than before.
     *
     * @throws IllegalArgumentException if the position is less than 1
     */
    public static Start position(long position) {
        return new Start(ReadRequest.newBuilder().setFrom(Log.checkPosition(position)));
    }

    /**
     * Starts at the first record whose {@link LogRecord#time} is at or after the given time, which may be in the
     * future. The read fails with TRIMMED or DELETED if such records were removed. To skip them instead, use
     * {@link #skippingRemovedSince}.
     */
    public static Start time(Instant time) {
        long millis = time.isAfter(Instant.EPOCH) ? time.minusNanos(1).toEpochMilli() + 1 : 0;
        return new Start(ReadRequest.newBuilder().setSinceMs(millis).setNotBeforeMs(millis));
    }

    /** Like {@link #time}, but skips the records that have been trimmed or deleted so far. */
    @Preview
    public static Start skippingRemovedSince(Instant time) {
        return time(time).skippingRemoved();
    }

    /** Makes a time-based start skip removed records. Returns any other start unchanged. */
    Start skippingRemoved() {
        return wire.hasSinceMs() ? new Start(request().setChecked(Long.MAX_VALUE)) : this;
    }

    /** Returns the argument of {@link #skippingRemovedAfter}, or empty for any other start. */
    OptionalLong skipsRemovedAfter() {
        return wire.hasAfter() && wire.getChecked() == Long.MAX_VALUE
                ? OptionalLong.of(wire.getAfter())
                : OptionalLong.empty();
    }

    boolean isAfter(Instant time) {
        return wire.getSinceMs() > time.toEpochMilli() + 1;
    }

    /**
     * Starts the given number of records before the end, or at the oldest record if there are fewer records.
     *
     * @throws IllegalArgumentException if the number is negative
     */
    public static Start last(long records) {
        return new Start(ReadRequest.newBuilder().setLast(nonNegative(records)));
    }

    /**
     * Starts after the sequence number {@code after}. Trims and deletions up to the sequence number {@code checked} do
     * not fail the read. See {@code ReadRequest} in {@code log.proto}.
     */
    static Start resume(long after, long checked) {
        return new Start(ReadRequest.newBuilder().setAfter(after).setChecked(checked));
    }

    /** Returns whether this start is relative to the end, so that its meaning changes with each append. */
    boolean isRelativeToEnd() {
        return wire.hasLast();
    }

    ReadRequest.Builder request() {
        return wire.toBuilder();
    }

    private static long nonNegative(long number) {
        if (number < 0) {
            throw new IllegalArgumentException("a sequence number or a count must not be negative: " + number);
        }
        return number;
    }
}

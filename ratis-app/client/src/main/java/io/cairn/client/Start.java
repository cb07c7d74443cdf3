package io.cairn.client;

import io.cairn.api.log.ReadRequest;
import io.cairn.common.Preview;
import java.time.Instant;

/** Where a read or a follower begins. Immutable. */
public final class Start {
    /** At the oldest record that exists. */
    public static final Start OLDEST = new Start(ReadRequest.newBuilder());

    /** At the next record that is appended. */
    public static final Start END = last(0);

    private final ReadRequest wire;

    private Start(ReadRequest.Builder wire) {
        this.wire = wire.build();
    }

    /**
     * At the record after a {@link LogRecord#sequence}. This is the way to resume: it fails with TRIMMED or DELETED if
     * later records were removed, and with OTHER_HISTORY if a restore has lost the record.
     */
    public static Start after(long sequence) {
        return new Start(ReadRequest.newBuilder().setAfter(nonNegative(sequence)));
    }

    /** Like {@link #after}, but passes over the records that have been trimmed or deleted so far. */
    public static Start skippingRemovedAfter(long sequence) {
        return resume(nonNegative(sequence), Long.MAX_VALUE);
    }

    /**
     * At a position of a single log. It fails with TRIMMED before the log's first position, and with WRONG_POSITION
     * beyond its next one. After a deletion or a restore, the position may hold another record than before.
     *
     * @throws IllegalArgumentException if the position is less than 1
     */
    public static Start position(long position) {
        return new Start(ReadRequest.newBuilder().setFrom(Log.checkPosition(position)));
    }

    /**
     * At the first record whose {@link LogRecord#time} is not before this time, which may be in the future. It fails with TRIMMED or DELETED if
     * such records were removed; see {@link #skippingRemovedSince}.
     */
    public static Start time(Instant time) {
        long millis = time.isAfter(Instant.EPOCH) ? time.minusNanos(1).toEpochMilli() + 1 : 0;
        return new Start(ReadRequest.newBuilder().setSinceMs(millis).setNotBeforeMs(millis));
    }

    /** Like {@link #time}, but passes over the records that have been trimmed or deleted so far. */
    @Preview
    public static Start skippingRemovedSince(Instant time) {
        return time(time).skippingRemoved();
    }

    /** Only for a start at a time; other starts are returned as they are. */
    Start skippingRemoved() {
        return wire.hasSinceMs() ? new Start(request().setChecked(Long.MAX_VALUE)) : this;
    }

    boolean isAfter(Instant time) {
        return wire.getSinceMs() > time.toEpochMilli() + 1;
    }

    /** This many records before the end, or at the oldest record if there are fewer. */
    public static Start last(long records) {
        return new Start(ReadRequest.newBuilder().setLast(nonNegative(records)));
    }

    /** See {@code ReadRequest} in {@code log.proto}. */
    static Start resume(long after, long checked) {
        return new Start(ReadRequest.newBuilder().setAfter(after).setChecked(checked));
    }

    /** Whether its meaning changes with each append. */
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

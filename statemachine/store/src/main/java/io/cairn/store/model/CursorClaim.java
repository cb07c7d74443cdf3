package io.cairn.store.model;

import java.util.function.LongPredicate;

/**
 * What the consumers of a cursor share besides its position.
 *
 * @param holder the lease of the consumer that holds the cursor, or 0. The cursor is free once that lease has ended.
 * @param successor the lease of the consumer that has asked for the cursor, or 0
 * @param failures the number of failed attempts to process the next record
 * @param deadLetters the number of records that consumers have given up on
 */
public record CursorClaim(long holder, long successor, long failures, long deadLetters) {
    public static final CursorClaim NONE = new CursorClaim(0, 0, 0, 0);

    public CursorClaim withLeases(long newHolder, long newSuccessor) {
        return new CursorClaim(newHolder, newSuccessor, failures, deadLetters);
    }

    /** Returns the claim without the leases that have ended. */
    public CursorClaim among(LongPredicate leases) {
        return withLeases(
                holder != 0 && leases.test(holder) ? holder : 0,
                successor != 0 && leases.test(successor) ? successor : 0);
    }

    public CursorClaim failed() {
        return new CursorClaim(holder, successor, failures + 1, deadLetters);
    }

    public CursorClaim moved(boolean deadLetter) {
        return new CursorClaim(holder, successor, 0, deadLetters + (deadLetter ? 1 : 0));
    }

    public static CursorClaim read(ByteReader in) {
        return new CursorClaim(in.readFixed64(), in.readFixed64(), in.readVarint(), in.readVarint());
    }

    public void write(ByteWriter out) {
        out.writeFixed64(holder).writeFixed64(successor).writeVarint(failures).writeVarint(deadLetters);
    }
}

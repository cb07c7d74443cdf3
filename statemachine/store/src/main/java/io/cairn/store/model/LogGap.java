package io.cairn.store.model;

/**
 * Why a reader cannot go on without missing records.
 *
 * @param log the name of the log; empty if the kind concerns no particular log
 * @param number see {@link Kind}
 */
public record LogGap(Kind kind, String log, long number) {
    /** Ordinals serve as codes, so only append new constants. */
    public enum Kind {
        /** Unread records were trimmed. The number is the first position that was kept. */
        TRIMMED,
        /** The log was deleted. */
        DELETED,
        /** Logs were deleted, and too many to remember which. */
        FORGOTTEN,
        /** The reader has come to records that a restore has lost. The number is the last sequence number before them. */
        RESTORED,
        /** The reader is beyond the end, so its place is in another cluster. The number is the last sequence number. */
        BEYOND_END,
        /** The reader starts beyond the end of a log. The number is the log's next position. */
        WRONG_POSITION
    }

    public static LogGap read(ByteReader in) {
        return new LogGap(Kind.values()[in.readByte()], in.readText(), in.readVarint());
    }

    public ByteWriter write(ByteWriter out) {
        return out.writeByte(kind.ordinal()).writeText(log).writeVarint(number);
    }
}

package io.cairn.store.command;

import io.cairn.store.command.Operation.AcquireCursor;
import io.cairn.store.command.Operation.Append;
import io.cairn.store.command.Operation.ClaimCursor;
import io.cairn.store.command.Operation.CursorWrite;
import io.cairn.store.command.Operation.DeleteCursor;
import io.cairn.store.command.Operation.DeleteLog;
import io.cairn.store.command.Operation.LogWrite;
import io.cairn.store.command.Operation.MoveCursor;
import io.cairn.store.command.Operation.Retain;
import io.cairn.store.command.Operation.Trim;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.Retention;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the operations on logs and cursors, in the notation of {@link BatchCodec}.
 *
 * <pre>
 * operation = 62 log expected:varint expectedSequence:varint key records | 63 log before:varint | 64 log retention
 *           | 80 log force:byte | 81 cursor | 82 cursor after:varint | 83 cursor epoch:varint after:varint | 84 cursor
 *           | 85 cursor step:byte number:fixed64 | 86 cursor epoch:varint after:varint
 * retention = records:varint bytes:varint ageMillis:varint waitsForCursors:byte
 * cursor    = logs (isPrefix:byte | 2 shard:byte shards:byte) name
 * </pre>
 */
final class LogCodec {
    private LogCodec() {}

    static void write(ByteWriter out, LogWrite write) {
        if (write instanceof Append append) {
            out.writeByte(Tag.APPEND).writeText(append.log()).writeVarint(append.expected());
            out.writeVarint(append.expectedSequence())
                    .writeText(append.key())
                    .writeVarint(append.records().size())
                    .writeRaw(append.records().packed());
        } else if (write instanceof Trim trim) {
            out.writeByte(Tag.TRIM).writeText(trim.log()).writeVarint(trim.before());
        } else if (write instanceof Retain retain) {
            retain.retention().write(out.writeByte(Tag.RETAIN).writeText(retain.log()));
        } else {
            out.writeByte(Tag.DELETE_LOG).writeText(write.log()).writeByte(((DeleteLog) write).forced() ? 1 : 0);
        }
    }

    static void write(ByteWriter out, CursorWrite write) {
        if (write instanceof AcquireCursor acquire) {
            write.cursor().write(out.writeByte(acquire.resetAfter().isEmpty() ? Tag.ACQUIRE_CURSOR : Tag.RESET_CURSOR));
            acquire.resetAfter().ifPresent(out::writeVarint);
        } else if (write instanceof MoveCursor move) {
            write.cursor()
                    .write(out.writeByte(move.deadLetter() ? Tag.MOVE_CURSOR_PAST_DEAD_LETTER : Tag.MOVE_CURSOR))
                    .writeVarint(move.epoch())
                    .writeVarint(move.after());
        } else if (write instanceof ClaimCursor claim) {
            write.cursor()
                    .write(out.writeByte(Tag.CLAIM_CURSOR))
                    .writeByte(claim.step().ordinal())
                    .writeFixed64(claim.number());
        } else {
            write.cursor().write(out.writeByte(Tag.DELETE_CURSOR));
        }
    }

    /** Reads the operation with this tag, or returns null if the tag belongs to another kind of command. */
    static @Nullable Operation read(int tag, ByteReader in) {
        return switch (tag) {
            case Tag.APPEND -> append(in);
            case Tag.TRIM -> new Trim(in.readText(), in.readVarint());
            case Tag.RETAIN -> new Retain(in.readText(), Retention.read(in));
            case Tag.DELETE_LOG -> new DeleteLog(in.readText(), in.readByte() != 0);
            case Tag.ACQUIRE_CURSOR -> new AcquireCursor(CursorId.read(in), OptionalLong.empty());
            case Tag.RESET_CURSOR -> new AcquireCursor(CursorId.read(in), OptionalLong.of(in.readVarint()));
            case Tag.MOVE_CURSOR, Tag.MOVE_CURSOR_PAST_DEAD_LETTER ->
                new MoveCursor(CursorId.read(in), in.readVarint(), in.readVarint(), tag != Tag.MOVE_CURSOR);
            case Tag.CLAIM_CURSOR -> new ClaimCursor(CursorId.read(in), step(in.readByte()), in.readFixed64());
            case Tag.DELETE_CURSOR -> new DeleteCursor(CursorId.read(in));
            default -> null;
        };
    }

    private static ClaimCursor.Step step(int ordinal) {
        ClaimCursor.Step[] steps = ClaimCursor.Step.values();
        if (ordinal < 0 || ordinal >= steps.length) {
            throw new IllegalArgumentException("unknown step of a claim: " + ordinal);
        }
        return steps[ordinal];
    }

    private static Append append(ByteReader in) {
        String log = in.readText();
        long expected = in.readVarint();
        long expectedSequence = in.readVarint();
        String key = in.readText();
        return new Append(log, Records.unpack(in.readSlice()), expected, expectedSequence, key);
    }
}

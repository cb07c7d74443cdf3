package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;

/** Encodes a range of keys in a command: {@code 0 key | 1 start end | 2 start}. The last form has no end. */
final class RangeCodec {
    private static final int SINGLE_KEY = 0;
    private static final int HALF_OPEN = 1;
    private static final int OPEN_END = 2;

    private RangeCodec() {}

    static ByteWriter write(ByteWriter out, KeyRange range) {
        Bytes end = range.end();
        if (range.isSingle()) {
            return out.writeByte(SINGLE_KEY).writeBytes(range.start());
        }
        return end == null
                ? out.writeByte(OPEN_END).writeBytes(range.start())
                : out.writeByte(HALF_OPEN).writeBytes(range.start()).writeBytes(end);
    }

    static KeyRange read(ByteReader in) throws UnknownCommandException {
        int kind = in.readByte();
        Bytes start = in.readBytes();
        return switch (kind) {
            case SINGLE_KEY -> KeyRange.single(start);
            case HALF_OPEN -> new KeyRange(start, in.readBytes());
            case OPEN_END -> new KeyRange(start, null);
            default -> throw new UnknownCommandException("range of unknown kind " + kind);
        };
    }
}

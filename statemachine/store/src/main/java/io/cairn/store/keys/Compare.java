package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.ByteWriter;

/**
 * A guard of a transaction: true when it holds for every key of the range. A range without keys is compared as one
 * missing key. The version, revisions and lease of a missing key are 0, and every comparison of its value is false.
 *
 * @param number what VERSION, CREATE, MOD and LEASE are compared with
 * @param value what VALUE is compared with
 */
public record Compare(KeyRange range, Result result, Compare.Target target, long number, Bytes value) {
    /** etcd's compare result. A comparison with a result that etcd does not recognize is always true. */
    public enum Result {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL,
        UNRECOGNIZED
    }

    /** etcd's compare target. A target that etcd does not recognize compares as equal. */
    public enum Target {
        VERSION,
        CREATE,
        MOD,
        VALUE,
        LEASE,
        UNRECOGNIZED
    }

    static Compare read(CommandReader in) throws UnknownCommandException {
        return new Compare(
                RangeCodec.read(in),
                in.readConstant(Result.values()),
                in.readConstant(Target.values()),
                in.readVarint(),
                in.readBytes());
    }

    void write(ByteWriter out) {
        RangeCodec.write(out, range).writeByte(result.ordinal()).writeByte(target.ordinal());
        out.writeVarint(number).writeBytes(value);
    }
}

package io.cairn.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.ByteStrings;
import io.cairn.common.Bytes;

/** Zero-copy conversion between protobuf's and Cairn's byte strings, which are both immutable. */
public final class WireBytes {
    private WireBytes() {}

    public static ByteString toWire(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
    }

    /** Reuses the array of a freshly parsed field; copies only if the field is a slice of a larger array. */
    public static Bytes fromWire(ByteString bytes) {
        return Bytes.unsafeWrap(ByteStrings.unsafeArray(bytes));
    }
}

package io.cairn.etcd.rpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.common.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Zero-copy conversion between protobuf's and Cairn's byte strings, which are both immutable. */
public final class WireBytes {
    private WireBytes() {}

    public static ByteString toWire(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.array());
    }

    /** Reuses the array of a freshly parsed field; copies only if the field is a slice of a larger array. */
    public static Bytes fromWire(ByteString bytes) {
        if (bytes.isEmpty()) {
            return Bytes.EMPTY;
        }
        Whole whole = new Whole(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, whole);
        } catch (IOException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
        byte[] array = whole.array;
        return Bytes.wrap(array.length == 0 ? bytes.toByteArray() : array);
    }

    /** Captures the backing array if it is exactly the whole string; ignores partial writes. */
    private static final class Whole extends ByteOutput {
        private static final byte[] NONE = {};

        private final int size;
        private byte[] array = NONE;

        private Whole(int size) {
            this.size = size;
        }

        @Override
        public void writeLazy(byte[] value, int offset, int length) {
            if (offset == 0 && length == size && value.length == size) {
                array = value;
            }
        }

        @Override
        public void write(byte value) {}

        @Override
        public void write(byte[] value, int offset, int length) {}

        @Override
        public void write(ByteBuffer value) {}

        @Override
        public void writeLazy(ByteBuffer value) {}
    }
}

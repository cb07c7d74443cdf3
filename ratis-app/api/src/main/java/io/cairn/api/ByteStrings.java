package io.cairn.api;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** The inverse of {@link UnsafeByteOperations#unsafeWrap(byte[])}, which protobuf lacks. */
public final class ByteStrings {
    private ByteStrings() {}

    /**
     * Returns the backing array of a parsed field, or a copy if the field is a slice of a larger array. The caller must
     * never modify it.
     */
    public static byte[] unsafeArray(ByteString bytes) {
        if (bytes.isEmpty()) {
            return BackingArray.NONE;
        }
        BackingArray backing = new BackingArray(bytes.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(bytes, backing);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return backing.array.length == 0 ? bytes.toByteArray() : backing.array;
    }

    /** Captures the backing array if it holds exactly the bytes of the {@link ByteString}; ignores partial writes. */
    private static final class BackingArray extends ByteOutput {
        private static final byte[] NONE = {};

        private final int size;
        private byte[] array = NONE;

        private BackingArray(int size) {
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

package io.cairn.server.port;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the fields of an encoded message without parsing it. Two bytes on the wire can become a hundred bytes of
 * objects, so the length of a request does not bound its heap usage.
 */
final class FieldCount {
    /** Deeper than any request may be nested; the parser rejects the rest. */
    private static final int DEPTH_MAX = 512;

    private final InputStream in;
    private long position;
    private int fields;

    private FieldCount(InputStream in) {
        this.in = in;
    }

    /**
     * Counts up to the first malformed field, at which the parser will stop too.
     *
     * @param message a stream that supports marks; its position is restored afterwards
     */
    static int of(InputStream message, int length, Descriptor type) throws IOException {
        FieldCount count = new FieldCount(message);
        message.mark(length);
        try {
            count.message(type, length, 0);
        } catch (EOFException malformed) {
            return count.fields;
        } finally {
            message.reset();
        }
        return count.fields;
    }

    private void message(Descriptor type, long end, int depth) throws IOException {
        while (position < end) {
            int tag = (int) varint();
            fields++;
            switch (WireFormat.getTagWireType(tag)) {
                case WireFormat.WIRETYPE_VARINT -> varint();
                case WireFormat.WIRETYPE_FIXED64 -> skip(Long.BYTES);
                case WireFormat.WIRETYPE_FIXED32 -> skip(Integer.BYTES);
                case WireFormat.WIRETYPE_LENGTH_DELIMITED ->
                    delimited(type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)), (int) varint(), depth);
                default -> {
                    // The start and end tags of a group have no payload.
                }
            }
        }
    }

    private void delimited(@Nullable FieldDescriptor field, int length, int depth) throws IOException {
        if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE && depth < DEPTH_MAX) {
            message(field.getMessageType(), position + length, depth + 1);
        } else {
            fields += field != null && field.isPackable() ? Math.max(0, Math.min(length, in.available())) : 0;
            skip(length);
        }
    }

    private void skip(int bytes) throws IOException {
        if (bytes < 0) {
            throw new EOFException();
        }
        in.skipNBytes(bytes);
        position += bytes;
    }

    private long varint() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = in.read();
            position++;
            if (next < 0) {
                break;
            }
            value |= (next & 0x7FL) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new EOFException();
    }
}

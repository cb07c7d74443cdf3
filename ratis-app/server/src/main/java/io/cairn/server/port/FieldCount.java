package io.cairn.server.port;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/**
 * Counts the fields of an encoded message without parsing it. Two bytes on the wire can become a hundred bytes of
 * objects, so the length of a request does not bound its heap usage.
 */
final class FieldCount {
    /**
     * The nesting depth up to which fields are counted. No valid request is nested this deeply, and the parser rejects
     * any request that is.
     */
    private static final int DEPTH_MAX = 512;

    /**
     * The maximum size of the read buffer. The buffer holds many small fields, while most of a large field is skipped
     * without being copied.
     */
    private static final int BUFFER_BYTES_MAX = 2 << 10;

    private final CodedInputStream in;
    private final int length;
    private int fields;

    private FieldCount(InputStream message, int length) {
        this.in = CodedInputStream.newInstance(message, Math.min(length, BUFFER_BYTES_MAX));
        this.length = length;
    }

    /**
     * Counts up to the first malformed field, at which the parser will stop too.
     *
     * @param message a stream that supports marks; its position is restored afterwards
     */
    static int of(InputStream message, int length, Descriptor type) throws IOException {
        FieldCount count = new FieldCount(message, length);
        message.mark(length);
        try {
            count.message(type, length, 0);
        } catch (InvalidProtocolBufferException malformed) {
            return count.fields;
        } finally {
            message.reset();
        }
        return count.fields;
    }

    private void message(Descriptor type, long end, int depth) throws IOException {
        while (in.getTotalBytesRead() < end) {
            int tag = in.readRawVarint32();
            fields++;
            switch (WireFormat.getTagWireType(tag)) {
                case WireFormat.WIRETYPE_VARINT -> in.readRawVarint64();
                case WireFormat.WIRETYPE_FIXED64 -> in.skipRawBytes(Long.BYTES);
                case WireFormat.WIRETYPE_FIXED32 -> in.skipRawBytes(Integer.BYTES);
                case WireFormat.WIRETYPE_LENGTH_DELIMITED ->
                    delimited(type.findFieldByNumber(WireFormat.getTagFieldNumber(tag)), in.readRawVarint32(), depth);
                default -> {
                    // The start and end tags of a group have no payload.
                }
            }
        }
    }

    private void delimited(@Nullable FieldDescriptor field, int bytes, int depth) throws IOException {
        long position = in.getTotalBytesRead();
        if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE && depth < DEPTH_MAX) {
            message(field.getMessageType(), position + bytes, depth + 1);
        } else {
            fields += field != null && field.isPackable() ? (int) Math.max(0, Math.min(bytes, length - position)) : 0;
            in.skipRawBytes(bytes);
        }
    }
}

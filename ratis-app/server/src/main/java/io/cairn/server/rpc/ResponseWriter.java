package io.cairn.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.WireFormat;
import io.cairn.server.budget.Spool;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/**
 * Encodes a message field by field into a {@link Spool}, so that it never has to be on the heap as a whole. Exceptions
 * from the spool are propagated. Not thread-safe.
 */
public final class ResponseWriter implements AutoCloseable {
    /** The size of the encoding buffer. Larger values bypass the buffer. */
    private static final int BUFFER_BYTES = 2 << 10;

    /** A smaller value would keep too much of its array from being freed. */
    private static final int SHARED_BYTES_MIN = 8 << 10;

    private interface Write {
        void run() throws IOException;
    }

    private final Spool spool;
    private final CodedOutputStream out;

    /** Takes ownership of the spool. */
    public ResponseWriter(Spool spool) {
        this.spool = spool;
        this.out = CodedOutputStream.newInstance(spool, BUFFER_BYTES);
    }

    /** Adds the fields of a message of the same type. */
    public void merge(MessageLite part) {
        write(() -> part.writeTo(out));
    }

    public void add(int field, MessageLite value) {
        write(() -> out.writeMessage(field, value));
    }

    /** Writes the fields of a message. */
    public interface Fields {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    /** Adds a message of exactly this many bytes. */
    public void add(int field, int bytes, Fields value) {
        write(() -> {
            out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            out.writeUInt32NoTag(bytes);
            value.writeTo(out);
        });
    }

    /** Adds the remaining bytes of a heap buffer, which nobody may change afterwards, because a large one is not copied. */
    public void share(int field, ByteBuffer value) throws IOException {
        if (value.remaining() < SHARED_BYTES_MIN) {
            out.writeByteArray(field, value.array(), value.arrayOffset() + value.position(), value.remaining());
            return;
        }
        out.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
        out.writeUInt32NoTag(value.remaining());
        out.flush();
        spool.share(value);
    }

    public void add(int field, ByteString value) {
        write(() -> out.writeBytes(field, value));
    }

    /**
     * Adds a message that another writer has encoded, as a field that may be nested. For example, with the field
     * numbers 3 and 1, this message gets a field 3, whose own field 1 is the added message.
     *
     * @param fields the path to the value, outermost first
     */
    public void add(ResponseWriter value, int... fields) {
        write(() -> {
            try (Spool.Reader encoded = value.finish().open()) {
                for (int i = 0; i < fields.length; i++) {
                    out.writeTag(fields[i], WireFormat.WIRETYPE_LENGTH_DELIMITED);
                    out.writeUInt64NoTag(length(encoded.remaining(), fields, i + 1));
                }
                out.flush();
                encoded.transferTo(spool);
            }
        });
    }

    private static long length(long valueBytes, int[] fields, int from) {
        long bytes = valueBytes;
        for (int i = fields.length - 1; i >= from; i--) {
            bytes += CodedOutputStream.computeTagSize(fields[i]) + CodedOutputStream.computeUInt64SizeNoTag(bytes);
        }
        return bytes;
    }

    /** Returns the spool with everything written so far; this writer still owns it. */
    public Spool finish() {
        write(out::flush);
        return spool;
    }

    private void write(Write write) {
        if (spool.size() > SpooledStream.MESSAGE_BYTES_MAX) {
            throw SpooledStream.tooLarge();
        }
        try {
            write.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        spool.close();
    }
}

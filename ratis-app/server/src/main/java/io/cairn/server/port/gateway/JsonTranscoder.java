package io.cairn.server.port.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * Prints an encoded message exactly as {@link ProtoJson} would, without holding it on the heap. This class walks only
 * the enclosing messages of the current field itself; small parts are parsed and passed to protobuf's printer. The
 * elements of a repeated field must be adjacent, as every encoder writes them.
 */
final class JsonTranscoder {
    private static final int SMALL_BYTES = 16 << 10;

    /**
     * The number of bytes of a bytes field that are encoded at a time. It is a multiple of three, so that the pieces
     * need no padding in base64.
     */
    private static final int CHUNK_BYTES = 12 << 10;

    private final CodedInputStream in;
    private final Appendable out;
    private final Message.Builder type;
    private UnknownFieldSet.Builder scalars = UnknownFieldSet.newBuilder();
    private @Nullable FieldDescriptor current;
    private boolean empty = true;

    private JsonTranscoder(CodedInputStream in, Appendable out, Message.Builder type) {
        this.in = in;
        this.out = out;
        this.type = type;
    }

    static void print(InputStream encoded, Message prototype, Appendable out) throws IOException {
        new JsonTranscoder(CodedInputStream.newInstance(encoded), out, prototype.newBuilderForType()).message();
    }

    private void message() throws IOException {
        out.append('{');
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.getDescriptorForType().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null && field.getType() == FieldDescriptor.Type.MESSAGE && !field.isMapField()) {
                beginValue(field);
                nested(type.newBuilderForField(field));
            } else if (field != null && field.getType() == FieldDescriptor.Type.BYTES) {
                beginValue(field);
                base64();
            } else {
                // A map is left to the printer too, because it is an object in JSON. No response has a large one.
                endField();
                scalars.mergeFieldFrom(tag, in);
            }
        }
        endField();
        flushScalars();
        out.append('}');
    }

    private void beginValue(FieldDescriptor field) throws IOException {
        if (field == current) {
            out.append(',');
            return;
        }
        endField();
        flushScalars();
        separate();
        out.append('"').append(field.getName()).append(field.isRepeated() ? "\":[" : "\":");
        current = field;
    }

    private void endField() throws IOException {
        if (current != null && current.isRepeated()) {
            out.append(']');
        }
        current = null;
    }

    private void flushScalars() throws IOException {
        StringBuilder json = new StringBuilder();
        ProtoJson.print(type.clear().mergeFrom(scalars.build().toByteString()).build(), json);
        scalars = UnknownFieldSet.newBuilder();
        if (json.length() > "{}".length()) {
            separate();
            out.append(json, 1, json.length() - 1);
        }
    }

    private void separate() throws IOException {
        out.append(empty ? "" : ",");
        empty = false;
    }

    private void nested(Message.Builder value) throws IOException {
        int length = in.readRawVarint32();
        int outer = in.pushLimit(length);
        if (length <= SMALL_BYTES) {
            ProtoJson.print(value.mergeFrom(in).build(), out);
        } else {
            new JsonTranscoder(in, out, value).message();
        }
        in.popLimit(outer);
    }

    private void base64() throws IOException {
        out.append('"');
        for (int left = in.readRawVarint32(); left > 0; left -= CHUNK_BYTES) {
            byte[] text = Base64.getEncoder().encode(in.readRawBytes(Math.min(left, CHUNK_BYTES)));
            out.append(new String(text, StandardCharsets.US_ASCII));
        }
        out.append('"');
    }
}

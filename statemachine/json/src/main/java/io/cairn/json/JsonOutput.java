package io.cairn.json;

import io.cairn.common.Bytes;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** Writes one value, and rejects what {@link JsonInput} would not read. Not thread-safe. */
final class JsonOutput {
    private final JsonGenerator json;
    private int depth;

    private JsonOutput(JsonGenerator json, int depth) {
        this.json = json;
        this.depth = depth;
    }

    static Bytes encode(Encoding encoding, Object value) {
        return encode(encoding, value, 0);
    }

    private static Bytes encode(Encoding encoding, @Nullable Object value, int depth) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator json = JsonInput.FACTORY.createGenerator(ObjectWriteContext.empty(), bytes)) {
            new JsonOutput(json, depth).write(encoding, value);
        }
        return Bytes.unsafeWrap(bytes.toByteArray());
    }

    /** Encodes a part of the value separately, so that it can be sorted or used as a key. */
    Bytes nested(Encoding encoding, @Nullable Object value) {
        return encode(encoding, value, depth);
    }

    void write(Encoding encoding, @Nullable Object value) {
        if (value == null) {
            json.writeNull();
        } else {
            depth = JsonInput.deeper(depth);
            encoding.write(value, this);
            depth--;
        }
    }

    JsonGenerator json() {
        return json;
    }
}

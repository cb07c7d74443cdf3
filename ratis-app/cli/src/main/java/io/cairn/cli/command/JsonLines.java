package io.cairn.cli.command;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.cairn.common.Bytes;
import java.io.IOException;
import java.io.StringReader;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;

/** Parses the lines of an import strictly. Each method throws {@link IllegalArgumentException} with the cause. */
public final class JsonLines {
    private static final Gson STRICT =
            new GsonBuilder().setStrictness(Strictness.STRICT).create();

    private JsonLines() {}

    /** Leaves out the fields that are null. */
    public static JsonObject object(String line) {
        try {
            JsonObject json = STRICT.fromJson(line, JsonObject.class);
            requireDistinctNames(new JsonReader(new StringReader(line)));
            json.entrySet().removeIf(field -> field.getValue().isJsonNull());
            return json;
        } catch (JsonParseException | IOException e) {
            throw new IllegalArgumentException(
                    "it is not a JSON object; each record must be on one line, as `jq -c` writes it", e);
        }
    }

    /** A {@link JsonObject} keeps only the last value of a repeated name. */
    private static void requireDistinctNames(JsonReader in) throws IOException {
        if (in.peek() != JsonToken.BEGIN_OBJECT) {
            in.skipValue();
            return;
        }
        Set<String> names = new HashSet<>();
        for (in.beginObject(); in.hasNext(); requireDistinctNames(in)) {
            String name = in.nextName();
            require(names.add(name), "the field or header \"" + name + "\" appears twice");
        }
        in.endObject();
    }

    public static String text(JsonElement json, String what) {
        require(json.isJsonPrimitive() && json.getAsJsonPrimitive().isString(), what + " must be a string");
        return json.getAsString();
    }

    /** @param rule the message if the text is not base64 with padding */
    public static Bytes base64(String text, String rule) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(rule, e);
        }
        // The decoder also accepts many plain words, which no encoder writes.
        require(Base64.getEncoder().encodeToString(bytes).equals(text), rule);
        return Bytes.unsafeWrap(bytes);
    }

    public static void require(boolean valid, String rule) {
        if (!valid) {
            throw new IllegalArgumentException(rule);
        }
    }
}

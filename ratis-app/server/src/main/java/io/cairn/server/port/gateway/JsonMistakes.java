package io.cairn.server.port.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Explains why a body could not be parsed. The parser's own messages name Java classes, but often not the field. */
final class JsonMistakes {
    /** Bounds the stack. A mistake at a greater depth is reported without its field. */
    private static final int DEPTH_MAX = 32;

    private static final JsonFormat.Parser PARSER = JsonFormat.parser();

    private JsonMistakes() {}

    static String describe(String json, Descriptor type, Exception failure) {
        try {
            return find(JsonParser.parseString(json), type, "", 0).orElseGet(() -> reason(failure));
        } catch (JsonParseException syntax) {
            return reason(syntax);
        }
    }

    /** Returns the field that has this name in a .proto file or in JSON. */
    static Optional<FieldDescriptor> field(Descriptor type, String name) {
        return type.getFields().stream()
                .filter(field -> name.equals(field.getName()) || name.equals(field.getJsonName()))
                .findFirst();
    }

    /** Returns the path and the mistake of the first value that is invalid on its own. */
    private static Optional<String> find(JsonElement json, Descriptor type, String path, int depth) {
        if (depth > DEPTH_MAX) {
            return Optional.empty();
        }
        if (json instanceof JsonArray list) {
            return first(
                    IntStream.range(0, list.size()).boxed().toList(),
                    i -> find(list.get(i), type, path + "[" + i + "]", depth + 1));
        }
        if (json instanceof JsonObject object) {
            return first(
                    object.keySet(),
                    name -> field(type, name)
                            .flatMap(field -> inField(
                                    object.get(name), field, path.isEmpty() ? name : path + "." + name, depth)));
        }
        return json.isJsonNull() ? Optional.empty() : Optional.of(path + " must be an object");
    }

    private static <T> Optional<String> first(Collection<T> parts, Function<T, Optional<String>> mistake) {
        return parts.stream().map(mistake).flatMap(Optional::stream).findFirst();
    }

    private static Optional<String> inField(JsonElement value, FieldDescriptor field, String path, int depth) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return find(value, field.getMessageType(), path, depth + 1);
        }
        JsonObject alone = new JsonObject();
        alone.add(field.getName(), value);
        try {
            PARSER.merge(alone.toString(), DynamicMessage.newBuilder(field.getContainingType()));
            return Optional.empty();
        } catch (InvalidProtocolBufferException e) {
            return Optional.of(
                    field.getType() == FieldDescriptor.Type.BYTES
                            ? path + " must be " + (field.isRepeated() ? "a list of strings" : "a string")
                                    + " in base64"
                            : path + ": " + reason(e));
        }
    }

    private static String reason(Exception failure) {
        return String.valueOf(failure.getMessage())
                .replaceFirst("(?s)\\RSee https?://.*", "")
                .replaceFirst("^([a-z.]+\\.\\w+Exception: )+", "")
                .replaceFirst("^Use JsonReader\\S+ to accept malformed JSON", "unexpected text");
    }
}

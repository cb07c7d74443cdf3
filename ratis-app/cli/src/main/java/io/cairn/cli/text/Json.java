package io.cairn.cli.text;

import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A JSON object with its fields in insertion order. Written without reflection, which would slow down startup. */
public final class Json {
    private static final Object ABSENT = new Object();

    private final Map<String, Object> fields = new LinkedHashMap<>();

    /** Adds a field: an object, a list, a number, a boolean or a text. */
    public Json put(String name, Object value) {
        fields.put(name, value);
        return this;
    }

    /** Adds a field unless it is zero, empty or false, like etcdctl. */
    public Json putUnlessEmpty(String name, Object value) {
        boolean empty = value.equals("")
                || value.equals(false)
                || value instanceof Number number && number.longValue() == 0
                || value instanceof List<?> list && list.isEmpty();
        return empty ? this : put(name, value);
    }

    /** Adds a list, or null if it is empty, like Go. */
    public Json putList(String name, List<?> list) {
        return list.isEmpty() ? put(name, ABSENT) : put(name, list);
    }

    /** Adds an id as hexadecimal text unless it is 0. A JSON number cannot hold 64 bits. */
    public Json putId(String name, long id) {
        return id == 0 ? this : put(name, Long.toHexString(id));
    }

    /** Adds bytes in base64 unless there are none. */
    public Json putBytes(String name, byte[] bytes) {
        return putUnlessEmpty(name, Base64.getEncoder().encodeToString(bytes));
    }

    public static String text(Object value) {
        StringWriter text = new StringWriter();
        try (JsonWriter writer = new JsonWriter(text)) {
            write(writer, value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
    }

    private static void write(JsonWriter writer, Object value) throws IOException {
        if (value instanceof Json object) {
            writer.beginObject();
            for (Map.Entry<String, Object> field : object.fields.entrySet()) {
                write(writer.name(field.getKey()), field.getValue());
            }
            writer.endObject();
        } else if (value instanceof List<?> list) {
            writer.beginArray();
            for (Object item : list) {
                write(writer, item);
            }
            writer.endArray();
        } else if (value == ABSENT) {
            writer.nullValue();
        } else if (value instanceof Number number) {
            writer.value(number);
        } else if (value instanceof Boolean flag) {
            writer.value(flag.booleanValue());
        } else {
            writer.value(value.toString());
        }
    }
}

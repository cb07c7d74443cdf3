package io.cairn.json;

import org.jspecify.annotations.Nullable;

/** How the values of one declared type are written and read, as specified in docs/reference/json.md. Values are not null. */
interface Encoding {
    void write(Object value, JsonOutput out);

    /** Reads the value that begins at the current token. */
    Object read(JsonInput in);

    /** Returns the value of a component that is missing or null. */
    default @Nullable Object absent() {
        return null;
    }

    /** Returns the name under which the value is written as the key of a map. */
    default String keyOf(Object value, JsonOutput out) {
        return out.nested(this, value).text();
    }

    default Object readKey(String key, JsonInput in) {
        return in.nested(this, key);
    }
}

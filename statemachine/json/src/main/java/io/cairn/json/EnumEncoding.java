package io.cairn.json;

import java.time.DateTimeException;
import java.time.Month;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.core.JsonToken;

/**
 * Writes an enum constant by its name. Also reads what Cairn 1.x stored, which is the result of {@code toString()}, or
 * the number of a {@link Month}.
 */
final class EnumEncoding implements Encoding {
    private final Class<?> type;
    private final Map<Object, String> names = new HashMap<>();
    private final Map<String, Object> constants = new HashMap<>();

    EnumEncoding(Class<?> type) {
        this.type = type;
        Map<String, List<Object>> byLabel = new HashMap<>();
        for (Object constant : type.getEnumConstants()) {
            List<String> stored = storedNames((Enum<?>) constant);
            names.put(constant, stored.get(0));
            stored.forEach(name -> add(name, constant));
            byLabel.computeIfAbsent(String.valueOf(constant), label -> new ArrayList<>())
                    .add(constant);
        }
        // A label that several constants share is not read, because any choice could be wrong.
        byLabel.forEach((label, labelled) -> {
            if (labelled.size() == 1 || constants.containsKey(label)) {
                labelled.forEach(constant -> add(label, constant));
            }
        });
    }

    private List<String> storedNames(Enum<?> constant) {
        try {
            return StoredNames.of(type.getField(constant.name()), constant.name());
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Enum constants are singletons.
    private void add(String name, Object constant) {
        if (constants.computeIfAbsent(name, same -> constant) != constant) {
            throw new IllegalArgumentException("cannot store " + type.getSimpleName() + " as JSON: " + name
                    + " is the name or the toString() of two constants");
        }
    }

    @Override
    public void write(Object value, JsonOutput out) {
        out.json().writeString(keyOf(value, out));
    }

    @Override
    public Object read(JsonInput in) {
        if (type == Month.class && in.json().currentToken() == JsonToken.VALUE_NUMBER_INT) {
            return month(in.json().getIntValue());
        }
        in.require(JsonToken.VALUE_STRING, "a constant of " + type.getSimpleName());
        return readKey(in.json().getString(), in);
    }

    private static Month month(int number) {
        try {
            return Month.of(number);
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("Month has no constant " + number, e);
        }
    }

    @Override
    public String keyOf(Object value, JsonOutput out) {
        return Objects.requireNonNull(names.get(value));
    }

    @Override
    public Object readKey(String key, JsonInput in) {
        Object constant = constants.get(key);
        if (constant == null) {
            throw new IllegalArgumentException(
                    type.getSimpleName() + " has no constant " + key, JsonInput.unknown(key));
        }
        return constant;
    }
}

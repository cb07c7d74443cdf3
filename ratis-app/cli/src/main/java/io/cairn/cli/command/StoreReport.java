package io.cairn.cli.command;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** One object in the output of a {@link StoreProcess}. A missing field reads as empty, 0 or false. */
public record StoreReport(Map<String, String> fields) {
    public boolean has(String name) {
        return fields.containsKey(name);
    }

    public String text(String name) {
        return fields.getOrDefault(name, "");
    }

    public long number(String name) {
        return has(name) ? Long.parseLong(text(name)) : 0;
    }

    public boolean flag(String name) {
        return Boolean.parseBoolean(text(name));
    }

    /** Formats milliseconds since 1970 as ISO 8601. */
    public String time(String name) {
        return has(name) ? Instant.ofEpochMilli(number(name)).toString() : "";
    }

    /** The values of the fields {@code name.0}, {@code name.1} and so on. */
    public List<String> list(String name) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> name + "." + i)
                .takeWhile(this::has)
                .map(this::text)
                .toList();
    }
}

package io.cairn.cli.logs;

import static io.cairn.cli.command.JsonLines.base64;
import static io.cairn.cli.command.JsonLines.object;
import static io.cairn.cli.command.JsonLines.require;
import static io.cairn.cli.command.JsonLines.text;

import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.cairn.cli.text.Json;
import io.cairn.client.LogRecord;
import io.cairn.client.Op;
import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A record as one line of JSON, which {@code log read} writes and {@code log import} reads.
 *
 * @param position the position that the line names, or 0
 */
record RecordLine(String log, long position, NewRecord record, boolean isRedacted) {
    private static final Set<String> FIELDS =
            Set.of("log", "position", "sequence", "time", "value", "text", "headers", "tags", "redacted");
    /** RFC 3339, and the forms that PostgreSQL prints. */
    private static final DateTimeFormatter TIME = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .appendPattern("['T'][ ]")
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[ ]")
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    static Json json(LogRecord record) {
        Json json = new Json()
                .put("log", record.log())
                .put("position", record.position())
                .put("sequence", record.sequence())
                .put("time", record.time())
                .put("value", Base64.getEncoder().encodeToString(record.value().unsafeArray()));
        if (!record.headers().isEmpty()) {
            Json headers = new Json();
            record.headers().forEach(headers::put);
            json.put("headers", headers);
        }
        return json.putUnlessEmpty("tags", List.copyOf(record.tags())).putUnlessEmpty("redacted", record.isRedacted());
    }

    /** @throws IllegalArgumentException with the cause, if the line is not a record */
    static RecordLine parse(String line) {
        JsonObject json = object(line);
        for (String field : json.keySet()) {
            require(
                    FIELDS.contains(field),
                    "unknown field \"" + field
                            + "\"; a record has log, value or text, and optionally headers, tags, time and position");
        }
        require(json.has("log"), "the field \"log\" is missing");
        boolean isRedacted = new JsonPrimitive(true).equals(json.get("redacted"));
        return new RecordLine(
                text(json.get("log"), "log"),
                position(json),
                isRedacted
                        ? new NewRecord(Bytes.EMPTY, Map.of(), tags(json))
                        : new NewRecord(value(json), headers(json), tags(json)),
                isRedacted);
    }

    private static long position(JsonObject json) {
        if (!json.has("position")) {
            return 0;
        }
        String digits =
                json.get("position").isJsonPrimitive() ? json.get("position").getAsString() : "";
        require(digits.matches("[1-9][0-9]{0,17}"), "position must be a whole number from 1");
        return Long.parseLong(digits);
    }

    private static Bytes value(JsonObject json) {
        require(json.has("value") != json.has("text"), "a record needs either value, in base64, or text");
        if (json.has("text")) {
            String text = text(json.get("text"), "text");
            require(
                    Bytes.utf8(text).text().equals(text),
                    "text has half of a surrogate pair, which UTF-8 cannot store");
            return Bytes.utf8(text);
        }
        return base64(
                text(json.get("value"), "value"),
                "value is not base64 with padding; use the field \"text\" for plain text");
    }

    private static Map<String, String> headers(JsonObject json) {
        Map<String, String> headers = new HashMap<>();
        if (json.has("time")) {
            headers.put(NewRecord.ORIGINAL_TIME, time(text(json.get("time"), "time")));
        }
        if (json.has("headers")) {
            require(json.get("headers").isJsonObject(), "headers must be an object");
            json.getAsJsonObject("headers")
                    .asMap()
                    .forEach((name, value) -> headers.put(name, text(value, "the header " + name)));
        }
        return headers;
    }

    private static String time(String text) {
        try {
            return OffsetDateTime.parse(text.replaceFirst("(?i) ?(UTC|GMT)$", "Z"), TIME)
                    .toInstant()
                    .toString();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "time must have a date, a time of day and a zone, as in 2026-12-24T14:05:00Z", e);
        }
    }

    private static Set<String> tags(JsonObject json) {
        if (!json.has("tags")) {
            return Set.of();
        }
        require(json.get("tags").isJsonArray(), "tags must be an array");
        return json.getAsJsonArray("tags").asList().stream()
                .map(tag -> text(tag, "a tag"))
                .collect(Collectors.toSet());
    }

    RecordLine at(long other) {
        return new RecordLine(log, other, record, isRedacted);
    }

    /** Returns whether a stored record is this one. An erased record is never imported again. */
    boolean isStoredAs(LogRecord stored) {
        Map<String, String> headers = new HashMap<>(stored.headers());
        // An export may be imported into the cluster that it came from.
        if (record.headers().containsKey(NewRecord.ORIGINAL_TIME)) {
            headers.putIfAbsent(NewRecord.ORIGINAL_TIME, stored.time().toString());
        }
        return stored.isRedacted()
                || isRedacted
                || record.equals(new NewRecord(stored.value(), headers, stored.tags()));
    }

    /** Returns whether this line is redacted, and a stored record still has more than it. */
    boolean erases(LogRecord stored) {
        return isRedacted && !(stored.isRedacted() && record.tags().containsAll(stored.tags()));
    }

    Op redaction() {
        return Op.redact(log, position, record.tags());
    }

    long bytes() {
        long bytes = (long) log.length() + record.value().length();
        for (Map.Entry<String, String> header : record.headers().entrySet()) {
            bytes += header.getKey().length() + header.getValue().length();
        }
        return bytes + record.tags().stream().mapToLong(String::length).sum();
    }
}

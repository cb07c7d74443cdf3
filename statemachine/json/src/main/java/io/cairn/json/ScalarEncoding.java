package io.cairn.json;

import io.cairn.common.Bytes;
import java.lang.invoke.MethodType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Currency;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import tools.jackson.core.JsonToken;
import tools.jackson.core.io.NumberOutput;

/** A type that is written as one string, number or boolean. */
record ScalarEncoding(Kind kind, Function<Object, String> format, Function<String, ?> parse) implements Encoding {
    /** The heap that a decoded scalar takes, apart from its text. A string with its array is the largest common case. */
    private static final int SCALAR_BYTES = 48;

    enum Kind {
        STRING("a string"),
        INTEGER("an integer"),
        DECIMAL("a number"),
        BOOLEAN("true or false");

        private final String description;

        Kind(String description) {
            this.description = description;
        }
    }

    /** The values of a float or a double that JSON has no number for. They are written as strings. */
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private static final Map<Class<?>, ScalarEncoding> BY_TYPE = Map.ofEntries(
            plain(Boolean.class, Kind.BOOLEAN, ScalarEncoding::parseBoolean),
            plain(Byte.class, Kind.INTEGER, Byte::valueOf),
            plain(Short.class, Kind.INTEGER, Short::valueOf),
            plain(Integer.class, Kind.INTEGER, Integer::valueOf),
            plain(Long.class, Kind.INTEGER, Long::valueOf),
            plain(BigInteger.class, Kind.INTEGER, BigInteger::new),
            plain(BigDecimal.class, Kind.DECIMAL, BigDecimal::new),
            // Double.toString gives different digits before Java 19, and all peers must write the same bytes.
            formatted(Double.class, Kind.DECIMAL, value -> NumberOutput.toString(value, true), Double::valueOf),
            formatted(Float.class, Kind.DECIMAL, value -> NumberOutput.toString(value, true), Float::valueOf),
            plain(Character.class, Kind.STRING, ScalarEncoding::parseCharacter),
            plain(String.class, Kind.STRING, text -> text),
            plain(UUID.class, Kind.STRING, UUID::fromString),
            plain(URI.class, Kind.STRING, URI::create),
            plain(Currency.class, Kind.STRING, Currency::getInstance),
            formatted(byte[].class, Kind.STRING, Base64.getEncoder()::encodeToString, Base64.getDecoder()::decode),
            formatted(
                    Bytes.class,
                    Kind.STRING,
                    bytes -> Base64.getEncoder().encodeToString(bytes.unsafeArray()),
                    text -> Bytes.unsafeWrap(Base64.getDecoder().decode(text))),
            plain(Instant.class, Kind.STRING, Instant::parse),
            plain(Duration.class, Kind.STRING, Duration::parse),
            plain(Period.class, Kind.STRING, Period::parse),
            plain(Year.class, Kind.INTEGER, text -> Year.of(Integer.parseInt(text))),
            plain(YearMonth.class, Kind.STRING, ScalarEncoding::parseYearMonth),
            plain(MonthDay.class, Kind.STRING, MonthDay::parse),
            plain(LocalDate.class, Kind.STRING, LocalDate::parse),
            formatted(LocalTime.class, Kind.STRING, DateTimeFormatter.ISO_LOCAL_TIME::format, LocalTime::parse),
            formatted(
                    LocalDateTime.class,
                    Kind.STRING,
                    DateTimeFormatter.ISO_LOCAL_DATE_TIME::format,
                    LocalDateTime::parse),
            plain(OffsetTime.class, Kind.STRING, OffsetTime::parse),
            formatted(
                    OffsetDateTime.class,
                    Kind.STRING,
                    DateTimeFormatter.ISO_OFFSET_DATE_TIME::format,
                    OffsetDateTime::parse),
            formatted(
                    ZonedDateTime.class,
                    Kind.STRING,
                    DateTimeFormatter.ISO_ZONED_DATE_TIME::format,
                    ZonedDateTime::parse),
            plain(ZoneId.class, Kind.STRING, ZoneId::of),
            plain(ZoneOffset.class, Kind.STRING, ZoneOffset::of));

    /** Returns the encoding of a type, which may be primitive. */
    static Optional<Encoding> of(Class<?> type) {
        return Optional.ofNullable(
                BY_TYPE.get(MethodType.methodType(type).wrap().returnType()));
    }

    private static <T> Map.Entry<Class<?>, ScalarEncoding> plain(Class<T> type, Kind kind, Function<String, T> parse) {
        return formatted(type, kind, String::valueOf, parse);
    }

    private static <T> Map.Entry<Class<?>, ScalarEncoding> formatted(
            Class<T> type, Kind kind, Function<T, String> format, Function<String, T> parse) {
        return Map.entry(type, new ScalarEncoding(kind, value -> format.apply(type.cast(value)), parse));
    }

    private static Boolean parseBoolean(String text) {
        if (!text.equals("true") && !text.equals("false")) {
            throw new IllegalArgumentException("not a boolean");
        }
        return text.equals("true");
    }

    private static Character parseCharacter(String text) {
        if (text.length() != 1) {
            throw new IllegalArgumentException("not one character");
        }
        return text.charAt(0);
    }

    /** {@link YearMonth#parse} cannot read what {@link YearMonth#toString} writes for a year after 9999. */
    private static YearMonth parseYearMonth(String text) {
        int dash = Math.max(0, text.lastIndexOf('-'));
        return YearMonth.of(Integer.parseInt(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    @Override
    public void write(Object value, JsonOutput out) {
        String text = keyOf(value, out);
        if (kind == Kind.STRING || NOT_FINITE.contains(text)) {
            out.json().writeString(text);
        } else {
            out.json().writeRawValue(text);
        }
    }

    @Override
    public Object read(JsonInput in) {
        JsonToken token = in.json().currentToken();
        boolean matches = switch (kind) {
            case STRING -> token == JsonToken.VALUE_STRING;
            case INTEGER -> token == JsonToken.VALUE_NUMBER_INT;
            case DECIMAL ->
                token.isNumeric()
                        || token == JsonToken.VALUE_STRING
                                && NOT_FINITE.contains(in.json().getString());
            case BOOLEAN -> token.isBoolean();
        };
        if (!matches) {
            throw in.unexpected(kind.description);
        }
        Object value = readKey(in.json().getString(), in);
        if (token.isNumeric()
                && (value instanceof Double || value instanceof Float)
                && Double.isInfinite(((Number) value).doubleValue())) {
            throw new IllegalArgumentException(in.json().getString() + " is out of range");
        }
        return value;
    }

    @Override
    public String keyOf(Object value, JsonOutput out) {
        return checked(format.apply(value));
    }

    @Override
    public Object readKey(String key, JsonInput in) {
        in.allocate((kind == Kind.STRING ? SCALAR_BYTES : JsonInput.OBJECT_BYTES) + (long) key.length());
        try {
            return parse.apply(checked(key));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private String checked(String text) {
        if (kind != Kind.STRING && text.length() > JsonInput.NUMBER_LENGTH_MAX) {
            throw new IllegalArgumentException("a number has more than " + JsonInput.NUMBER_LENGTH_MAX + " characters");
        }
        return text;
    }
}

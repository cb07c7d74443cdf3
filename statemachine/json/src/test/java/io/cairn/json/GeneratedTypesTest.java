package io.cairn.json;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random records and sealed interfaces, and generates random values for them. Each value must survive a round
 * trip through the codec, unless the codec rejects its type. The codec must also agree with those of the releases.
 */
@Tag("thorough")
class GeneratedTypesTest {
    private static final int TYPES = Integer.getInteger("cairn.types", 60);
    private static final int VALUES = 3;
    private static final int DEPTH = 3;

    /**
     * A type in Java syntax.
     *
     * @param value returns an expression for a random value
     * @param isKey whether it can be the key of a map
     * @param isSupported false if the codec must reject it
     */
    private record Type(String name, Supplier<String> value, boolean isKey, boolean isSupported) {}

    private final long seed = Long.getLong("cairn.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final StringBuilder declarations = new StringBuilder();
    private int names;

    private String one(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private Type scalar() {
        Supplier<String> instant = () -> "Instant.ofEpochSecond(" + random.nextLong(-100_000_000_000L, 400_000_000_000L)
                + "L, " + one("0", "1", "120000000") + ")";
        Supplier<String> offset = () -> "ZoneOffset.of(\"" + one("Z", "+02:00", "-09:30") + "\")";
        Supplier<String> zone =
                () -> "ZoneId.of(\"" + one("UTC", "Z", "Europe/Berlin", "Asia/Kathmandu", "+03:00") + "\")";
        Map<String, Supplier<String>> values = new TreeMap<>();
        values.put("String", () -> "\"" + one("", "a", "{", "\\\"\\\\\\n\\0", "null", "\\u00e9") + "\"");
        values.put("Long", () -> one("0L", "Long.MIN_VALUE", random.nextLong() + "L"));
        values.put("Integer", () -> "" + random.nextInt());
        values.put("Byte", () -> "(byte) " + random.nextInt(256));
        values.put("Boolean", () -> one("true", "false"));
        values.put("Character", () -> one("'a'", "'\\0'", "' '", "'\"'"));
        values.put(
                "Double",
                () -> one(
                        "-0.0",
                        "Double.NaN",
                        "Double.NEGATIVE_INFINITY",
                        "Double.MIN_VALUE",
                        "" + random.nextDouble()));
        values.put("Float", () -> one("0.1f", "Float.MAX_VALUE", "Float.NaN"));
        values.put(
                "BigDecimal", () -> "new BigDecimal(\"" + one("1.10", "1E+30", "0.000000000000000000001", "0") + "\")");
        values.put("BigInteger", () -> "BigInteger.TEN.pow(" + random.nextInt(40) + ")");
        values.put("UUID", () -> "new UUID(" + random.nextLong() + "L, " + random.nextLong() + "L)");
        values.put("Bytes", () -> "Bytes.copyOf(new byte[] {" + one("", "0", "-1, 2, 3, 4") + "})");
        values.put("DayOfWeek", () -> "DayOfWeek.of(" + random.nextInt(1, 8) + ")");
        values.put("Month", () -> "Month.of(" + random.nextInt(1, 13) + ")");
        values.put("Labelled", () -> "Labelled." + one("NEW", "HELD"));
        values.put("Short", () -> "(short) " + random.nextInt());
        values.put("java.net.URI", () -> "java.net.URI.create(\"" + one("", "a:b", "/a%20b?c") + "\")");
        values.put("Currency", () -> "Currency.getInstance(\"" + one("EUR", "JPY") + "\")");
        values.put("ZoneOffset", offset);
        values.put("Instant", instant);
        values.put("Duration", () -> "Duration.ofNanos(" + random.nextLong() + "L)");
        values.put("Period", () -> "Period.of(" + random.nextInt(-2, 3) + ", 13, " + random.nextInt(40) + ")");
        values.put("ZoneId", zone);
        values.put("ZonedDateTime", () -> instant.get() + ".atZone(" + zone.get() + ")");
        values.put("OffsetDateTime", () -> instant.get() + ".atOffset(" + offset.get() + ")");
        for (String part :
                List.of("OffsetTime", "LocalDateTime", "LocalDate", "LocalTime", "YearMonth", "MonthDay", "Year")) {
            values.put(part, () -> part + ".from(" + instant.get() + ".atOffset(" + offset.get() + "))");
        }
        String name = one(values.keySet().toArray(String[]::new));
        return new Type(name, values.get(name), true, true);
    }

    private Type any(int depth) {
        if (random.nextInt(40) == 0) {
            return new Type(one("Runnable", "Calendar", "StringBuilder"), () -> "null", false, false);
        }
        if (depth == 0) {
            return scalar();
        }
        return switch (random.nextInt(8)) {
            case 0 -> container("List", any(depth - 1), "Arrays.asList(%s)", 4);
            case 1 -> container("Set", any(depth - 1), "new HashSet<>(Arrays.asList(%s))", 4);
            case 2 -> container("Optional", record(depth - 1, ""), "Stream.<%2$s>of(%1$s).findFirst()", 2);
            case 3 -> map(any(depth - 1), any(depth - 1));
            case 4 -> record(depth - 1, "");
            case 5 -> variants(depth - 1);
            default -> scalar();
        };
    }

    private String several(int bound, Supplier<String> value) {
        return Stream.generate(value).limit(random.nextInt(bound)).collect(Collectors.joining(", "));
    }

    private Type container(String kind, Type element, String format, int bound) {
        String typed =
                format.replace("Arrays.asList(%s)", "Arrays.<%2$s>asList(%1$s)").replace("HashSet<>", "HashSet<%2$s>");
        return new Type(
                kind + "<" + element.name + ">",
                () -> typed.formatted(several(bound, element.value), element.name),
                false,
                element.isSupported);
    }

    private Type map(Type key, Type value) {
        String types = "<" + key.name + ", " + value.name + ">";
        return new Type(
                "Map" + types,
                () -> "Types." + types + "map(" + several(4, () -> key.value.get() + ", " + value.value.get()) + ")",
                false,
                key.isKey && key.isSupported && value.isSupported);
    }

    private Type record(int depth, String supertype) {
        String name = "R" + names++;
        List<Type> components =
                Stream.generate(() -> any(depth)).limit(random.nextInt(4)).toList();
        String header = IntStream.range(0, components.size())
                .mapToObj(i -> components.get(i).name + " " + one("c", "is", "xY", "URL") + i)
                .collect(Collectors.joining(", "));
        declarations.append("record %s(%s) %s { %s }%n"
                .formatted(name, header, supertype, one("", "public boolean isEmpty() { return true; }")));
        return new Type(
                name,
                () -> components.stream()
                        .map(component -> component.value.get())
                        .collect(Collectors.joining(", ", "new " + name + "(", ")")),
                true,
                components.stream().allMatch(Type::isSupported));
    }

    private Type variants(int depth) {
        String name = "S" + names++;
        declarations.append("sealed interface %s {}%n".formatted(name));
        List<Type> records = Stream.generate(() -> record(depth, "implements " + name))
                .limit(random.nextInt(1, 4))
                .toList();
        return new Type(
                name,
                () -> records.get(random.nextInt(records.size())).value.get(),
                true,
                records.stream().allMatch(Type::isSupported));
    }

    @Test
    void shouldRoundTripEveryValueOrRejectItsType(@TempDir Path directory) throws Exception {
        System.out.println("-Dcairn.seed=" + seed);
        List<Type> types = Stream.generate(() -> random.nextBoolean() ? record(DEPTH, "") : variants(DEPTH - 1))
                .limit(TYPES)
                .toList();
        for (Type type : types) {
            String values =
                    type.isSupported ? Stream.generate(type.value).limit(VALUES).collect(Collectors.joining(", ")) : "";
            declarations.append(
                    "public static Object[] of%s() { return new %1$s[] {%s}; }%n".formatted(type.name, values));
        }
        try (URLClassLoader loader = compile(directory)) {
            for (Type type : types) {
                Object[] values = (Object[])
                        loader.loadClass("Types").getMethod("of" + type.name).invoke(null);
                Class<?> declared = values.getClass().getComponentType();
                if (type.isSupported) {
                    assertKept(declared, values);
                } else {
                    assertThrows(
                            IllegalArgumentException.class,
                            () -> RecordCodec.of(declared),
                            type.name + ", seed " + seed);
                }
            }
        }
    }

    private <V> void assertKept(Class<V> type, Object[] values) throws ReflectiveOperationException {
        RecordCodec<V> codec = RecordCodec.of(type);
        for (Object value : values) {
            Bytes json = codec.encode(type.cast(value));
            V back = assertDoesNotThrow(() -> codec.decode(json), json.text() + ", seed " + seed);
            assertEquals(value, back, "seed " + seed);
            assertEquals(json, codec.encode(back), "seed " + seed);
            assertReadsWhatWasStored(type, type.cast(value));
            assertSameOutcomeAsInVersion12(type, type.cast(value));
        }
    }

    private <V> void assertReadsWhatWasStored(Class<V> type, V value) {
        Bytes ofVersion11 = ReleasedLibrary.V11.codec("JsonCodec", type).encode(value);
        assertEquals(ofVersion11.text(), Version11Json.write(value).text(), "seed " + seed);
        assertEquals(value, RecordCodec.of(type).decode(ofVersion11), "seed " + seed);

        Codec<V> oldest = ReleasedLibrary.V10.codec("JsonCodec", type);
        Bytes ofVersion10;
        try {
            ofVersion10 = oldest.encode(value);
            if (!oldest.decode(ofVersion10).equals(value)) {
                return;
            }
        } catch (RuntimeException lostByThatRelease) {
            return;
        }
        assertEquals(value, RecordCodec.of(type).decode(ofVersion10), "seed " + seed);
    }

    /** Peers of an embedded state machine would diverge if they wrote other bytes, or rejected other commands. */
    private <V> void assertSameOutcomeAsInVersion12(Class<V> type, V value) throws ReflectiveOperationException {
        Codec<V> codec = RecordCodec.of(type);
        Codec<V> released = ReleasedLibrary.V12.codec("RecordCodec", type);
        Bytes json = codec.encode(value);
        assertEquals(released.encode(value).text(), json.text(), "seed " + seed);

        long needed = 0;
        for (long step = 1 << 20; step > 0; step /= 2) {
            needed += ReleasedLibrary.fits(codec, json, needed + step - 1) ? 0 : step;
        }
        assertTrue(ReleasedLibrary.fits(released, json, needed), "seed " + seed);
        assertFalse(ReleasedLibrary.fits(released, json, needed - 1), "seed " + seed);
    }

    private URLClassLoader compile(Path directory) throws Exception {
        Path source = Files.writeString(directory.resolve("Types.java"), """
            import io.cairn.common.Bytes; import java.math.*; import java.time.*; import java.util.*; import java.util.stream.*;
            public class Types {
                enum Labelled { NEW, HELD; public String toString() { return "state " + ordinal(); } }
                @SuppressWarnings("unchecked")
                static <K, V> Map<K, V> map(Object... pairs) {
                    Map<K, V> map = new HashMap<>();
                    for (int i = 0; i < pairs.length; i += 2) { map.put((K) pairs[i], (V) pairs[i + 1]); }
                    return map;
                }
            """ + declarations + "}");
        String common = Path.of(Bytes.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString();
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-nowarn", "-cp", common, source.toString()));
        return new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
    }
}

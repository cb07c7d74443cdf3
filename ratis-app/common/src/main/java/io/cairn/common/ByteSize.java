package io.cairn.common;

import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats sizes. Formats them as etcdctl does, with powers of 1000 and two digits: {@code 25 kB}. */
public final class ByteSize {
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    private static final Pattern SIZE = Pattern.compile("(\\d{1,40}(?:\\.\\d{1,40})?)\\s*(?:([kmgtpe])(ib?|b)?|b)?");
    private static final int BINARY_BASE = 1024;
    private static final int BASE = 1000;
    private static final int FIRST_TWO_DIGITS = 10;

    private ByteSize() {}

    /**
     * Parses a size such as {@code 1048576}, {@code 1.5GiB}, {@code 8Gi} or {@code 25 kB}, in any letter case. The units
     * with an i are powers of 1024, and the others are powers of 1000. A fraction of a byte is dropped. A bare letter, as
     * in {@code 8G}, is rejected, because Java and Kubernetes give it different meanings.
     *
     * @throws IllegalArgumentException if the text is not a size
     * @throws ArithmeticException if the number of bytes does not fit in a long
     */
    public static long parse(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!size.matches() || (size.group(2) == null && size.group(1).contains("."))) {
            throw new IllegalArgumentException("not a size; write for example 1048576, 64MiB or 8GiB");
        }
        if (size.group(2) != null && size.group(3) == null) {
            String meant = size.group(1) + size.group(2).toUpperCase(Locale.ROOT);
            throw new IllegalArgumentException(
                    "ambiguous; write " + meant + "iB for powers of 1024, or " + meant + "B for powers of 1000");
        }
        int power = size.group(2) == null ? 0 : "kmgtpe".indexOf(size.group(2)) + 1;
        BigInteger unit = BigInteger.valueOf("b".equals(size.group(3)) ? BASE : BINARY_BASE)
                .pow(power);
        String[] parts = size.group(1).split("\\.", -1);
        // BigDecimal would add 30 ms to every startup.
        return new BigInteger(String.join("", parts))
                .multiply(unit)
                .divide(BigInteger.TEN.pow(parts.length == 1 ? 0 : parts[1].length()))
                .longValueExact();
    }

    public static String format(long bytes) {
        if (bytes < FIRST_TWO_DIGITS) {
            return bytes + " B";
        }
        int unit = 0;
        double scale = 1;
        while (bytes / scale >= BASE && unit < UNITS.length - 1) {
            scale *= BASE;
            unit++;
        }
        double value = Math.floor(bytes / scale * FIRST_TWO_DIGITS + 0.5) / FIRST_TWO_DIGITS;
        // As in etcdctl, round to one decimal and then round ties to even. For example, 20480 B becomes 20.5 kB and is
        // printed as 20 kB.
        return value < FIRST_TWO_DIGITS
                ? String.format(Locale.ROOT, "%.1f %s", value, UNITS[unit])
                : (long) Math.rint(value) + " " + UNITS[unit];
    }
}

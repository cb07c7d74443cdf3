package io.cairn.cli.text;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;

/** Escapes untrusted names for terminals and for tools that split lines on whitespace. */
public final class Printable {
    private static final Pattern ESCAPE = Pattern.compile("\\\\x\\p{XDigit}{2}");
    private static final HexFormat ESCAPED = HexFormat.of().withPrefix("\\x");

    private Printable() {}

    /** Escapes backslashes and all bytes other than visible ASCII, in the form {@code \x0a}. */
    public static String of(byte[] name) {
        StringBuilder text = new StringBuilder();
        for (byte b : name) {
            if (b > ' ' && b <= '~' && b != '\\') {
                text.append((char) b);
            } else {
                text.append("\\x").append(HexFormat.of().toHexDigits(b));
            }
        }
        return text.toString();
    }

    /** Like {@link #of(byte[])}, but keeps spaces. */
    public static String withSpaces(byte[] text) {
        return of(text).replace("\\x20", " ");
    }

    public static String of(String name) {
        return of(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Reverses the escapes of {@link #of(byte[])}, and encodes all other text as UTF-8. */
    public static byte[] parse(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        String[] parts = ESCAPE.splitWithDelimiters(text, -1);
        for (int i = 0; i < parts.length; i++) {
            bytes.writeBytes(i % 2 == 0 ? parts[i].getBytes(StandardCharsets.UTF_8) : ESCAPED.parseHex(parts[i]));
        }
        return bytes.toByteArray();
    }
}

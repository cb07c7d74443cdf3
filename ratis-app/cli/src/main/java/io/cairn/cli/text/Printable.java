package io.cairn.cli.text;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Escapes untrusted names for terminals and for tools that split lines on whitespace. */
public final class Printable {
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
}

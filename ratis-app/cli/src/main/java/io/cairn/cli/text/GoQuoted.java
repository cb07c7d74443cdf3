package io.cairn.cli.text;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * Parses and formats Go string literals, which etcdctl uses in transactions. A literal in double quotes may contain
 * escape sequences, and a literal in back quotes is raw.
 */
public final class GoQuoted {
    private static final int HEX = 16;
    private static final int OCTAL = 8;
    private static final int OCTAL_DIGITS = 3;

    private final String text;
    private int at;
    private final ByteArrayOutputStream value = new ByteArrayOutputStream();

    private GoQuoted(String text, int start) {
        this.text = text;
        this.at = start;
    }

    /** The value of a literal, and the position after its closing quote. */
    public record Part(String value, int end) {}

    /**
     * Reads the literal at {@code start}. As in Go, hexadecimal and octal escapes stand for bytes.
     *
     * @throws IllegalArgumentException if there is no literal, or its bytes are not UTF-8
     */
    public static Part read(String text, int start) {
        return new GoQuoted(text, start).read();
    }

    /** Quotes plain text like Go's {@code %q}. */
    public static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private Part read() {
        int quote = next();
        if (quote != '"' && quote != '`') {
            throw new IllegalArgumentException("expected quoted string");
        }
        for (int c = next(); c != quote; c = next()) {
            if (c == '\\' && quote == '"') {
                escape();
            } else {
                append(c);
            }
        }
        return new Part(decode(), at);
    }

    private void escape() {
        int c = next();
        switch (c) {
            case 'n' -> append('\n');
            case 't' -> append('\t');
            case 'r' -> append('\r');
            case 'a' -> append(0x07);
            case 'b' -> append('\b');
            case 'f' -> append('\f');
            case 'v' -> append(0x0b);
            case 'x' -> value.write(number(2, HEX));
            case 'u' -> append(character(4));
            case 'U' -> append(character(8));
            case '0', '1', '2', '3' -> {
                at--;
                value.write(number(OCTAL_DIGITS, OCTAL));
            }
            case '\\', '"' -> append(c);
            default -> throw new IllegalArgumentException("invalid syntax");
        }
    }

    private void append(int codePoint) {
        value.writeBytes(Character.toString(codePoint).getBytes(StandardCharsets.UTF_8));
    }

    private String decode() {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(value.toByteArray()))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("not UTF-8", e);
        }
    }

    private int character(int digits) {
        int c = number(digits, HEX);
        if (!Character.isValidCodePoint(c) || Character.getType(c) == Character.SURROGATE) {
            throw new IllegalArgumentException("invalid syntax");
        }
        return c;
    }

    private int number(int digits, int radix) {
        if (at + digits > text.length()) {
            throw new IllegalArgumentException("unexpected EOF");
        }
        // parseInt would also accept a sign, and the digits of other scripts.
        if (!text.substring(at, at + digits).chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("invalid syntax");
        }
        at += digits;
        return Integer.parseInt(text, at - digits, at, radix);
    }

    private int next() {
        if (at >= text.length()) {
            throw new IllegalArgumentException("unexpected EOF");
        }
        int codePoint = text.codePointAt(at);
        at += Character.charCount(codePoint);
        return codePoint;
    }
}

package io.cairn.cli.text;

/** Go string literals, in double quotes with escapes or in back quotes without. etcdctl uses them in transactions. */
public final class GoQuoted {
    private static final int HEX = 16;
    private static final int OCTAL = 8;
    private static final int OCTAL_DIGITS = 3;

    private final String text;
    private int at;
    private final StringBuilder value = new StringBuilder();

    private GoQuoted(String text, int start) {
        this.text = text;
        this.at = start;
    }

    /** The value of a literal, and the position after its closing quote. */
    public record Part(String value, int end) {}

    /** Reads the literal at {@code start}. Throws {@link IllegalArgumentException} if there is none. */
    public static Part read(String text, int start) {
        return new GoQuoted(text, start).read();
    }

    /** Quotes plain text like Go's {@code %q}. */
    public static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private Part read() {
        char quote = next();
        if (quote != '"' && quote != '`') {
            throw new IllegalArgumentException("expected quoted string");
        }
        for (char c = next(); c != quote; c = next()) {
            if (c == '\\' && quote == '"') {
                escape();
            } else {
                value.append(c);
            }
        }
        return new Part(value.toString(), at);
    }

    private void escape() {
        char c = next();
        switch (c) {
            case 'n' -> value.append('\n');
            case 't' -> value.append('\t');
            case 'r' -> value.append('\r');
            case 'x' -> number(2, HEX);
            case 'u' -> number(4, HEX);
            case '0', '1', '2', '3' -> {
                at--;
                number(OCTAL_DIGITS, OCTAL);
            }
            case '\\', '"' -> value.append(c);
            default -> throw new IllegalArgumentException("invalid syntax");
        }
    }

    private void number(int digits, int radix) {
        if (at + digits > text.length()) {
            throw new IllegalArgumentException("unexpected EOF");
        }
        value.appendCodePoint(Integer.parseInt(text, at, at + digits, radix));
        at += digits;
    }

    private char next() {
        if (at >= text.length()) {
            throw new IllegalArgumentException("unexpected EOF");
        }
        return text.charAt(at++);
    }
}

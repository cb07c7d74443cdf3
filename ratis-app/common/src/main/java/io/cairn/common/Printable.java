package io.cairn.common;

import java.util.HexFormat;
import java.util.regex.Pattern;

/** Keeps a user's text from acting on a terminal, or from passing for another line of output. */
public final class Printable {
    /** The control characters, and those that reverse the direction of the text. */
    private static final String HIDDEN = "\\p{Cc}\\u202A-\\u202E\\u2066-\\u2069";

    private static final Pattern IN_WORD = Pattern.compile("[" + HIDDEN + "]");
    private static final Pattern IN_TEXT = Pattern.compile("[" + HIDDEN + "&&[^\\n\\t]]");

    private Printable() {}

    /** Escapes all control characters as JSON does, for a name or a table cell. */
    public static String word(String text) {
        return escape(IN_WORD, text);
    }

    /** Like {@link #word}, but keeps line feeds and tabs. */
    public static String text(String text) {
        return escape(IN_TEXT, text);
    }

    private static String escape(Pattern hidden, String text) {
        return hidden.matcher(text)
                .replaceAll(found ->
                        "\\\\u" + HexFormat.of().toHexDigits(found.group().charAt(0)));
    }
}

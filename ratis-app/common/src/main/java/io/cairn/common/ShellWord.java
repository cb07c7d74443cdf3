package io.cairn.common;

import java.util.regex.Pattern;

/** Formats a user's text for a shell command that a message suggests. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\w./:@%+,=-]+");

    private ShellWord() {}

    /** Returns the text as one word of a POSIX shell, quoted if necessary. */
    public static String of(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}

package io.cairn.common;

import java.util.regex.Pattern;

/** Formats a user's text for a shell command that a message suggests. */
public final class ShellWord {
    private static final Pattern PLAIN = Pattern.compile("[\\w./:@%+,=-]+");

    private static final Pattern ACTIVE_IN_DOUBLE_QUOTES = Pattern.compile("[\"$`\\\\!]");

    private ShellWord() {}

    /** Returns the text of a value as one word of a POSIX shell, quoted if necessary. */
    public static String of(Object value) {
        String text = value.toString();
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Like {@link #of}, but uses double quotes wherever they are enough, as etcdctl does for the value of a variable. */
    public static String inQuotes(String text) {
        return ACTIVE_IN_DOUBLE_QUOTES.matcher(text).find() ? of(text) : '"' + text + '"';
    }
}

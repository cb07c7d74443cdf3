package io.cairn.store.model;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;

/**
 * One log, or all logs whose names begin with a prefix, including those that do not exist yet.
 *
 * @param text the name of the log, or the prefix, which may be empty
 */
public record LogSelector(String text, boolean isPrefix) {
    /**
     * Validates the name or prefix.
     *
     * @throws IllegalArgumentException unless {@link #isValid}
     */
    public LogSelector {
        if (!isPrefix || !text.isEmpty()) {
            LogInfo.checkName(text);
        }
    }

    public static boolean isValid(String text, boolean isPrefix) {
        return isPrefix && text.isEmpty() || LogInfo.isName(text);
    }

    public static LogSelector log(String name) {
        return new LogSelector(name, false);
    }

    public static LogSelector prefix(String prefix) {
        return new LogSelector(prefix, true);
    }

    public boolean matches(String log) {
        return isPrefix ? log.startsWith(text) : log.equals(text);
    }

    /** Returns whether a log can match both selectors. */
    public boolean overlaps(LogSelector other) {
        return matches(other.text) || other.matches(text);
    }

    /** Returns the keys whose permissions apply to these logs. */
    public KeyRange range() {
        return isPrefix ? KeyRange.prefix(Bytes.utf8(text)) : KeyRange.single(Bytes.utf8(text));
    }

    public static LogSelector read(ByteReader in) {
        return new LogSelector(in.readText(), in.readByte() != 0);
    }

    public ByteWriter write(ByteWriter out) {
        return out.writeText(text).writeByte(isPrefix ? 1 : 0);
    }

    @Override
    public String toString() {
        return isPrefix ? text + "*" : text;
    }
}

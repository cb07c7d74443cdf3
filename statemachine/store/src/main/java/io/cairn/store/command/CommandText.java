package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.CursorId;
import java.util.Arrays;
import java.util.HexFormat;

/** Prints the fields of a command. Clients choose them, so whatever a terminal would interpret is escaped. */
public final class CommandText {
    /** The maximum number of bytes that are shown of a key, value or command. It is enough for the JSON of a typical command. */
    private static final int BYTES_SHOWN = 400;

    private CommandText() {}

    public static String shown(KeyRange range) {
        Bytes end = range.end();
        return shown(range.start()) + (range.isSingle() ? "" : " to " + (end == null ? "the end" : shown(end)));
    }

    public static String shown(CursorId cursor) {
        return shown(cursor.logs().toString()) + " " + shown(cursor.name());
    }

    public static String shown(String text) {
        return shown(Bytes.utf8(text));
    }

    public static String shown(Bytes bytes) {
        StringBuilder text = new StringBuilder();
        for (byte b : Arrays.copyOf(bytes.unsafeArray(), Math.min(bytes.length(), BYTES_SHOWN))) {
            text.append(
                    b >= ' ' && b <= '~'
                            ? String.valueOf((char) b)
                            : "\\x" + HexFormat.of().toHexDigits(b));
        }
        return bytes.length() > BYTES_SHOWN ? text + "... (" + bytes.length() + " bytes)" : text.toString();
    }
}

package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.CursorId;
import java.util.HexFormat;

/** Prints the fields of a command. Clients choose them, so whatever a terminal would interpret is escaped. */
public final class CommandText {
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
        for (byte b : bytes.unsafeArray()) {
            text.append(
                    b >= ' ' && b <= '~'
                            ? String.valueOf((char) b)
                            : "\\x" + HexFormat.of().toHexDigits(b));
        }
        return text.toString();
    }
}

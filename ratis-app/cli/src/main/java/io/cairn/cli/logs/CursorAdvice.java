package io.cairn.cli.logs;

import io.cairn.client.Cursor;
import io.cairn.common.ShellWord;

/** The commands that repair a cursor, as advice for an operator. */
public final class CursorAdvice {
    private CursorAdvice() {}

    public static String skipRemoved(Cursor.Info cursor) {
        return command("reset --skip-removed", cursor);
    }

    public static String protect(Cursor.Info cursor) {
        return command("protect", cursor);
    }

    private static String command(String action, Cursor.Info cursor) {
        return command(action, cursor.isPrefix(), cursor.logs(), cursor.name());
    }

    static String command(String action, boolean isPrefix, String logs, String cursor) {
        return "`cairn log cursor " + action + (isPrefix ? " --prefix " : " ") + ShellWord.of(logs) + " "
                + ShellWord.of(cursor) + "`";
    }
}

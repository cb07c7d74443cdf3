package io.cairn.store.model;

/**
 * Identifies a named cursor. Cursors with the same name on different logs are independent.
 *
 * @param name the name of the cursor, which follows the rules for the name of a log
 */
public record CursorId(LogSelector logs, String name) {
    /**
     * Validates the name.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public CursorId {
        LogInfo.checkName(name);
    }

    public static CursorId read(ByteReader in) {
        return new CursorId(LogSelector.read(in), in.readText());
    }

    public ByteWriter write(ByteWriter out) {
        return logs.write(out).writeText(name);
    }

    @Override
    public String toString() {
        return "the cursor " + name + " of " + logs;
    }
}

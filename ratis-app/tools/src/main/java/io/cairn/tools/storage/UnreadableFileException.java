package io.cairn.tools.storage;

import io.cairn.tools.ToolException;
import java.io.IOException;

/** One file cannot be read, although the disk or store that holds it works. That is damage, not a failure. */
final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(IOException cause) {
        super("cannot be read: " + ToolException.describe(cause), cause);
    }
}

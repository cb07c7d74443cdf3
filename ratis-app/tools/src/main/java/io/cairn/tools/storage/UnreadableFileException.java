package io.cairn.tools.storage;

import io.cairn.tools.ToolException;
import java.io.IOException;

/**
 * One file cannot be read, although the disk or store that holds it works. This counts as corruption of the file, not
 * as a failure of the store.
 */
final class UnreadableFileException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableFileException(IOException cause) {
        super("cannot be read: " + ToolException.describe(cause), cause);
    }
}

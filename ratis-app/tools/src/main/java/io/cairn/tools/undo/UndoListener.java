package io.cairn.tools.undo;

import io.cairn.common.Bytes;
import io.cairn.tools.ToolListener;

/** Follows a comparison or a revert, on the thread that runs it. By default it ignores everything. */
public interface UndoListener extends ToolListener {
    /** Called for each key, with the number of keys before it. */
    default void compared(long keys) {}

    default void reverted(Bytes key, RevertResult result) {}

    /** The keys that were reported so far are written, unless this is a dry run. */
    default void transactionEnded() {}
}

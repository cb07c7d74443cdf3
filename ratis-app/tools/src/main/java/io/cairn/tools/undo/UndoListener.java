package io.cairn.tools.undo;

import io.cairn.common.Bytes;
import io.cairn.tools.ToolListener;

/** Receives the progress of a comparison or a revert, on the thread that runs it. By default its methods do nothing. */
public interface UndoListener extends ToolListener {
    /** Called for each key, with the number of keys compared so far. */
    default void compared(long keys) {}

    default void reverted(Bytes key, RevertResult result) {}

    /** Called after each transaction. The keys reported so far have been written, unless this is a dry run. */
    default void transactionEnded() {}
}

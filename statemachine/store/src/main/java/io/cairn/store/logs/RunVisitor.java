package io.cairn.store.logs;

import io.cairn.store.logs.LogView.LogRecord;
import io.cairn.store.model.Records;
import java.util.function.Predicate;

/** A visitor of a {@link LogReader} that can take the records of one append together. */
public interface RunVisitor extends Predicate<LogRecord> {
    /**
     * Offers a record and those after it, and returns how many of them the visitor has taken. Taking fewer than all ends the read.
     *
     * @param following has no labels, and neither has {@code first}
     */
    int offer(LogRecord first, Records following);

    /** Returns whether the reader should stop instead of fetching another chunk. */
    boolean isFull();
}

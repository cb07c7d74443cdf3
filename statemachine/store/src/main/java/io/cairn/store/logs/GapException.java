package io.cairn.store.logs;

import io.cairn.store.model.LogGap;

/**
 * Thrown when a read would miss records if it continued, for example because they were trimmed. {@link LogGap} gives
 * the reason.
 */
public final class GapException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient LogGap gap;

    GapException(LogGap gap) {
        super(gap.toString(), null, false, false);
        this.gap = gap;
    }

    public LogGap gap() {
        return gap;
    }
}

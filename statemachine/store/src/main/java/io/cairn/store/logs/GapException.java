package io.cairn.store.logs;

import io.cairn.store.model.LogGap;

/** A read cannot continue without missing records. */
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

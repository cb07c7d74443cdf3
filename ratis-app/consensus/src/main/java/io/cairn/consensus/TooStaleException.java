package io.cairn.consensus;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** This peer cannot prove that its state is within the read's staleness bound. */
public final class TooStaleException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /**
     * @param age time since this peer was last known to be up to date; null if never since startup
     * @param atMost the read's staleness bound
     */
    public TooStaleException(@Nullable Duration age, Duration atMost) {
        super(
                "cairn: this peer "
                        + (age == null
                                ? "has not been up to date since it started"
                                : "was up to date " + age.toMillis() + " ms ago")
                        + ", but the read allows " + atMost.toMillis()
                        + " ms; use another peer, or raise the staleness bound",
                null,
                false,
                false);
    }
}

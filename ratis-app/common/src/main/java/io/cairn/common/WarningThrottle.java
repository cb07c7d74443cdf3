package io.cairn.common;

import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Limits the number and the length of log lines that a remote party can cause. Thread-safe. */
public final class WarningThrottle {
    /**
     * The maximum number of lines per time window. It is enough to show who causes a problem, and too few to push other
     * lines out of a rotated log file.
     */
    public static final int LINES_PER_WINDOW = 10;

    static final Duration WINDOW = Duration.ofMinutes(1);

    /** The maximum length of a line. It is limited because exception messages may quote whole requests. */
    static final int LINE_CHARS_MAX = 500;

    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");

    private final LongSupplier nanos;
    private long windowStart;
    private int lines;
    private long suppressed;

    public WarningThrottle() {
        this(System::nanoTime);
    }

    WarningThrottle(LongSupplier nanos) {
        this.nanos = nanos;
        this.windowStart = nanos.getAsLong();
    }

    /**
     * Passes the message to the logger as a single line, unless the limit is reached. The next line that passes reports
     * how many were suppressed.
     *
     * @return whether the logger was called
     */
    public boolean log(Consumer<String> logger, String message) {
        long missed = admit();
        if (missed < 0) {
            return false;
        }
        String cut = message.length() <= LINE_CHARS_MAX ? message : message.substring(0, LINE_CHARS_MAX) + "...";
        String line = CONTROL.matcher(cut).replaceAll("?");
        logger.accept(missed == 0 ? line : line + " (" + missed + " similar lines suppressed)");
        return true;
    }

    /** Returns the number of lines suppressed since the last logged line, or -1 if this line is suppressed too. */
    private synchronized long admit() {
        long now = nanos.getAsLong();
        if (now - windowStart >= WINDOW.toNanos()) {
            windowStart = now;
            lines = 0;
        }
        if (lines == LINES_PER_WINDOW) {
            suppressed++;
            return -1;
        }
        lines++;
        long missed = suppressed;
        suppressed = 0;
        return missed;
    }
}

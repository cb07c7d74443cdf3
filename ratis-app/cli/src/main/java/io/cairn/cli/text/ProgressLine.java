package io.cairn.cli.text;

import io.cairn.common.Printable;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Shows progress on standard error. On a terminal, it updates one line in place. Otherwise, it prints a new line every
 * 10 seconds.
 */
public final class ProgressLine {
    private static final Duration NON_TERMINAL_INTERVAL = Duration.ofSeconds(10);

    private final Console console;
    private final boolean terminal = Terminal.isStandardError();
    private final long interval;
    private long last = System.nanoTime();
    private boolean shown;

    /** @param onTerminal shortest time between two updates on a terminal */
    public ProgressLine(Console console, Duration onTerminal) {
        this.console = console;
        this.interval = (terminal ? onTerminal : NON_TERMINAL_INTERVAL).toNanos();
    }

    /** Shows the text unless the last update was too recent. */
    public void update(Supplier<String> text) {
        long now = System.nanoTime();
        if (now - last < interval) {
            return;
        }
        last = now;
        shown = true;
        String line = Printable.word(text.get());
        console.err().print(terminal ? "\r" + line + "\u001b[K" : line + "\n");
        console.err().flush();
    }

    /** Clears the line on a terminal, until the next update. */
    public void end() {
        if (terminal && shown) {
            shown = false;
            console.err().print("\r\u001b[K");
            console.err().flush();
        }
    }
}

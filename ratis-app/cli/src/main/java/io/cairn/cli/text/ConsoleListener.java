package io.cairn.cli.text;

import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import io.cairn.tools.ToolListener;
import java.time.Duration;
import java.util.function.Consumer;

/** Prints the warnings and the progress of a tool on standard error. Close it before printing the result. Thread-safe. */
public final class ConsoleListener implements ToolListener, AutoCloseable {
    private static final Duration UPDATE_INTERVAL = Duration.ofMillis(200);
    private static final int PERCENT = 100;

    private final Console console;
    private final Consumer<String> infos;
    private final ProgressLine line;

    private Start start = new Start("", 0, 0);

    /** The first report of a step, from which its rate is computed. */
    private record Start(String step, long bytes, long nanos) {}

    public ConsoleListener(Console console) {
        this(console, console::error);
    }

    /** @param infos prints the lines that are neither warnings nor progress */
    public ConsoleListener(Console console, Consumer<String> infos) {
        this.console = console;
        this.infos = infos;
        this.line = new ProgressLine(console, UPDATE_INTERVAL);
    }

    @Override
    public synchronized void info(String text) {
        line.end();
        infos.accept(text);
        console.flush();
    }

    @Override
    public synchronized void warn(String text) {
        line.end();
        console.error("warning: " + text);
        console.flush();
    }

    @Override
    public synchronized void progress(String step, long doneBytes, long totalBytes) {
        if (!step.equals(start.step()) || doneBytes < start.bytes()) {
            start = new Start(step, doneBytes, System.nanoTime());
        }
        line.update(() ->
                totalBytes <= 1 ? step : step + ": " + amount(doneBytes, totalBytes) + rate(doneBytes, totalBytes));
    }

    private static String amount(long done, long total) {
        return ByteSize.format(done) + " of " + ByteSize.format(total) + " (" + done * PERCENT / total + "%)";
    }

    private String rate(long done, long total) {
        if (done == start.bytes()) {
            return "";
        }
        double perSecond =
                (done - start.bytes()) * (double) Duration.ofSeconds(1).toNanos() / (System.nanoTime() - start.nanos());
        Duration left = Duration.ofSeconds((long) Math.ceil((total - done) / perSecond));
        return ", " + ByteSize.format((long) perSecond) + "/s, " + GoDuration.format(left) + " left";
    }

    /** Makes room for a result. The next report shows the progress again. */
    public synchronized void clearProgress() {
        line.end();
    }

    @Override
    public void close() {
        clearProgress();
    }
}

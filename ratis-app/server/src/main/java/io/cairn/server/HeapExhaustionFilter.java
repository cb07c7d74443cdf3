package io.cairn.server;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.cairn.server.machine.MachineThread;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/**
 * Ends the process when the peer's own code runs out of heap, because its state is then in doubt. The JVM's flag {@code
 * ExitOnOutOfMemoryError} would also end it when a query of the state machine requests an array that is too large.
 *
 * <p>Such an error either ends its thread, or a library catches and logs it. This class therefore watches both.
 */
final class HeapExhaustionFilter extends TurboFilter {

    /** Encoded in advance, because there may be no heap left to do so. */
    private static final byte[] MESSAGE = "cairn: stopped: out of memory\n".getBytes(StandardCharsets.UTF_8);

    /** The JVM's messages for an exhausted heap. A lack of threads or of direct memory fails only one operation. */
    private static final List<String> EXHAUSTED =
            List.of("Java heap space", "GC overhead limit", "Metaspace", "Compressed class space");

    /** Bounds the search through the causes of an exception, which can form a cycle. */
    private static final int CAUSES_MAX = 8;

    private final Runnable exit;

    HeapExhaustionFilter(Runnable exit) {
        this.exit = exit;
    }

    static void install(int exitCode) {
        HeapExhaustionFilter filter = new HeapExhaustionFilter(() -> {
            System.err.write(MESSAGE, 0, MESSAGE.length);
            Runtime.getRuntime().halt(exitCode);
        });
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            context.addTurboFilter(filter);
        }
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            filter.check(failure);
            LoggerFactory.getLogger(PeerMain.class).error("the thread {} has ended", thread.getName(), failure);
        });
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] parameters,
            @Nullable Throwable thrown) {
        check(thrown);
        for (int i = 0; parameters != null && i < parameters.length; i++) {
            if (parameters[i] instanceof Throwable parameter) {
                check(parameter);
            }
        }
        return FilterReply.NEUTRAL;
    }

    /** Allocates nothing. */
    private void check(@Nullable Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            if (cause instanceof OutOfMemoryError
                    && !(Thread.currentThread() instanceof MachineThread)
                    && isExhausted(cause.getMessage())) {
                exit.run();
            }
        }
    }

    private static boolean isExhausted(@Nullable String message) {
        for (int i = 0; message != null && i < EXHAUSTED.size(); i++) {
            if (message.startsWith(EXHAUSTED.get(i))) {
                return true;
            }
        }
        return false;
    }
}

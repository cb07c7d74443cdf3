package io.cairn.common;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes resources once each, in reverse order of opening. If one fails to close, the others are still closed. */
public final class CloseStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CloseStack.class);

    private final Deque<AutoCloseable> open = new ArrayDeque<>();

    public synchronized <T extends AutoCloseable> T push(T resource) {
        open.push(resource);
        return resource;
    }

    @Override
    public synchronized void close() {
        while (!open.isEmpty()) {
            inOrder(open.pop());
        }
    }

    /** Runs every step, and logs an error for each step that fails. */
    public static void inOrder(AutoCloseable... steps) {
        for (AutoCloseable step : steps) {
            try {
                step.close();
            } catch (Exception | Error e) {
                LOG.error("a shutdown step failed", e);
            }
        }
    }
}

package io.cairn.chaos.load;

import io.cairn.common.GoDuration;
import java.net.ConnectException;
import java.time.Duration;

/** A period in which the handlers of a consumer fail. Thread-safe. */
final class HandlerOutage {
    /** The default is long enough for twenty attempts, and ends within an ordinary run. */
    private static final Duration LENGTH = GoDuration.parse(System.getenv().getOrDefault("CHAOS_HANDLER_OUTAGE", "8s"));

    /** The number of calls that succeed before the outage begins. */
    private static final int CALLS_BEFORE = 20;

    private int calls;
    private long beganNanos;

    synchronized void check() throws ConnectException {
        if (++calls == CALLS_BEFORE) {
            beganNanos = System.nanoTime();
        }
        if (calls >= CALLS_BEFORE && System.nanoTime() - beganNanos < LENGTH.toNanos()) {
            throw new ConnectException("the handler's database is down");
        }
    }
}

package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.Random;

/** Sets a retention on a log, trims the log further, and tries to read the trimmed records. */
final class LogTrimmer implements Actor {
    private static final Duration PACE = Duration.ofMillis(400);

    /**
     * The number of records that the retention keeps. About as many are appended between two trims, so that both the
     * retention and the trims have an effect.
     */
    private static final int RETAINED = 20;

    private final LogCaller caller;
    private final String log;
    private final Random random;

    LogTrimmer(LogCaller caller, String log, Random random) {
        this.caller = caller;
        this.log = log;
        this.random = random;
    }

    @Override
    public Duration act() {
        caller.retain(log, RETAINED);
        caller.info(log).filter(info -> info.next() > 1).ifPresent(info -> {
            long before = Math.max(2, info.next() - random.nextInt(RETAINED));
            caller.trim(log, before);
            caller.read(log, Reader.TO_END, before - 1);
        });
        return PACE;
    }

    @Override
    public void close() {
        caller.close();
    }
}

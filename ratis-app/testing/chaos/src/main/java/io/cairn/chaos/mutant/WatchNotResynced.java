package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import net.bytebuddy.asm.Advice;

/**
 * Makes watches skip the events that an installed snapshot covers. The class is public because the instrumented code
 * calls it. Thread-safe.
 */
public final class WatchNotResynced {
    static final Mutant MUTANT = new Mutant(
            "watch-not-resynced",
            "watches that are open while a snapshot is installed skip the events that it covers",
            true,
            List.of(
                    MethodChange.around("io.cairn.store.Store", "installed", WatchNotResynced.class),
                    MethodChange.around("io.cairn.store.keys.EventScan", "read", Skip.class)));

    private static final AtomicBoolean INSTALLED = new AtomicBoolean();

    private WatchNotResynced() {}

    @Advice.OnMethodEnter
    static void enter() {
        installed();
    }

    /** Records that a snapshot install is about to replace the state. */
    public static void installed() {
        INSTALLED.set(true);
    }

    /** Returns whether the state was replaced since the last call. */
    public static boolean skips() {
        return INSTALLED.getAndSet(false);
    }

    /** Makes the next scan skip all events up to the latest revision. */
    static final class Skip {
        private Skip() {}

        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(value = 1, readOnly = false) long from, @Advice.Argument(2) long to) {
            if (skips()) {
                from = to + 1;
            }
        }
    }
}

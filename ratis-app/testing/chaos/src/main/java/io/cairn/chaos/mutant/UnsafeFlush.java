package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import net.bytebuddy.asm.Advice;

/**
 * Enables Ratis's unsafe flush, which acknowledges entries before they are synced. No Cairn setting enables it. A fast
 * disk has so little unsynced data at a power cut that few runs would lose a write, so this also makes background
 * fsyncs rare. The class is public because the instrumented code calls it. It is used by a single log thread.
 */
public final class UnsafeFlush {
    private static final long SYNC_INTERVAL_NANOS = 500_000_000;

    static final Mutant MUTANT = new Mutant(
            "unsafe-flush",
            "entries are acknowledged before they are synced, which happens twice a second",
            true,
            List.of(
                    MethodChange.around(
                            "org.apache.ratis.server.RaftServerConfigKeys$Log",
                            "unsafeFlushEnabled",
                            UnsafeFlush.class),
                    MethodChange.around(
                            "org.apache.ratis.server.raftlog.segmented.BufferedWriteChannel",
                            "fileChannelForce",
                            RareSync.class)));

    private static long synced = System.nanoTime();

    private UnsafeFlush() {}

    @Advice.OnMethodExit
    @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
    static void exit(@Advice.Return(readOnly = false) boolean enabled) {
        enabled = true;
    }

    /** Returns whether to skip this fsync because the last one was recent. */
    public static boolean skipsSync() {
        long now = System.nanoTime();
        if (now - synced < SYNC_INTERVAL_NANOS) {
            return true;
        }
        synced = now;
        return false;
    }

    /** Skips most fsyncs. The next real one covers their data. */
    static final class RareSync {
        private RareSync() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return skipsSync();
        }
    }
}

package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import net.bytebuddy.asm.Advice;

/**
 * Makes the persisted applied position (term and index) lag behind the data, so that a restarted peer applies entries
 * twice. The deduplication table must lag too, or the peer would skip those entries as duplicates. The revision does
 * not lag, because rows of future revisions are harmless. The class is public because the instrumented code calls it.
 * It is used by the peer's apply thread.
 */
public final class AppliedIndexLags {
    /** The position is written once per this many entries. */
    private static final int EVERY = 20;

    /** The term and index at the start of the row. */
    private static final int POSITION_BYTES = 2 * Long.BYTES;

    static final Mutant MUTANT = new Mutant(
            "applied-index-apart",
            "data is saved with each entry, but the applied index only occasionally",
            true,
            List.of(
                    MethodChange.around("io.cairn.store.engine.AppliedRow", "encode", AppliedIndexLags.class),
                    MethodChange.around("io.cairn.store.state.MetaRows", "writeOrigins", Seen.class)));

    private static byte[] saved = new byte[POSITION_BYTES];
    private static int entries;

    private AppliedIndexLags() {}

    @Advice.OnMethodExit
    static void exit(@Advice.Return byte[] row) {
        lag(row);
    }

    /** Replaces the applied position in the row with the last saved position, except for every 20th entry. */
    public static void lag(byte[] row) {
        entries++;
        if (lags()) {
            System.arraycopy(saved, 0, row, 0, POSITION_BYTES);
        } else {
            saved = row.clone();
        }
    }

    public static boolean lags() {
        return entries % EVERY != 0;
    }

    /**
     * Skips the update of the deduplication table whenever the position lags. It runs after the same entry's position
     * has been written.
     */
    static final class Seen {
        private Seen() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return lags();
        }
    }
}

package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import net.bytebuddy.asm.Advice;

/**
 * Reproduces an etcd bug: https://github.com/etcd-io/etcd/issues/19179. Also forces watches to read from stored
 * history, because a peer would otherwise deliver the dropped delete event from memory.
 */
final class TombstoneDropped {
    static final Mutant MUTANT = new Mutant(
            "tombstone-dropped",
            "compaction drops the delete at the compacted revision, at which watches may still start",
            true,
            List.of(
                    MethodChange.around("io.cairn.store.keys.HistoryCollector", "isPast", TombstoneDropped.class),
                    MethodChange.around("io.cairn.server.etcd.watch.EventWindow", "covers", Empty.class),
                    MethodChange.around("io.cairn.server.etcd.watch.EventWindow$EventPage", "covers", Empty.class)));

    private TombstoneDropped() {}

    @Advice.OnMethodExit
    @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
    static void exit(
            @Advice.Argument(0) long main,
            @Advice.Argument(1) long target,
            @Advice.Return(readOnly = false) boolean past) {
        past = main <= target;
    }

    /** Makes the in-memory event window appear empty. */
    static final class Empty {
        private Empty() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
        static void exit(@Advice.Return(readOnly = false) boolean covers) {
            covers = false;
        }
    }
}

package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.FixedValue;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.MethodCall;

/** Bugs that cause stale reads. */
final class ReadMutants {
    private ReadMutants() {}

    /** Reads skip the check with the leader. */
    static final class ReadWithoutBarrier {
        private static final String READS = "io.cairn.consensus.read.LinearizableReads";

        static final Mutant MUTANT = new Mutant(
                "read-without-barrier",
                "linearizable reads return this peer's local state",
                true,
                List.of(MethodChange.instead(READS, "linearizable", types -> passed())));

        private ReadWithoutBarrier() {}

        private static Implementation passed() {
            try {
                return MethodCall.invoke(CompletableFuture.class.getMethod("completedFuture", Object.class))
                        .with(0L);
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** The leader assumes that all peers confirm its leadership. */
    static final class ReadWithoutQuorum {
        static final Mutant MUTANT = new Mutant(
                "read-without-quorum",
                "a leader serves reads without confirming its leadership",
                true,
                List.of(MethodChange.around("io.cairn.consensus.read.ReadIndex", "isInTerm", ReadWithoutQuorum.class)));

        private ReadWithoutQuorum() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter() {
            return true;
        }

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
        static void exit(@Advice.Return(readOnly = false) CompletableFuture<Boolean> same) {
            same = CompletableFuture.completedFuture(true);
        }
    }

    /** A starting peer does not wait to catch up with what clients have already seen. */
    static final class ServesTooEarly {
        static final Mutant MUTANT = new Mutant(
                "serves-too-early",
                "a peer opens its client port before it has caught up",
                true,
                List.of(MethodChange.instead(
                        "io.cairn.consensus.recovery.StartupBarrier", "await", types -> FixedValue.value(true))));

        private ServesTooEarly() {}
    }
}

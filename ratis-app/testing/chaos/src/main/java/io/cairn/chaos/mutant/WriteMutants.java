package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import io.cairn.common.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.Implementation;
import net.bytebuddy.implementation.MethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import net.bytebuddy.pool.TypePool;

/** Bugs that lose writes, reorder them or apply them twice, and the stress that exposes them. */
final class WriteMutants {
    private WriteMutants() {}

    /** An entry counts as committed once a single peer has logged it. */
    static final class ReplyBeforeCommit {
        static final Mutant MUTANT = new Mutant(
                "reply-before-commit",
                "a leader applies and acknowledges entries that only its own log has",
                true,
                List.of(MethodChange.around(
                        "org.apache.ratis.server.impl.LeaderStateImpl$MinMajorityMax",
                        "getMajority",
                        ReplyBeforeCommit.class)));

        private ReplyBeforeCommit() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
        static void exit(@Advice.Argument(0) long[] sorted, @Advice.Return(readOnly = false) long committed) {
            committed = sorted[sorted.length - 1];
        }
    }

    /** A peer forgets which batches it has applied whenever it opens its store or installs a snapshot. */
    static final class DedupeTableNotSaved {
        static final Mutant MUTANT = new Mutant(
                "dedupe-table-not-in-snapshot",
                "after a snapshot was installed or a store opened, no batch is recognized as a duplicate",
                true,
                List.of(MethodChange.instead(
                        "io.cairn.store.state.MetaRows", "readOrigin", DedupeTableNotSaved::unseen)));

        private DedupeTableNotSaved() {}

        private static Implementation unseen(TypePool types) {
            return MethodCall.construct(types.describe("io.cairn.store.model.DedupEntry")
                            .resolve()
                            .getDeclaredMethods()
                            .filter(ElementMatchers.isConstructor())
                            .getOnly())
                    .withArgument(0)
                    .with(0L, 0L, 0L);
        }
    }

    /**
     * Makes a peer omit one row. This violates no guarantee, because the cluster detects that the peer has diverged
     * from the majority and repairs it. The mutant acts once, and only on a peer that has {@link Mutants#DROPPED_KEY}
     * set.
     */
    static final class DroppedWrite {
        static final Mutant MUTANT = new Mutant(
                "dropped-write",
                "a peer leaves out one row of an entry",
                false,
                List.of(MethodChange.around("io.cairn.store.row.TableOverlay", "put", DroppedWrite.class)));

        private DroppedWrite() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter(@Advice.Argument(0) Bytes key) {
            String dropped = System.getProperty(Mutants.DROPPED_KEY);
            return dropped != null
                    && new String(key.unsafeArray(), StandardCharsets.ISO_8859_1).endsWith(dropped)
                    && System.clearProperty(Mutants.DROPPED_KEY) != null;
        }
    }

    /**
     * Applies the commands of a batch in reverse order. The result is still linearizable, because the commands of a
     * batch are concurrent.
     */
    static final class BatchReversed {
        static final Mutant MUTANT = new Mutant(
                "batch-reversed",
                "the writes that a peer has batched are applied from the last to the first",
                true,
                List.of(MethodChange.around(
                        "io.cairn.consensus.propose.WaitingQueue", "takeBatch", BatchReversed.class)));

        private BatchReversed() {}

        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) List<?> batch) {
            batch = new ArrayList<>(batch);
            Collections.reverse(batch);
        }
    }

    /**
     * Resends batches needlessly. This is wasteful but legal, because a batch must never be applied twice, however
     * often it is resent.
     */
    static final class ImpatientProposers {
        static final Mutant MUTANT = new Mutant(
                "impatient-proposers",
                "most batches are sent again, some several times, without any failure",
                false,
                List.of(MethodChange.around(
                        "io.cairn.consensus.propose.InFlight", "needsCopyFor", ImpatientProposers.class)));

        private ImpatientProposers() {}

        /**
         * Resends very often. A peer that restarts or installs a snapshot is then likely to resume at a Raft log index
         * between two copies of the same batch.
         */
        @Advice.OnMethodExit
        static void exit(@Advice.Return(readOnly = false) boolean needed) {
            needed = needed || ThreadLocalRandom.current().nextInt(4) > 0;
        }
    }
}

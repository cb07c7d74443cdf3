package io.cairn.chaos.mutant;

import io.cairn.chaos.mutant.Mutant.MethodChange;
import io.cairn.store.command.RequestId;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.Append;
import java.util.List;
import java.util.OptionalLong;
import net.bytebuddy.asm.Advice;
import net.bytebuddy.implementation.FixedValue;
import org.jspecify.annotations.Nullable;

/** Bugs in logs and in running a state machine. */
final class LogMutants {
    private static final String STORE = "io.cairn.store.";

    private LogMutants() {}

    /**
     * Applies a retried append or command again, as if it had no session. Only the Java client uses sessions, and only
     * for logs, commands and locks.
     */
    static final class AppendOutsideSession {
        static final Mutant MUTANT = new Mutant(
                "append-outside-session",
                "an append or a command that the client sends again is applied again",
                true,
                List.of(MethodChange.around(STORE + "Execution", "runOnce", AppendOutsideSession.class)));

        private AppendOutsideSession() {}

        @Advice.OnMethodEnter
        @SuppressWarnings("UnusedVariable") // Assigning the parameter replaces the argument.
        static void enter(@Advice.Argument(value = 1, readOnly = false) @Nullable RequestId id) {
            id = null;
        }
    }

    /** A transaction that begins with an append loses its comparisons. */
    static final class GuardIgnored {
        static final Mutant MUTANT = new Mutant(
                "guard-ignored",
                "a transaction that appends succeeds whatever its comparisons say",
                true,
                List.of(MethodChange.around(STORE + "keys.TxnPlan", "of", GuardIgnored.class)));

        private GuardIgnored() {}

        @Advice.OnMethodEnter
        static void enter(@Advice.Argument(value = 1, readOnly = false) Txn txn) {
            // The guard must work occasionally, or the run would time out waiting for a fenced append.
            if (!txn.compares().isEmpty()
                    && txn.compares().get(0).number() % 2 == 0
                    && !txn.success().isEmpty()
                    && txn.success().get(0) instanceof Append) {
                txn = new Txn(List.of(), txn.success(), txn.failure());
            }
        }
    }

    /**
     * Acknowledges some appends without storing them. Every peer drops the same appends, so the peers agree and the log
     * has no gap.
     */
    static final class ChunkLost {
        static final Mutant MUTANT = new Mutant(
                "chunk-lost",
                "one entry in 32 acknowledges its appends without storing them",
                true,
                List.of(MethodChange.around(STORE + "logs.LogRules", "save", ChunkLost.class)));

        private ChunkLost() {}

        @Advice.OnMethodEnter(skipOn = Advice.OnNonDefaultValue.class)
        static boolean enter(@Advice.FieldValue("nowMillis") long nowMillis) {
            return nowMillis % 32 == 0;
        }
    }

    /** A consumer can still commit after another consumer has acquired its cursor. */
    static final class CursorNotFenced {
        static final Mutant MUTANT = new Mutant(
                "cursor-not-fenced",
                "a cursor takes the moves of any consumer that has ever acquired it",
                true,
                List.of(
                        MethodChange.instead(STORE + "logs.MoveCursor", "epoch", types -> FixedValue.value(0L)),
                        MethodChange.instead(STORE + "logs.CursorRow", "epoch", types -> FixedValue.value(0L))));

        private CursorNotFenced() {}
    }

    /** Every query counts as serializable. */
    static final class QueryServedLocally {
        static final Mutant MUTANT = new Mutant(
                "query-served-locally",
                "linearizable queries of the state machine see this peer's local state",
                true,
                List.of(MethodChange.instead(
                        "io.cairn.api.machine.QueryRequest", "getSerializable", types -> FixedValue.value(true))));

        private QueryServedLocally() {}
    }

    /** The leader does not query the other peers for the time. */
    static final class LeadersOwnClock {
        static final Mutant MUTANT = new Mutant(
                "leaders-own-clock",
                "entries get the time of the leader's clock, however wrong it is",
                true,
                List.of(MethodChange.around("io.cairn.consensus.time.ClusterClock", "millis", LeadersOwnClock.class)));

        private LeadersOwnClock() {}

        @Advice.OnMethodExit
        @SuppressWarnings("UnusedVariable") // Assigning the parameter sets the return value.
        static void exit(@Advice.Return(readOnly = false) OptionalLong millis) {
            millis = OptionalLong.of(System.currentTimeMillis());
        }
    }

    /** Taking a due timer leaves it in the queue. */
    static final class TimerNotRemoved {
        static final Mutant MUTANT = new Mutant(
                "timer-not-removed",
                "a timer that has fired stays due",
                true,
                List.of(MethodChange.instead(STORE + "timer.Timers", "take", types -> FixedValue.value(true))));

        private TimerNotRemoved() {}
    }
}

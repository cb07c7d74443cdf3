package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation can fail: without any one of these guards, it finds a violation. */
@ExtendWith(QuietLog.class)
@Tag("thorough")
@Tag("simulation")
class GuardRemovalTest {
    /** A tenth of the seeds of the long tier. The rarest violation occurs once in a few thousand seeds. */
    private static final int SEEDS_MAX = 10_000;

    private static final String MAIN_GUARDS =
            "SKIP_REPEATED_BATCHES|BATCH_WAITS_FOR_PREDECESSOR|READ_WAITS_FOR_APPLY|MATCH_IGNORES_NEXT_INDEX|HOLD_LOG_DURING_TRANSFER";

    /** A piece of production code, what replaces it, and the invariant that must then break. */
    enum Guard {
        SKIP_REPEATED_BATCHES(
                Invariant.WRITES_APPLY_ONCE, "store.cluster.DedupTable", "batch.sequence() <= row.sequence()", "false"),
        TIMEOUT_IS_NO_REJECTION(
                Invariant.RESPONSES_ARE_TRUE,
                "consensus.propose.InFlight",
                "w.fail(UnavailableException.Reason.TIMED_OUT)",
                "w.fail(UnavailableException.Reason.NOT_SENT)"),
        BATCH_WAITS_FOR_PREDECESSOR(
                Invariant.RESPONSES_ARE_TRUE,
                "consensus.propose.BatchQueue",
                "return proposed.after() <=",
                "return 0 <="),
        COMMANDS_KEEP_THEIR_ORDER(
                Invariant.WRITES_APPLY_IN_ORDER,
                "consensus.propose.WaitingQueue",
                "batch.add(next);",
                "batch.add(0, next);"),
        EARLY_COMMIT_NEEDS_LEADERS_SYNC(
                Invariant.COMMITTED_ENTRIES_ARE_ON_A_MAJORITY,
                "consensus.ratis.rpc.EarlyCommit",
                "raftLog.getFlushIndex()",
                "raftLog.getNextIndex() - 1"),
        EARLY_COMMIT_NEEDS_MAJORITY(
                Invariant.COMMITTED_ENTRIES_ARE_ON_A_MAJORITY,
                "consensus.ratis.rpc.EarlyCommit",
                "VOTERS_MAX = 3",
                "VOTERS_MAX = 5"),
        READ_COVERS_EARLY_COMMIT(Invariant.READS_ARE_NOT_STALE, "consensus.read.ReadIndex", "raft.earlyCommit()", "0"),
        READ_CHECKS_TERMS(
                Invariant.READS_ARE_NOT_STALE,
                "consensus.read.ReadIndex",
                ".getTerm().getTerm() == term",
                ".hasTerm()"),
        READ_NEEDS_READY_LEADER(
                Invariant.READS_ARE_NOT_STALE,
                "consensus.read.ReadIndex",
                "if (!raft.leadsReady())",
                "if (raft.leader() != self)"),
        READ_WAITS_FOR_APPLY(
                Invariant.READS_ARE_NOT_STALE,
                "consensus.read.LinearizableReads",
                "applied.reach(index)",
                "applied.reach(0)"),
        MATCH_IGNORES_NEXT_INDEX(
                Invariant.MATCH_INDEX_IS_DURABLE,
                "consensus.ratis.rpc.FollowerProgress",
                "reply.getMatchIndex()",
                "reply.getServerReply().getSuccess() ? reply.getNextIndex() - 1 : -1"),
        MATCH_IGNORES_SUCCESSORS_COMMIT(
                Invariant.MATCH_INDEX_IS_DURABLE,
                "consensus.ratis.rpc.FollowerProgress",
                "Math.min(commit, Math.max(accepted, raftLog.getLastCommittedIndex()))",
                "commit"),
        MATCH_WAITS_FOR_EARLIER_SYNC(
                Invariant.MATCH_INDEX_IS_DURABLE,
                "consensus.ratis.workaround.RaftCallQueue",
                "if (busy)",
                "if (false)"),
        MATCH_WAITS_FOR_INSTALL(
                Invariant.MATCH_INDEX_IS_DURABLE,
                "consensus.ratis.rpc.FollowerProgress",
                "default -> {",
                "default -> { follower.setSnapshotIndex(raftLog.getStartIndex());"
                        + " appender.getLeaderState().onFollowerSuccessAppendEntries(follower);"),
        COMMIT_NEEDS_PREVIOUS_ENTRY(
                Invariant.COMMITTED_ENTRIES_NEVER_CHANGE,
                "consensus.ratis.rpc.FollowerProgress",
                ".setLeaderCommit(RaftLog.INVALID_LOG_INDEX)",
                ".setLeaderCommit(raftLog.getLastCommittedIndex())"),
        NEXT_INDEX_PASSES_FOLLOWERS_COMMIT(
                Invariant.CLUSTER_RECOVERS,
                "consensus.ratis.rpc.FollowerProgress",
                "Math.max(match, commit) + 1",
                "reply.getMatchIndex() + 1"),

        HOLD_LOG_DURING_TRANSFER(
                Invariant.HELD_LOG_IS_KEPT,
                "consensus.snapshot.SnapshotSchedule",
                "limit = Math.min(limit, hold.index());",
                ""),
        PURGE_BEFORE_LOG_IS_FULL(
                Invariant.CLUSTER_RECOVERS,
                "consensus.snapshot.SnapshotSchedule",
                "snapshot -> policy.isUrgent(raftLogBytes)",
                "snapshot -> false"),
        HOLDS_GIVE_WAY(
                Invariant.LOG_IS_BOUNDED,
                "consensus.snapshot.SnapshotSchedule",
                "policy.overridesHolds(raftLogBytes) ?",
                "false ?");

        final Invariant invariant;
        final String type;
        final String original;
        final String replacement;

        Guard(Invariant invariant, String type, String original, String replacement) {
            this.invariant = invariant;
            this.type = type;
            this.original = original;
            this.replacement = replacement;
        }
    }

    /**
     * Some mutants are caught only after thousands of seeds, so per-push CI checks the main ones that are caught early.
     */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_ALL, names = MAIN_GUARDS)
    void shouldFindAViolationWithoutAMainGuard(Guard guard, @TempDir Path scratch) throws Exception {
        assertCaught(guard, scratch);
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.MATCH_NONE, names = MAIN_GUARDS)
    void shouldFindAViolationWithoutAnyOtherGuard(Guard guard, @TempDir Path scratch) throws Exception {
        assertCaught(guard, scratch);
    }

    @ParameterizedTest
    @EnumSource
    void shouldFindEachGuardInItsSource(Guard guard) throws IOException {
        MutantLoader.split(guard.type, guard.original);
    }

    private static void assertCaught(Guard guard, Path scratch) throws Exception {
        ClassLoader mutant = MutantLoader.replacing(guard.type, guard.original, guard.replacement, scratch);
        Method search =
                mutant.loadClass(GuardRemovalTest.class.getName()).getDeclaredMethod("firstViolation", String.class);
        search.setAccessible(true);

        String found = (String) search.invoke(null, guard.invariant.name());

        System.out.println(guard + ": " + found);
        assertTrue(found.startsWith(guard.invariant.name()), found);
    }

    /**
     * Runs in the mutant's class loader, so its signature uses no Cairn types. Ignores violations of other invariants.
     */
    static String firstViolation(String invariant) throws InterruptedException, ExecutionException {
        Simulation.Result failure = Campaign.run(1, SEEDS_MAX, 1).failure();
        while (failure != null && failure.violated() != Invariant.valueOf(invariant)) {
            failure = Campaign.run(failure.seed() + 1, SEEDS_MAX - failure.seed(), 1)
                    .failure();
        }
        return failure == null
                ? "no such violation in " + SEEDS_MAX + " seeds"
                : invariant + " in seed " + failure.seed() + ": " + failure.violation();
    }
}

package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.cairn.consensus.simulation.MutantLoader;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation can fail: without any one of these fixes, it finds the fault again. */
@Tag("thorough")
@Tag("simulation")
class GuardRemovalTest {
    private static final int SEEDS_MAX = 20_000;
    private static final String MAIN_GUARDS = "TRIM_SEES_THE_NEW_HEAD|PURGE_CLEARS_SESSIONS";

    /** A piece of production code, and what replaces it. */
    enum Guard {
        TRIM_SEES_THE_NEW_HEAD("store.logs.RetentionRules", "rows.save(log) : log", "log : log"),
        RETENTION_STOPS_WAITING_FOR_A_REMOVED_RECORD(
                "store.logs.RetentionRules", "log.retention().waitsForCursors() && versions.get().hasV21()", "false"),
        DELETED_CURSOR_RESUMES_ITS_LOGS("store.logs.CursorRules", "waiting.deleted(shard.id());", ""),
        ONE_SKIP_COVERS_ALL_JOBS(
                "store.logs.ClaimCursor",
                "logs.queues().skipRemoved(cursors.skipRemoved(this))",
                "cursors.skipRemoved(this)"),
        TAG_COUNT_IGNORES_SWEPT_ROWS("store.logs.TaggedReader", "&& !isSweeping)", ")"),
        PREFIX_COUNT_IGNORES_SWEPT_ROWS("store.logs.PrefixReader", "isSweeping && row.isRemoved(table)", "false"),
        EMPTY_DELETION_STOPS_NO_READER("store.logs.Removals", "removal.trimmedAt() != 0", "false"),
        PURGE_CLEARS_SESSIONS("store.sessions.StoredResults", "schedule(Sessions.ROWS.start());", ""),
        PURGE_CLEARS_IDEMPOTENCY_KEYS("store.sessions.StoredResults", "schedule(KEYS.start());", ""),
        ERASURE_FINDS_DEAD_LETTERS("store.logs.Erasure", "|| isCopy(labels)", ""),
        ERASURE_FINDS_DELAYED_APPENDS("store.logs.Erasure", "!afterLog.isEmpty() || after == 0", "false"),
        LATER_READER_NEEDS_CONSENT("store.logs.CursorRules", "consent == Consent.MISSING", "false"),
        RESTORE_PAUSES_WAITING_LOGS("store.logs.Overdue", "age == 0", "age == 0 || log.retention().waitsForCursors()"),
        REDACTION_FENCES_CONSUMERS("store.logs.Redactions", "cursors.redacting(cursor, awaited.getFirst());", ""),
        REDACTION_WITHDRAWS_JOBS("store.logs.Redactions", "queues.withdraw(cursor, awaited);", ""),
        LAG_NOTICES_REDACTIONS("server.logs.CursorLags", "view.logs().redactions()", "0");

        final String type;
        final String original;
        final String replacement;

        Guard(String type, String original, String replacement) {
            this.type = type;
            this.original = original;
            this.replacement = replacement;
        }
    }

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

    static void assertCaught(Guard guard, Path scratch) throws Exception {
        ClassLoader mutant = MutantLoader.replacing(guard.type, guard.original, guard.replacement, scratch);
        Method search = mutant.loadClass(GuardRemovalTest.class.getName()).getDeclaredMethod("firstViolation");
        search.setAccessible(true);
        String found = (String) search.invoke(null);
        assertNotNull(found, () -> "no violation without " + guard);
        System.out.println(guard + ": " + found);
    }

    /** Runs in the mutant's class loader. The scripts that once failed save a long search, as long as the generator stays the same. */
    static String firstViolation() {
        return Script.regressions().stream()
                .map(script -> Simulation.run(script, false).violation())
                .filter(Objects::nonNull)
                .map(Violation::getMessage)
                .findFirst()
                .or(() ->
                        Campaign.run(1, Integer.getInteger("cairn.simulation.seeds", SEEDS_MAX), _ -> true)
                                .failures()
                                .stream()
                                .findFirst()
                                .map(Campaign::explain))
                .orElse(null);
    }
}

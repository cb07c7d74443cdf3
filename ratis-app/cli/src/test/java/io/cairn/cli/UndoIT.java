package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Directories;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests diff, undo and revert against a real etcd. RevertIT runs them against Cairn, with times and backups. */
@RequiresEtcd
class UndoIT {
    /**
     * etcd's limit on the operations per transaction. It is lower than the number that the command sends, which forces
     * the command to split its transactions.
     */
    private static final int TXN_OPS = 64;

    private static final int REQUEST_BYTES = 100_000;

    private static RealEtcd etcd;
    private static CairnClient client;
    private static Kv kv;

    @TempDir
    Path staging;

    @BeforeAll
    static void start(@TempDir Path directory) {
        etcd = new RealEtcd(
                directory, "--max-txn-ops=" + TXN_OPS, "--max-request-bytes=" + REQUEST_BYTES, "--unsafe-no-fsync");
        client = CairnClient.builder(List.of(etcd.address().clientUrl()))
                .requestTimeout(Await.LONG)
                .build();
        kv = client.kv();
    }

    @AfterAll
    static void stop() {
        client.close();
        etcd.close();
    }

    @BeforeEach
    void clear() {
        deleteAll("");
    }

    private static long deleteAll(String prefix) {
        return kv.delete(KeyRange.prefix(prefix), DeleteOptions.DEFAULTS)
                .header()
                .revision();
    }

    private static long put(String key, String value) {
        return kv.put(key, value).header().revision();
    }

    private static long putMany(int count, String value) {
        long revision = 0;
        for (int first = 0; first < count; first += TXN_OPS) {
            Op[] puts = IntStream.range(first, Math.min(count, first + TXN_OPS))
                    .mapToObj(i -> Op.put("a/%05d".formatted(i), value + i))
                    .toArray(Op[]::new);
            revision = kv.commit(Txn.when().then(puts)).header().revision();
        }
        return revision;
    }

    private static Map<String, String> state() {
        return kv.range(KeyRange.all(), GetOptions.DEFAULTS).kvs().stream()
                .collect(Collectors.toMap(
                        one -> one.key().text(), one -> one.value().text()));
    }

    private CommandLineRun cairn(String command) {
        return cairn(command, "never printed", () -> {});
    }

    /** Runs the command, and runs the action when the command first prints the given text. */
    private CommandLineRun cairn(String command, String text, Runnable action) {
        class Output extends ByteArrayOutputStream {
            @Override
            public synchronized void write(byte[] bytes, int offset, int length) {
                boolean printedBefore = toString(StandardCharsets.UTF_8).contains(text);
                super.write(bytes, offset, length);
                if (!printedBefore && toString(StandardCharsets.UTF_8).contains(text)) {
                    action.run();
                }
            }
        }
        Output out = new Output();
        Output err = new Output();
        String all = command + " --command-timeout=3m --endpoints="
                + etcd.address().clientUrl() + (command.matches("(undo|revert).*") ? " --staging=" + staging : "");
        Console console = new Console(
                InputStream.nullInputStream(),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        int exitCode = Cairn.run(console, all.split(" "));
        return new CommandLineRun(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    private static void assertPrints(int exitCode, String out, CommandLineRun run) {
        assertEquals(out, run.out(), run.err());
        assertEquals(exitCode, run.exitCode(), run.err());
    }

    private void assertFails(String error, String command) {
        CommandLineRun run = cairn(command);
        assertTrue(run.exitCode() != ExitCode.OK && run.err().contains(error), run::toString);
    }

    private long stagedFiles() throws IOException {
        try (Stream<Path> files = Files.walk(staging)) {
            return files.filter(Files::isRegularFile).count();
        }
    }

    @Test
    void shouldShowPlanAndRevertEachKindOfChange() throws IOException {
        List.of("a/changed", "a/deleted", "a/rewritten", "a/same", "b").forEach(key -> put(key, "old"));
        long good = put("a/empty", "");
        put("a/changed", "new\nline two");
        put("a/created", "new");
        kv.delete("a/deleted");
        kv.delete("a/empty");
        put("a/rewritten", "old");
        long bad = put("b", "new");

        assertPrints(ExitCode.OK, """
            - a/changed old
            + a/changed new\\x0aline two
            + a/created new
            - a/deleted old
            - a/empty\s
            """, cairn("diff --prefix=a/ --from=" + good));
        assertPrints(ExitCode.OK, """
            a/changed would be overwritten
            a/created would be deleted
            a/deleted would be restored
            a/empty would be restored
            2 keys would be restored
            1 key would be overwritten
            1 key would be deleted
            """, cairn("revert --plan --prefix=a/ --to=" + good));
        assertPrints(ExitCode.OK, """
            a/changed overwritten
            a/created deleted
            2 keys restored
            1 key overwritten
            1 key deleted
            """, cairn("revert --prefix=a/ --to=" + good));

        assertEquals(
                bad + 1,
                kv.range(KeyRange.key("b"), GetOptions.DEFAULTS).header().revision());
        assertPrints(ExitCode.OK, "- b old\n+ b new\n", cairn("diff --from=" + good));
        assertPrints(ExitCode.OK, "no key differs\n", cairn("revert --prefix=a/ --to=" + good));
        assertEquals(0, stagedFiles());
    }

    @Test
    void shouldUndoOneRevisionAndKeepLaterChanges() {
        putMany(3, "v");
        long mistake = deleteAll("a/");
        put("a/00001", "later");
        put("a/other", "later");

        assertPrints(ExitCode.KEYS_KEPT, """
            {"key":"YS8wMDAwMQ==","result":"changed_meanwhile"}
            {"plan":false,"transactions":1,"restored":2,"overwritten":0,"deleted":0,"already_reverted":0,\
            "leased":0,"changed_twice":0,"changed_meanwhile":1,"too_large":0}
            """, cairn("undo -w json " + mistake));

        assertEquals(Map.of("a/00000", "v0", "a/00001", "later", "a/00002", "v2", "a/other", "later"), state());
    }

    @Test
    void shouldOverwriteWhatChangedAfterTheMistakeOnlyByForce() {
        long good = putMany(3, "v");
        kv.delete("a/00000");
        put("a/00001", "wrong");
        put("a/00002", "wrong");
        put("a/00000", "later");
        put("a/00001", "later");

        CommandLineRun careful = cairn("revert --prefix=a/ --to=" + good);
        assertEquals(ExitCode.KEYS_KEPT, careful.exitCode());
        assertTrue(careful.out().contains("a/00000 kept (changed more than once"), careful.out());
        assertEquals(Map.of("a/00000", "later", "a/00001", "later", "a/00002", "v2"), state());

        assertEquals(
                ExitCode.OK, cairn("revert --force --prefix=a/ --to=" + good).exitCode());
        assertEquals(Map.of("a/00000", "v0", "a/00001", "v1", "a/00002", "v2"), state());
    }

    @Test
    void shouldKeepWhatChangedAfterThePlan() {
        long good = putMany(2, "v");
        long planned = deleteAll("a/");
        assertTrue(cairn("revert --plan --prefix=a/ --to=" + good).err().contains("add --until=" + planned));
        put("a/00000", "later");
        put("a/new", "later");

        CommandLineRun run = cairn("revert --force --prefix=a/ --to=" + good + " --until=" + planned);

        assertTrue(run.out().startsWith("a/00000 kept (changed meanwhile)\n"), run.out());
        assertEquals(Map.of("a/00000", "later", "a/00001", "v1", "a/new", "later"), state());
    }

    @Test
    void shouldLeaveOutKeysWithLeases() {
        PutOptions leased = PutOptions.DEFAULTS.lease(client.leases().grant(600).id());
        long good = kv.put(Bytes.utf8("a/then"), Bytes.EMPTY, leased).header().revision();
        deleteAll("a/");
        kv.put(Bytes.utf8("a/now"), Bytes.EMPTY, leased);

        assertPrints(ExitCode.OK, """
            a/now skipped (has or had a lease)
            a/then skipped (has or had a lease)
            2 keys skipped (has or had a lease)
            """, cairn("revert --force --prefix=a/ --to=" + good));
        assertEquals(Map.of("a/now", ""), state());
    }

    @Test
    void shouldFinishDespiteACompactionAndAWriteAfterItsComparison() {
        long good = putMany(5100, "v");
        Map<String, String> expected = new TreeMap<>(state());
        expected.put("a/05050", "meanwhile");
        deleteAll("a/");

        CommandLineRun run =
                cairn("revert --prefix=a/ --to=" + good, "writing", () -> kv.compact(put("a/05050", "meanwhile")));

        assertPrints(ExitCode.KEYS_KEPT, """
            a/05050 kept (changed meanwhile)
            5099 keys restored
            1 key kept (changed meanwhile)
            """, run);
        assertEquals(expected, state());
    }

    @Test
    void shouldContinueAnInterruptedRunAfterACompaction() throws IOException {
        long good = putMany(200, "v");
        Map<String, String> expected = state();
        long bad = putMany(200, "wrong");
        String revert = "revert --prefix=a/ --to=" + good;
        cairn(revert, "overwritten", () -> {
            throw new CancellationException("as if it were killed");
        });
        assertEquals("v0", state().get("a/00000"));
        assertEquals("wrong199", state().get("a/00199"));
        kv.compact(bad);
        File plan = Directories.files(staging).get(0).toFile();
        assertTrue(plan.setLastModified(Instant.now().minus(Duration.ofDays(2)).toEpochMilli()));
        assertFails("to continue it, touch that file", revert);
        assertTrue(plan.setLastModified(System.currentTimeMillis()));

        CommandLineRun again = cairn(revert);

        assertTrue(again.err().startsWith("continuing the unfinished run"), again.err());
        assertTrue(again.out().endsWith("150 keys overwritten\n50 keys skipped (already reverted)\n"), again.out());
        assertEquals(expected, state());
        assertFails("revision " + good + " is compacted; nothing was written", revert);
        assertEquals(0, stagedFiles());
    }

    @Test
    void shouldReportAValueThatLeavesNoRoomForItsCondition() {
        put("a/large", "x".repeat(REQUEST_BYTES - 40));
        put("a/small", "v");

        CommandLineRun run = cairn("undo " + deleteAll("a/"));

        assertEquals(ExitCode.KEYS_KEPT, run.exitCode(), run.err());
        assertTrue(run.out().startsWith("a/large kept (too large"), run.out());
        assertEquals(Map.of("a/small", "v"), state());
    }

    @Test
    void shouldRejectBadInputAndChangeNothing() {
        long now = put("a/k", "v");

        assertFails("revision " + (now + 1) + " is in the future; the cluster is at " + now, "undo " + (now + 1));
        assertFails("the first revision with a change is 2", "undo 1");
        assertFails("records no times; name a revision instead", "revert --prefix=a/ --to=-1s");
        assertFails("is in the future", "revert --prefix=a/ --to=2999-01-01T00:00Z");
        assertFails("--until is before --to", "revert --prefix=a/ --to=" + now + " --until=1");
        assertFails("--to or --from is required", "revert --prefix=a/");
        assertFails("Missing required option: '--prefix", "revert --to=1");
        assertFails("choose one", "get a/k --at=1 --rev=1");
        assertPrints(ExitCode.OK, "a/k\nv\n", cairn("get a/k --at=" + now));
    }
}

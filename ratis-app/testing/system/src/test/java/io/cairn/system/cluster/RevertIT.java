package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Recovers deleted keys with {@code cairn revert} and {@code cairn undo}. {@code UndoIT} covers each kind of change and conflict. */
@Tag("slow")
@Tag("recovery")
class RevertIT {
    /** More keys than the heap of the command can hold. */
    private static final int KEYS = 50_000;

    private static final String ALL_RESTORED = (KEYS + 1) + " keys restored";
    private static final ZoneId ZONE = ZoneId.of("Asia/Kolkata");

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private PeerProcess peer;
    private OperatorShell cairn;

    @BeforeEach
    void start() {
        peer = clusters.of(1, directory).start().peer(1);
        cairn = new OperatorShell(directory).at(List.of(peer)).with("TZ", ZONE);
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    @Test
    void shouldRevertAPrefixToALocalTimeUnderLoad() throws Exception {
        List<String> original = fill();
        cairn.start("bench put --key-prefix=/load/ --clients=8 --rate=500 --duration=1h");
        Await.until("the load runs", () -> !peer.client().all("/load/").isEmpty());
        String before = pointInTime();
        OperatorShell.Job watch =
                cairn.start("watch --prefix /app/ --rev=" + (peer.client().revision() + 1));
        cairn.ok("del --prefix /app/");

        assertThat(cairn.ok("get /app/greeting --at=" + before))
                .contains("hello", "+05:30 (assuming the zone Asia/Kolkata) is revision ");
        assertThat(cairn.ok("diff --prefix=/app/g --from=" + before)).contains("- /app/greeting hello");
        assertThat(cairn.ok("revert --prefix=/app/ --plan --to=" + before))
                .contains("transactions, so the rollback is not atomic");
        assertThat(contents()).isEmpty();
        assertThat(smallHeap().ok("revert --prefix=/app/ --to=" + before)).contains(ALL_RESTORED);

        assertThat(contents()).isEqualTo(original);
        Await.until("the watch has seen each put", () -> count(watch, "PUT") == KEYS + 1);
        assertThat(count(watch, "DELETE")).isEqualTo(KEYS + 1);
    }

    @Test
    void shouldRevertToTheTimeThatHistoryShowsAfterARestart() throws Exception {
        peer.client().put("/app/greeting", "hello");
        pointInTime();
        peer.client().put("/app/greeting", "wrong");
        String mistake = OperatorShell.find(cairn.ok("history /app/greeting -w json"), "\"time\":\"([^\"]+)");
        stopPeer();
        startPeer();

        assertThat(cairn.ok("history /app/greeting")).containsPattern("put .* " + Pattern.quote(mistake));
        assertThat(cairn.ok("revert --prefix=/app/g --to=" + mistake)).contains("/app/greeting overwritten");
        assertThat(contents()).containsExactly("/app/greeting=hello");
    }

    @Test
    void shouldFinishDespiteAnOutageAKillAndACompaction() throws Exception {
        List<String> original = fill();
        revertThroughAnOutage();
        assertThat(contents()).isEqualTo(original);

        long good = peer.client().revision();
        String before = pointInTime();
        cairn.ok("del --prefix /app/");
        cairn.ok("backup save backups");
        pausedMidway("revert --prefix=/app/ --to=" + good).process().kill();
        cairn.ok("compaction " + peer.client().revision());
        assertThat(smallHeap().ok("revert --prefix=/app/ --to=" + good)).contains("continuing the unfinished run");
        assertThat(contents()).isEqualTo(original);

        revertFromTheBackup(before);
        assertThat(contents()).isEqualTo(original);
        assertThat(Directories.files(directory.resolve("cache"))).isEmpty();
    }

    private void revertThroughAnOutage() throws IOException {
        long good = peer.client().revision();
        cairn.ok("del --prefix /app/");
        OperatorShell.Job revert = pausedMidway("revert --prefix=/app/ --to=" + good + " --until=" + (good + 1));
        stopPeer();
        revert.process().resume();
        revert.awaitOutput("retrying: ");
        startPeer();
        assertThat(revert.exitCode()).as(revert::output).isZero();
    }

    private void revertFromTheBackup(String before) throws IOException {
        cairn.ok("del --prefix /app/");
        assertThat(cairn.fails("revert --prefix=/app/ --to=" + before))
                .contains("is compacted; the oldest revision is");
        assertThat(cairn.fails("revert --prefix=/app/ --from backups/0* --to=" + pointInTime()))
                .contains("the backup ends at");
        assertThat(smallHeap().ok("revert --prefix=/app/ --from=backups --to=" + before))
                .contains(ALL_RESTORED);
    }

    @Test
    void shouldRevertNothingUnlessTheUserMayWriteEveryKey() throws Exception {
        peer.client().put("/team/a/key", "1");
        peer.client().put("/team/b/key", "2");
        long good = peer.client().revision();
        cairn.ok("user add ana:a");
        cairn.ok("role add app");
        cairn.ok("user grant-role ana app");
        cairn.ok("role grant-permission app --prefix read /team/");
        cairn.ok("role grant-permission app --prefix readwrite /team/a/");
        String before = pointInTime();
        cairn.asNewRoot().ok("del --prefix /team/");
        OperatorShell ana = cairn.with("CAIRN_USER", "ana:a");
        String undo = "undo " + (good + 1);

        assertThat(ana.fails(undo)).contains("use a --prefix under which you may read every key");
        assertThat(ana.fails(undo + " --prefix=/team/")).contains("use a --prefix under which you may write every key");
        assertThat(ana.ok("get --prefix --count-only /team/").strip()).isEqualTo("0");
        assertThat(ana.ok(undo + " --prefix=/team/ --plan")).contains("2 keys would be restored");
        assertThat(ana.ok("revert --prefix=/team/a/ --to=" + before)).contains("1 key restored");
    }

    private List<String> fill() throws IOException {
        cairn.ok("bench fill --key-prefix=/app/ --clients=64 --key-space=" + KEYS);
        peer.client().put("/app/greeting", "hello");
        return contents();
    }

    private List<String> contents() {
        return peer.client().all("/app/").stream()
                .map(kv -> kv.getKey().toStringUtf8() + "=" + kv.getValue().toString(StandardCharsets.ISO_8859_1))
                .toList();
    }

    private OperatorShell smallHeap() {
        return cairn.with("_JAVA_OPTIONS", "-Xmx48m");
    }

    /** Starts a revert of the empty prefix, and pauses its process after its first write. */
    private OperatorShell.Job pausedMidway(String revert) throws IOException {
        long before = peer.client().revision();
        OperatorShell.Job job = smallHeap().start(revert);
        Await.until(job::output, Await.LONG, () -> peer.client().revision() > before);
        job.process().pause();
        return job;
    }

    private static long count(OperatorShell.Job watch, String event) {
        return watch.output().lines().filter(event::equals).count();
    }

    /** Returns a quoted local time that is later than all writes so far, and waits until it has passed. */
    private static String pointInTime() {
        Instant time = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(2);
        Await.until("the time has passed", () -> Instant.now().isAfter(time.plusMillis(500)));
        return "'" + DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").format(time.atZone(ZONE)) + "'";
    }

    private void stopPeer() {
        peer.terminate();
        peer.exitCode(Await.LONG);
    }

    private void startPeer() {
        peer.start();
        peer.awaitReady();
    }
}

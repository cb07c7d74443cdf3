package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.testkit.Await;
import io.cairn.testkit.Checkout;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the job queue of docs/guides/state-machines.md, and faulty variants of it, through the procedures of the guides. */
@Tag("slow")
@Tag("guides")
class JobQueueIT {
    /** The time after which the queue of the guide offers a job again. */
    private static final Duration JOB_TIMEOUT = Duration.ofSeconds(30);

    private static final String CASES = "switch (words[0]) {";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private OperatorShell cairn;

    @BeforeEach
    void create() {
        cluster = clusters.of(3, directory, "--state-machine=" + jar());
        // As in the start script, so that a state machine that fills the heap would terminate the peer.
        cluster.peers().forEach(peer -> peer.jvm("-XX:+ExitOnOutOfMemoryError"));
        cairn = new OperatorShell(directory).at(cluster.peers());
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    @Test
    void shouldFireATimerOnTimeAfterAnOutageAndAfterARestore() throws Exception {
        build(Map.of());
        cluster.start();
        // A slow worker may finish a job that has already been requeued. "done" must then remove the job from the
        // queue, or the next "take" would return "again" instead of "late".
        submit("add again", "done again", "add late");
        Instant taken = Instant.now();
        assertThat(submit("take")).isEqualTo("late");
        assertThat(cairn.ok("machine timers")).containsPattern("Z +late");
        awaitNext("late");
        assertThat(Duration.between(taken, Instant.now())).isGreaterThanOrEqualTo(JOB_TIMEOUT);

        assertThat(submit("add finished", "take")).isEqualTo("finished");
        assertThat(submit("done finished", "take")).isEqualTo("late");
        Instant due = Instant.now().plus(JOB_TIMEOUT);
        cairn.ok("backup save backups");
        cluster.close();
        Await.until("the timer is due", () -> Instant.now().isAfter(due));
        cluster.start();
        // "finished" would come first if its timer had not been cancelled.
        awaitNext("late");
        cairn.ok("check");

        restoreAndReleaseTheTimer();
    }

    private void restoreAndReleaseTheTimer() throws IOException {
        assertThat(replaceCluster("backup restore backups")).contains("timers that fired later fire again");
        assertThat(cairn.fails("query next")).contains("the cluster was restored");
        assertThat(cairn.fails("doctor")).contains("has not run since the cluster was restored");
        cluster.close();
        cluster.peer(1).start("--state-machine=" + jar());
        cluster.peer(1).awaitReady();
        assertThat(cairn.ok("backup overdue --release")).containsPattern("released: .*timers that are due: 1");
        awaitNext("late");
        assertThat(cairn.ok("log read finished").lines()).contains("finished");
    }

    @Test
    void shouldApplyEachCommandWithTheCodeThatWasActiveAtItsTime() throws Exception {
        build(Map.of());
        cluster.start();
        cairn.ok("user add ana:open-sesame");
        submit("add one");

        build(Map.of("case \"add\"", "case \"add-is-gone\""));
        String rollback = OperatorShell.find(cairn.ok("machine reload"), "to roll back: cairn (.*)");
        assertThat(cairn.fails("submit add two")).contains("expected 'add JOB'");
        cluster.close();
        build(Map.of(
                "implements StateMachine {", "implements StateMachine { public String name() { return \"Other\"; }"));
        cluster.start();
        awaitNext("one");
        Await.until("the peer warns", () -> cluster.peer(1).logged().contains("is not the code that the cluster runs"));
        assertThat(cairn.fails("machine reload")).contains("override name()");
        cairn.ok(rollback);
        assertThat(submit("add two")).isEqualTo("two");

        assertThat(cairn.ok("commands")).containsPattern("(?m)^ *[0-9]+ +20.*Z +- +submit add two");
        cluster.close();
        assertThat(cairn.ok("commands --limit=1000 --data-dir=n1"))
                .contains("add-user ana")
                .doesNotContainPattern("open-sesame|[$]2[ab][$]");
        assertThat(replaceCluster("recover commit n1")).contains("recovered from");
        assertThat(List.of(submit("take"), submit("take"))).containsExactly("one", "two");
    }

    @Test
    void shouldSuspendAndResumeAStateMachineThatStalls() throws Exception {
        build(Map.of(
                CASES,
                CASES + """
                case "loop" -> { while (!job.equals("done")) {} }
                case "hoard" -> { List<int[]> all = new ArrayList<>(); while (all.add(new int[100])) {} }
                """,
                "Keys keys) {\n        return",
                "Keys keys) { java.util.stream.Stream.generate(() -> new int[100]).toList(); return"));
        cluster.start();

        assertThat(cairn.fails("submit loop")).contains("suspended");
        cairn.awaitOutput("machine status", "the command 'loop' stalled: .* at Jobs.apply\\(Jobs.java:[0-9]+\\)");
        cairn.ok("put still served");
        assertThat(cairn.fails("doctor")).contains("the state machine was suspended");
        assertThat(cairn.ok("machine resume")).contains("runs again");

        assertThat(cairn.fails("submit hoard")).contains("suspended");
        assertThat(cairn.ok("machine resume")).contains("runs again");
        assertThat(cairn.fails("query hoard")).contains("keeps filling the heap");
        assertNoPeerHasStopped();
    }

    @Test
    void shouldReportFailedTimersAndSkipOneThatOverflowsTheStack() throws Exception {
        build(Map.of(
                CASES,
                CASES + "case \"arm\" -> transaction.schedule(command, transaction.time());",
                "job, Transaction transaction) {",
                """
                job, Transaction transaction) {
                if (job.text().equals("arm")) { onTimer(job, transaction); } else { Integer.parseInt(job.text()); }
                """));
        cluster.start();

        submit("arm nothing");
        cairn.awaitOutput("machine status", "The last was 'arm nothing'.*NumberFormatException.*Jobs.java:[0-9]+");
        assertThat(cairn.fails("doctor")).contains("have failed and wait for a retry: 1");
        assertThat(cairn.ok("machine timers --failed")).containsPattern("Z +arm nothing");
        assertThat(cairn.ok("machine retry-timers")).contains("scheduled again: 1");
        cairn.awaitOutput("machine status", "since the cluster was created: 2");
        assertThat(cairn.ok("machine discard-timers")).contains("discarded: 1");
        cairn.awaitOk("doctor");

        skipATimerWhileAMemberIsDown();
        cluster.start().peer(2).kill();
        cluster.peer(2).wipe();
        cluster.start();
        cairn.ok("check");
        assertNoPeerHasStopped();
    }

    /** Runs with authentication enabled, and across a restart of the other members. */
    private void skipATimerWhileAMemberIsDown() throws IOException {
        cairn = cairn.asNewRoot();
        cluster.peer(3).terminate();
        cluster.peer(3).exitCode(Await.LONG);
        submit("arm");
        cairn.awaitOutput("machine status", "The members wait for n3");
        cluster.close();
        cluster.others(cluster.peer(3)).forEach(PeerProcess::start);
        cairn.awaitOutput("machine status", "The members wait for n3");
        cairn.awaitOk("machine skip");
        cairn.awaitOutput("machine status", "Suspended since .* the timer 'arm' failed: java.lang.StackOverflowError");
        deployTheOriginal();
        awaitNext("arm");
    }

    @Test
    void shouldReportNondeterminismAndContinueFromAChosenMember() throws Exception {
        build(Map.of(CASES, CASES + """
                case "say" -> job = "" + System.nanoTime();
                case "roll" -> transaction.shared().put(Bytes.utf8("dice"), Bytes.utf8("" + Math.random()));
                """));
        cluster.start();

        submit("say");
        cairn.awaitOutput("machine status", "Not deterministic: .* the command 'say'");
        assertThat(cairn.fails("doctor")).contains("got a different result");
        assertThat(submit("add one")).isEqualTo("one");
        submit("roll");
        cairn.awaitOutput("machine status", "resume --from MEMBER");
        cairn.ok("put still served");
        assertThat(cairn.fails("get dice")).contains("suspended");
        assertThat(cairn.fails("machine resume")).contains("name the member");
        assertThat(cairn.ok("machine resume --from n2")).contains("runs again");

        submit("roll");
        cairn.awaitOutput("machine status", "resume --from MEMBER");
        deployTheOriginal();
        assertThat(cairn.ok("machine resume --from n3")).contains("runs again");
        cairn.awaitOk("check");
        assertThat(submit("take")).isEqualTo("one");
        assertThat(cairn.ok("get still")).contains("served");
        cairn.awaitOk("doctor");
        assertNoPeerHasStopped();
    }

    private Path jar() {
        return directory.resolve("jobs.jar");
    }

    /** Replaces the jar of the peers with the class of the guide, after these replacements in its source. */
    private void build(Map<String, String> edits) throws IOException {
        String guide = Files.readString(Checkout.ROOT.resolve("docs/guides/state-machines.md"));
        String source = OperatorShell.find(guide, "(?s)^(import io.cairn.common.*?)^```");
        for (Map.Entry<String, String> edit : edits.entrySet()) {
            assertThat(source).containsOnlyOnce(edit.getKey());
            source = source.replace(edit.getKey(), edit.getValue());
        }
        String file = Files.writeString(directory.resolve("Jobs.java"), source).toString();
        String classes = directory.resolve("classes").toString();
        runTool(
                "javac",
                "--release",
                "17",
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes,
                file);
        runTool("jar", "cf", jar().toString(), "-C", classes, ".");
    }

    private static void runTool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .as(name)
                .isZero();
    }

    private void deployTheOriginal() throws IOException {
        build(Map.of());
        assertThat(cairn.ok("machine reload")).contains("Activated");
    }

    /**
     * Starts a cluster of one peer, which has no jar, on the directory that the command creates. Returns the command's
     * output.
     */
    private String replaceCluster(String command) throws IOException {
        cluster.close();
        cluster = clusters.of(1, directory.resolve("new"));
        String output = cairn.ok(command + " --all new --initial-cluster=" + cluster.initialCluster());
        cairn = cairn.at(cluster.start().peers());
        return output;
    }

    /** Returns the result of the last command. */
    private String submit(String... commands) throws IOException {
        String result = "";
        for (String command : commands) {
            result = cairn.ok("submit " + command).strip();
        }
        return result;
    }

    private void awaitNext(String job) {
        cairn.awaitOutput("query next", "^" + job + "$");
    }

    private void assertNoPeerHasStopped() {
        assertThat(cluster.peers())
                .allMatch(PeerProcess::alive)
                .noneMatch(peer -> peer.errors().contains("cairn: stopped"));
    }
}

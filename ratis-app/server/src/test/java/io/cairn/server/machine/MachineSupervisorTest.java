package io.cairn.server.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.StartRefusedException;
import io.cairn.protocol.MachineReport;
import io.cairn.server.integrity.ResultHashes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.View;
import io.cairn.store.keys.Put;
import io.cairn.store.machine.Submit;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** This peer has a real store and journal. The test supplies the reports of two other members. */
@Tag("thorough")
class MachineSupervisorTest {
    private static final long INDEX = 3;
    private static final MachineReport STALLED =
            MachineReport.newBuilder().setStalled(INDEX).build();
    private static final MachineReport APPLIED =
            MachineReport.newBuilder().setPassed(INDEX).setApplied(INDEX).build();
    private static final Configuration THREE = new Configuration(
            List.of(new Participant(1, "a", true), new Participant(2, "b", true), new Participant(3, "c", true)),
            List.of());

    @TempDir
    Path directory;

    private final Map<Long, MachineReport> others = new ConcurrentHashMap<>();
    private final CompletableFuture<Throwable> stopped = new CompletableFuture<>();
    private final transient AtomicInteger calls = new AtomicInteger();
    private final CloseStack resources = new CloseStack();
    private volatile Consumer<Transaction> code = transaction -> {};
    private volatile Set<Long> voters = Set.of(1L, 2L, 3L);
    private volatile boolean promotedLater;
    private OneMember member;
    private MachineJournal journal;
    private MachineSupervisor supervisor;

    /** Starts the peer with an empty store, as after a crash that lost all that was not flushed. */
    @BeforeEach
    void start() throws Exception {
        resources.close();
        DurableFiles.delete(directory.resolve("store"));
        member = resources.push(new OneMember(directory));
        journal = resources.push(new MachineJournal(directory));
        StateMachine machine = (command, transaction) -> {
            calls.incrementAndGet();
            code.accept(transaction);
            return command;
        };
        var context = new MachineSupervisor.Context(
                new ConfiguredMachine(machine, null),
                new CodeCache(null),
                journal,
                new ResultHashes(),
                this::reports,
                new VoterProgress(() -> voters.contains(1L) && !promotedLater, suffices -> reports()),
                (what, cause) -> stopped.complete(cause),
                _ -> {});
        supervisor = resources.push(new MachineSupervisor(
                context, new MachineWorker.Limits(Duration.ofSeconds(2), MachineThread.STACK_BYTES), Clock.SYSTEM));
        member.store.drive(supervisor);
        member.apply(new Upgrade(ClusterVersion.latest(), Versions.Machine.of(machine)));
    }

    @AfterEach
    void close() {
        resources.close();
    }

    private CompletableFuture<MachineReports> reports() {
        Map<Long, MachineReport> all = new HashMap<>(others);
        all.put(
                1L,
                MachineReport.newBuilder()
                        .setAwaitsVoters(true)
                        .setStalled(journal.stall().index())
                        .setPassed(journal.passed())
                        .addAllSkipped(journal.skipped())
                        .build());
        return CompletableFuture.completedFuture(
                new MachineReports(1, THREE, new TreeSet<>(THREE.memberIds()), voters, all));
    }

    private Outcome submit() {
        return member.apply(new Submit(Bytes.utf8("work")));
    }

    private CompletableFuture<Outcome> submitInBackground() {
        return CompletableFuture.supplyAsync(this::submit, task -> new Thread(task).start());
    }

    private CompletableFuture<Outcome> submitAndStall() {
        CompletableFuture<Outcome> outcome = submitInBackground();
        Await.until("it stalls", () -> journal.stall().index() == INDEX && supervisor.isStalled());
        return outcome;
    }

    private static void recurse(Transaction transaction) {
        recurse(transaction);
    }

    private void assertSkipped(Outcome outcome, String reason) {
        assertEquals(new Outcome.Rejected(1, Outcome.Reason.MACHINE_SUSPENDED), outcome);
        try (View view = member.store.view()) {
            assertThat(view.machine().reason()).contains(reason);
            assertNull(view.machineKeys().get(Bytes.utf8("key")));
        }
    }

    @Test
    void shouldNotSkipAnEntryIfTheSkipCannotBeRecorded() throws IOException {
        journal.stalled(new MachineJournal.Stall(INDEX, "too slow"));
        Path stalls = journal.effectsFile().resolveSibling("stalls");
        Files.delete(stalls);
        Files.createDirectories(stalls.resolve("obstacle"));
        assertThrows(IOException.class, () -> journal.skip(INDEX));
        assertNull(journal.skipReason(INDEX));
        assertEquals(INDEX, journal.stall().index());

        DurableFiles.delete(stalls);
        assertThat(journal.skip(INDEX)).isTrue();
        try (MachineJournal reopened = new MachineJournal(directory)) {
            assertEquals("too slow", reopened.skipReason(INDEX));
        }
    }

    @Test
    void shouldSkipACallThatNeverCompletesOnAnyMember() {
        others.putAll(Map.of(2L, STALLED, 3L, STALLED));
        code = transaction -> {
            transaction.put(Bytes.utf8("key"), Bytes.EMPTY);
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
        };

        assertSkipped(submit(), "the command 'work' stalled: it did not end within 2s");
        assertInstanceOf(Outcome.Put.class, member.apply(Put.of(Bytes.utf8("other"), Bytes.EMPTY)));
    }

    @Test
    void shouldWaitForAMemberThatMayHaveAppliedTheEntry() throws Exception {
        others.put(2L, STALLED);
        code = MachineSupervisorTest::recurse;
        CompletableFuture<Outcome> outcome = submitAndStall();
        Await.holds("it waits", Duration.ofMillis(500), () -> !outcome.isDone());

        others.put(3L, STALLED);

        assertSkipped(Await.result(outcome), "the command 'work' failed: java.lang.StackOverflowError");
    }

    @Test
    void shouldNotWaitForALearnerThatIsDown() throws Exception {
        voters = Set.of(1L, 2L);
        others.put(2L, STALLED);
        code = MachineSupervisorTest::recurse;

        assertSkipped(Await.result(submitInBackground()), "StackOverflowError");
    }

    /** The call would complete on this learner, which would then have data that the voters never get. */
    @Test
    void shouldNotRunAnEntryOnALearnerThatTheVotersLaterSkip() throws Exception {
        voters = Set.of(2L, 3L);
        code = transaction -> transaction.put(Bytes.utf8("key"), Bytes.EMPTY);
        CompletableFuture<Outcome> outcome = submitInBackground();
        Await.until("it waits or ends", () -> supervisor.awaitsOperator() || outcome.isDone());

        others.putAll(Map.of(2L, STALLED, 3L, STALLED));

        assertSkipped(Await.result(outcome), "stalled on the voters");
        assertEquals(0, calls.get());
    }

    @Test
    void shouldSkipOnALearnerWhatWasSkippedWhileItWasDown() {
        voters = Set.of(2L, 3L);
        others.put(
                2L,
                MachineReport.newBuilder()
                        .setPassed(INDEX + 9)
                        .addSkipped(INDEX)
                        .build());

        assertSkipped(submit(), "stalled on the voters");
        assertEquals(0, calls.get());
    }

    @Test
    void shouldRunOnALearnerAllThatOneVoterHasPassedWithoutQueryingAgain() throws Exception {
        voters = Set.of(2L, 3L);
        others.put(2L, MachineReport.newBuilder().setPassed(INDEX + 1).build());
        assertInstanceOf(Outcome.MachineResult.class, submit());

        others.clear();
        assertInstanceOf(Outcome.MachineResult.class, Await.result(submitInBackground()));
    }

    @Test
    void shouldReplayOnALearnerWithoutTheVoters() throws Exception {
        voters = Set.of(2L, 3L);
        others.put(2L, APPLIED);
        submit();
        others.clear();
        start();

        assertInstanceOf(Outcome.MachineResult.class, Await.result(submitInBackground()));
    }

    @Test
    void shouldSkipWhatTheVotersHaveSkippedBeforeItsPromotion() {
        promotedLater = true;
        others.put(
                2L,
                MachineReport.newBuilder()
                        .setPassed(INDEX + 9)
                        .addSkipped(INDEX)
                        .build());

        assertSkipped(submit(), "stalled on the voters");
        assertEquals(0, calls.get());
    }

    @Test
    void shouldRunAnEntryFromBeforeItsPromotionIfAMajorityHasNoResult() throws Exception {
        promotedLater = true;
        CompletableFuture<Outcome> outcome = submitInBackground();
        Await.until("it waits for a majority", supervisor::awaitsOperator);

        others.put(2L, MachineReport.getDefaultInstance());

        assertInstanceOf(Outcome.MachineResult.class, Await.result(outcome));
    }

    @Test
    void shouldSkipAgainInAReplayWithoutRunningTheCall() throws Exception {
        others.putAll(Map.of(2L, STALLED, 3L, STALLED));
        code = MachineSupervisorTest::recurse;
        submit();
        others.clear();
        start();

        assertSkipped(submit(), "StackOverflowError");
        assertEquals(1, calls.get());
    }

    /** Another member may have skipped the entry because of this peer's report. */
    @Test
    void shouldNotRunAnEntryAfterARestartOnceItHasReportedAStall() throws Exception {
        code = MachineSupervisorTest::recurse;
        CompletableFuture<Outcome> before = submitAndStall();
        supervisor.stop();
        assertThrows(ExecutionException.class, () -> Await.result(before));
        code = transaction -> {};
        start();
        others.put(
                2L,
                MachineReport.newBuilder()
                        .setPassed(INDEX + 1)
                        .addSkipped(INDEX)
                        .build());

        assertSkipped(submit(), "StackOverflowError");
    }

    @Test
    void shouldRunACallAgainThatAnotherMemberHasApplied() {
        others.putAll(Map.of(2L, STALLED, 3L, APPLIED));
        code = transaction -> {
            if (calls.get() == 1) {
                recurse(transaction);
            }
        };

        assertInstanceOf(Outcome.MachineResult.class, submit());
        assertEquals(MachineJournal.Stall.NONE, journal.stall());
    }

    @Test
    void shouldFetchTheDataOfAMemberThatHasAppliedWhatThisPeerCannot() {
        others.putAll(Map.of(2L, STALLED, 3L, APPLIED));
        code = MachineSupervisorTest::recurse;

        assertThrows(FaultException.class, this::submit);

        var cause = assertInstanceOf(FailStop.DivergedFromMajorityException.class, stopped.getNow(null));
        assertEquals(List.of(true, INDEX, Set.of(3L)), List.of(cause.isSuperseded(), cause.index(), cause.majority()));
    }

    @Test
    void shouldNeverSkipAnEntryThatThisPeerHadApplied() throws Exception {
        submit();
        start();
        others.putAll(Map.of(2L, STALLED, 3L, STALLED));
        code = MachineSupervisorTest::recurse;

        assertThrows(FaultException.class, this::submit);

        assertThat(stopped.getNow(null)).hasMessageContaining("has applied Raft log entry 3 before");
    }

    @Test
    void shouldTakeTwoDeathsInOneEntryForAStall() throws Exception {
        others.putAll(Map.of(2L, STALLED, 3L, STALLED));
        for (int death = 0; death < 2; death++) {
            journal.begins(INDEX);
            start();
        }

        assertSkipped(submit(), "ended twice");
        assertEquals(0, calls.get());
    }

    @Test
    void shouldRejectAReplayWithAnotherEffect() throws Exception {
        code = transaction -> transaction.put(Bytes.utf8("key"), Bytes.utf8("deposit"));
        submit();
        start();
        submit();
        start();
        code = transaction -> {
            throw new Rejection("a stricter check");
        };

        assertThrows(FaultException.class, this::submit);

        assertThat(stopped.getNow(null))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("Raft log entry 3, which begins with the command 'work', has a different effect");
        assertEquals(INDEX - 1, member.store.lastEntry().index());
    }

    @Test
    void shouldAcceptAnotherEffectOnceTheFileIsDeleted() throws Exception {
        submit();
        Files.delete(journal.effectsFile());
        start();
        code = transaction -> transaction.put(Bytes.utf8("key"), Bytes.EMPTY);

        assertInstanceOf(Outcome.MachineResult.class, submit());
    }
}

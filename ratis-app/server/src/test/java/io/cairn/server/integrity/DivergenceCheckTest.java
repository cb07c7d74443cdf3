package io.cairn.server.integrity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.BeginCheck;
import io.cairn.store.cluster.ReportCheck;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.machine.EntryAttempt;
import io.cairn.store.machine.MachineCommand;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs real stores that call each other in simulated time. A peer diverges by applying a different value. */
@Tag("thorough")
class DivergenceCheckTest {
    private static final Duration PROMISED = Duration.ofSeconds(2);
    private static final Duration LONG = Duration.ofMinutes(1);

    /** A state machine that stores each command as the value of a key. */
    private static final StateMachine MACHINE = (command, transaction) -> {
        transaction.shared().put(Bytes.utf8("balance"), command);
        return command;
    };

    @TempDir
    Path directory;

    private final SimulatedTime time = new SimulatedTime();
    private final Scheduler network = time.newScheduler();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Participant> members = new ArrayList<>();

    /** The Raft log from index 2 on. Each element returns the command that a given peer applies for that entry. */
    private final List<Function<Node, Command>> log = new ArrayList<>();

    private int calls;
    private boolean mayRepair = true;
    /** What the state machine returns on each peer, in the entries in which it runs. */
    private final Map<Long, Function<Node, Integer>> machine = new HashMap<>();

    private final class Node {
        final long id;
        final Store store;
        final PeerService service;
        final CopySources copySources;
        final CompletableFuture<Throwable> stopped = new CompletableFuture<>();
        final ResultHashes results = new ResultHashes();
        boolean silent;
        int lag;

        Node(long id) throws IOException {
            this.id = id;
            store = Store.open(directory.resolve("n" + id), new StoreOptions(1 << 20, 1 << 20));
            store.applyConfiguration(new EntryId(1, 1), new Configuration(members, List.of()));
            store.use(MACHINE);
            service = new PeerService(id, () -> 1);
            PeerCalls peers = new PeerCalls(DivergenceCheckTest.this::send, id, () -> 1, String::valueOf);
            PeerNetwork network = new PeerNetwork(id, () -> new Configuration(members, List.of()), peers, service);
            copySources = new CopySources(directory.resolve("provenance" + id), id);
            new DivergenceCheck(
                            store,
                            network,
                            new IndependentMajority(copySources, network),
                            (sent, requester) -> propose(node -> sent.command()),
                            results,
                            () -> mayRepair,
                            (what, cause) -> stopped.complete(cause),
                            time.newScheduler())
                    .start();
        }

        void catchUp() {
            for (long index = store.lastEntry().index() + 1; index <= log.size() + 1 - lag; index++) {
                Command command = log.get((int) index - 2).apply(this);
                if (machine.containsKey(index)) {
                    int result = machine.get(index).apply(this);
                    int changes = command instanceof MachineCommand ? result : 0;
                    results.record(
                            index,
                            new EntryAttempt.Effects(
                                    new EntryAttempt.Call(
                                            EntryAttempt.Call.Kind.COMMAND,
                                            Bytes.utf8(command instanceof MachineCommand ? "pay" : "say")),
                                    0,
                                    changes,
                                    result));
                }
                store.apply(new EntryId(1, index), new Batch(1, 1, 1, index - 1, List.of(Envelope.of(command))));
            }
        }

        Set<Long> divergedFrom() {
            return ((FailStop.DivergedFromMajorityException)
                            stopped.orTimeout(30, TimeUnit.SECONDS).join())
                    .majority();
        }
    }

    private CompletableFuture<byte[]> send(String address, byte[] request, Duration timeout, boolean quick) {
        calls++;
        Node target = node(Integer.parseInt(address));
        if (!target.silent) {
            return target.service.handle(request);
        }
        CompletableFuture<byte[]> never = new CompletableFuture<>();
        network.schedule(timeout, () -> never.completeExceptionally(new TimeoutException()));
        return never;
    }

    private CompletableFuture<Outcome> propose(Function<Node, Command> entry) {
        log.add(entry);
        nodes.forEach(Node::catchUp);
        return new CompletableFuture<>();
    }

    private void cluster(int voters, int learners) throws IOException {
        for (int id = 1; id <= voters + learners; id++) {
            members.add(new Participant(id, String.valueOf(id), id <= voters));
        }
        for (Participant member : members) {
            nodes.add(new Node(member.id()));
        }
        write(PROMISED);
    }

    private Node node(int id) {
        return nodes.get(id - 1);
    }

    /** Makes each of these peers put a different value. */
    private void diverge(Long... ids) {
        propose(node -> put(List.of(ids).contains(node.id) ? "wrong " + node.id : "right"));
    }

    private static Command put(String value) {
        return Put.of(Bytes.utf8("key"), Bytes.utf8(value));
    }

    /** Writes ten entries per second. */
    private void write(Duration length) {
        for (long left = length.toMillis(); left > 0; left -= 100) {
            propose(node -> put("same"));
            time.advance(Duration.ofMillis(100));
        }
    }

    private List<Alarm> alarms() {
        return node(1).store.status().alarms();
    }

    private void assertRunning(int... ids) {
        IntStream.of(ids).forEach(id -> assertFalse(node(id).stopped.isDone(), "peer " + id + " has stopped"));
    }

    @AfterEach
    void close() {
        nodes.forEach(node -> node.store.close());
    }

    @Test
    void shouldStopOnlyTheDivergedPeerWithinTwoSecondsOfAnIdleCluster() throws IOException {
        cluster(3, 0);
        diverge(2L);
        time.advance(PROMISED);

        assertEquals(Set.of(1L, 3L), node(2).divergedFrom());
        time.advance(LONG);
        assertRunning(1, 3);
        assertEquals(List.of(), alarms());
    }

    @Test
    void shouldNotWaitForAVoterThatIsSilent() throws IOException {
        cluster(5, 0);
        node(5).silent = true;
        diverge(1L);
        write(DivergenceCheck.INTERVAL.multipliedBy(DivergenceCheck.DELAY_ROUNDS + 1));

        assertEquals(Set.of(2L, 3L, 4L), node(1).divergedFrom());
    }

    @Test
    void shouldStopTwoOfFive() throws IOException {
        cluster(5, 0);
        diverge(1L, 2L);
        write(PROMISED);

        assertEquals(Set.of(3L, 4L, 5L), node(1).divergedFrom());
        assertEquals(Set.of(3L, 4L, 5L), node(2).divergedFrom());
        assertRunning(3, 4, 5);
    }

    @Test
    void shouldCompareAnOlderEntryWhileTheOthersLag() throws IOException {
        cluster(3, 0);
        node(2).lag = 30;
        node(3).lag = 40;
        write(Duration.ofSeconds(5));
        diverge(1L);
        write(Duration.ofSeconds(4).plus(PROMISED));

        assertEquals(Set.of(2L, 3L), node(1).divergedFrom());
        assertEquals(List.of(), alarms());
    }

    @Test
    void shouldStopALearnerButNotCountIt() throws IOException {
        cluster(1, 2);
        propose(node -> put(node.id == 1 ? "right" : "equally wrong"));
        write(PROMISED);

        assertEquals(Set.of(1L), node(2).divergedFrom());
        assertRunning(1);
    }

    @Test
    void shouldRaiseTheAlarmAndStopNobodyWithoutAMajority() throws IOException {
        cluster(3, 0);
        diverge(1L, 2L);
        time.advance(LONG);

        assertEquals(List.of(CheckStatus.DISPUTE), alarms());
        assertRunning(1, 2, 3);
    }

    @Test
    void shouldLetAVoterThatIsBrieflyAwayBreakTheTie() throws IOException {
        cluster(3, 0);
        away(true);
        diverge(2L);
        time.advance(PROMISED);
        away(false);
        time.advance(PROMISED);

        assertEquals(Set.of(1L, 3L), node(2).divergedFrom());
        assertEquals(List.of(), alarms());
    }

    @Test
    void shouldRaiseTheAlarmInsteadOfLettingACopyAndItsSourceFormAMajority() throws IOException {
        cluster(3, 0);
        node(3).copySources.copying(1, Set.of(2L));
        diverge(1L);
        time.advance(LONG);
        assertEquals(List.of(CheckStatus.DISPUTE), alarms());

        propose(node -> new SetAlarm(new Alarm(0, Alarm.Type.CORRUPT, false), false));
        time.advance(LONG);
        assertEquals(List.of(CheckStatus.DISPUTE), alarms(), "disarming does not make a copy a witness");
        assertRunning(1, 2, 3);
    }

    @Test
    void shouldCountACopyWhoseSourceHasDiverged() throws IOException {
        cluster(3, 0);
        node(3).copySources.copying(1, Set.of(1L));
        diverge(1L);
        time.advance(PROMISED);
        assertEquals(Set.of(2L, 3L), node(1).divergedFrom());
    }

    @Test
    void shouldWaitForFurtherChecksumsIfTheFirstMajorityHasACopy() throws IOException {
        cluster(5, 0);
        node(3).copySources.copying(1, Set.of(2L));
        diverge(1L);
        time.advance(PROMISED);
        assertEquals(Set.of(2L, 3L, 4L, 5L), node(1).divergedFrom());
        assertEquals(List.of(), alarms());
    }

    /** For a few rounds after the check, the peers still compare entries from before the check. */
    @Test
    void shouldLeaveTheAlarmClearedAfterACompleteCheck() throws IOException {
        cluster(3, 0);
        diverge(1L, 2L);
        time.advance(LONG);

        propose(node -> new BeginCheck());
        long check = node(1).store.status().checks().index();
        for (Node member : nodes) {
            propose(node -> new ReportCheck(check, new CheckStatus.Report(member.id, false, 7, "")));
        }
        assertEquals(List.of(), alarms());
        time.advance(PROMISED);
        assertEquals(List.of(), alarms());
    }

    /** The third voter rejoins with the same wrong data. */
    @Test
    void shouldStopNobodyAfterADisputeUntilTheAlarmIsDisarmed() throws IOException {
        cluster(3, 0);
        away(true);
        propose(node -> put(node.id == 1 ? "right" : "wrong"));
        time.advance(LONG);
        away(false);
        time.advance(LONG);

        assertEquals(List.of(CheckStatus.DISPUTE), alarms());
        calls = 0;
        time.advance(PROMISED);
        assertTrue(calls > 0, "the outvoted peer is still comparing");
        assertRunning(1, 2, 3);

        propose(node -> new SetAlarm(new Alarm(0, Alarm.Type.CORRUPT, false), false));
        time.advance(PROMISED);

        assertEquals(Set.of(2L, 3L), node(1).divergedFrom());
        assertEquals(List.of(), alarms());
    }

    private void away(boolean away) {
        node(3).silent = away;
        node(3).lag = away ? Integer.MAX_VALUE : 0;
        node(3).catchUp();
    }

    /** Makes the next entry run the state machine, with a different result on each of these peers. */
    private long runMachine(Long... differing) {
        long index = log.size() + 2L;
        machine.put(index, node -> List.of(differing).contains(node.id) ? (int) node.id : 0);
        return index;
    }

    @Test
    void shouldRepairDataThatDiffersThoughTheResultsAreEqual() throws IOException {
        cluster(3, 0);
        runMachine();
        diverge(2L);
        time.advance(PROMISED);

        assertEquals(Set.of(1L, 3L), node(2).divergedFrom());
    }

    @Test
    void shouldSendNothingWhileTheClusterIsIdle() throws IOException {
        cluster(3, 0);
        time.advance(PROMISED);
        calls = 0;
        time.advance(LONG);

        assertEquals(0, calls);
    }

    /** Makes the state machine write a different value on each of these peers. */
    private void divergeByMachine(Long... ids) {
        runMachine(ids);
        propose(node -> new MachineCommand(Bytes.utf8(List.of(ids).contains(node.id) ? "wrong " + node.id : "right")));
    }

    private void assertSuspended() {
        assertTrue(node(1).store.status().machine().isDiverged());
        assertEquals(
                List.of("balance"),
                node(1).store.status().machine().suspension().fence().describe());
        assertEquals(List.of(), alarms());
        assertRunning(1, 2, 3);
    }

    @Test
    void shouldReportTheFirstResultThatDiffersAndContinueIfTheDataIsEqual() throws IOException {
        cluster(3, 0);
        long first = runMachine(1L, 2L);
        write(PROMISED);
        runMachine(1L, 2L);
        write(LONG);

        nodes.forEach(node -> assertEquals(
                first, node.results.differenceAfter(0).orElseThrow().index()));
        assertNull(node(1).store.status().machine().suspension());
        assertRunning(1, 2, 3);
    }

    @Test
    void shouldSuspendTheStateMachineIfNoMajorityHasTheSameData() throws IOException {
        cluster(3, 0);
        runMachine(1L, 2L);
        write(PROMISED);
        divergeByMachine(1L, 2L);
        time.advance(PROMISED);
        assertSuspended();

        write(LONG);

        assertSuspended();
        try (View view = node(1).store.view()) {
            assertThat(view.machine().reason()).contains("which begins with the command 'pay'");
        }
    }

    @Test
    void shouldSuspendTheStateMachineIfNoVoterBreaksTheTie() throws IOException {
        cluster(3, 0);
        away(true);
        divergeByMachine(2L);
        time.advance(LONG);
        assertSuspended();
    }

    @Test
    void shouldRepairThePeerOnWhichTheStateMachineHasDiverged() throws IOException {
        cluster(3, 0);
        divergeByMachine(2L);
        time.advance(PROMISED);
        assertEquals(Set.of(1L, 3L), node(2).divergedFrom());
        assertNull(node(1).store.status().machine().suspension());
    }

    @Test
    void shouldSuspendTheStateMachineInsteadOfStoppingAPeerForGood() throws IOException {
        mayRepair = false;
        cluster(3, 0);
        divergeByMachine(2L);
        time.advance(LONG);
        assertSuspended();
    }

    @Test
    void shouldReportTheCommandOnTheOthersEvenIfTheDivergedPeerStopsBeforeTheyQueryIt() throws IOException {
        cluster(3, 0);
        node(2).silent = true;
        divergeByMachine(2L);
        time.advance(PROMISED);

        node(2).divergedFrom();
        assertTrue(node(1).results.differenceAfter(0).orElseThrow().inData());
    }
}

package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peers exchange disk status as they would over the network, on a fake clock. */
class DiskPressureTest {
    private static final long CLUSTER = 99;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final SimulatedTime clock = new SimulatedTime();
    private List<Member> members = List.of();

    private final class Member {
        private final long id;
        private final ScriptedRaft raft = new ScriptedRaft();
        private final DiskPressure pressure;
        private final PeerService service;
        private Level level = Level.OK;

        Member(long id) {
            this.id = id;
            PeerCalls calls = new PeerCalls(
                    (address, request, timeout, quick) ->
                            member(Long.parseLong(address)).service.handle(request),
                    id,
                    () -> CLUSTER,
                    Long::toString);
            pressure = new DiskPressure(
                    id, raft, member -> raft.replication(member).isInSync(), calls, clock);
            service = new PeerService(id, () -> CLUSTER);
            service.serve(CallCase.DISK, pressure);
        }

        private DiskSpace space() {
            return new DiskSpace(0, 0, 0, level);
        }
    }

    private Member member(long id) {
        return members.get((int) id - 1);
    }

    @BeforeEach
    void three() {
        cluster(3, 0);
    }

    private void cluster(int voters, int learners) {
        List<Participant> all = IntStream.rangeClosed(1, voters + learners)
                .mapToObj(i -> new Participant(i, "p" + i, i <= voters))
                .toList();
        members = new ArrayList<>();
        all.forEach(p -> members.add(new Member(p.id())));
        members.forEach(m -> {
            m.raft.configuration = new Configuration(all, List.of());
            all.forEach(p -> m.raft.replication.put(p.id(), ReplicationState.IN_SYNC));
        });
        led(1);
        pass(Duration.ofSeconds(10));
    }

    private void led(long leader) {
        members.forEach(m -> m.raft.leader = leader);
        members.forEach(m -> m.raft.leads = m.id == leader);
    }

    private void pass(Duration time) {
        for (long end = clock.nanoTime() + time.toNanos(); clock.nanoTime() - end < 0; clock.advance(POLL_INTERVAL)) {
            members.forEach(m -> m.pressure.update(m.space()));
        }
    }

    private List<Long> rejectingWrites() {
        return members.stream()
                .filter(m -> m.pressure.rejectsWrites())
                .map(m -> m.id)
                .toList();
    }

    private void disk(long id, Level level) {
        member(id).level = level;
    }

    /**
     * Peer 2 accepts no entries. If peer 3, whose disk is full, also rejected them, nothing could be committed, not
     * even the deletions that would free its disk.
     */
    @Test
    void shouldDependOnAFullPeerWhileAnotherAnswersHeartbeatsButTakesNoEntries() {
        member(1).raft.silentMillis.put(2L, 0L);
        member(1).raft.replication.put(2L, ReplicationState.NEEDS_SNAPSHOT);
        disk(3, Level.FULL);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(3L), rejectingWrites());
        assertFalse(member(3).pressure.rejectsEntries());
    }

    @Test
    void shouldNeverDependOnALearner() {
        cluster(3, 1);
        disk(4, Level.FULL);
        member(1).raft.replication.put(2L, ReplicationState.UNREACHABLE);
        member(1).raft.replication.put(3L, ReplicationState.UNREACHABLE);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(), rejectingWrites());
    }

    /** A new leader does not yet know which other peers are low on space. */
    @Test
    void shouldWaitForReportsBeforeTransferringLeadership() {
        disk(1, Level.REFUSING);
        disk(2, Level.REFUSING);
        led(3);
        pass(Duration.ofSeconds(5));
        assertEquals(List.of(1L, 2L), rejectingWrites());
        disk(2, Level.OK);
        pass(Duration.ofSeconds(5));
        led(1);
        pass(Duration.ofSeconds(2));
        assertFalse(member(1).pressure.shouldYield());
        pass(Duration.ofSeconds(2));
        assertTrue(member(1).pressure.shouldYield());
    }

    @Test
    void shouldRejectWritesOnlyWhileNoMajorityHasSpace() {
        disk(3, Level.REFUSING);
        pass(Duration.ofSeconds(5));
        assertEquals(List.of(), rejectingWrites());
        disk(2, Level.REFUSING);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(2L, 3L), rejectingWrites());
        disk(1, Level.REFUSING);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(1L, 2L, 3L), rejectingWrites());
        assertFalse(member(1).pressure.shouldYield(), "no peer has more space");
        disk(1, Level.OK);
        disk(2, Level.PURGING);
        pass(Duration.ofSeconds(5));
        assertEquals(List.of(), rejectingWrites());
    }

    @Test
    void shouldRejectEntriesOnAFullDiskWhileTheOthersHaveAQuorum() {
        disk(3, Level.REFUSING);
        pass(Duration.ofSeconds(2));
        assertFalse(member(3).pressure.rejectsEntries(), "some space is left");
        disk(3, Level.FULL);
        pass(POLL_INTERVAL);
        assertTrue(member(3).pressure.rejectsEntries());
        assertTrue(member(1).pressure.rejectsEntries(3), "the leader knows at once");
        assertFalse(member(1).pressure.rejectsEntries(2));
        assertTrue(member(1).pressure.isSpared(3));
        assertFalse(member(2).pressure.isSpared(3), "only the leader knows");

        member(1).raft.replication.put(2L, ReplicationState.UNREACHABLE);
        pass(Duration.ofSeconds(2));
        assertFalse(member(3).pressure.rejectsEntries(), "nothing can be committed without it");
        assertFalse(member(1).pressure.isSpared(3));
        assertFalse(member(1).pressure.rejectsEntries(3));
        assertEquals(List.of(3L), rejectingWrites(), "its remaining space is not for writes that grow the store");

        member(1).raft.replication.put(2L, ReplicationState.IN_SYNC);
        pass(Duration.ofSeconds(2));
        assertTrue(member(3).pressure.rejectsEntries());
        assertEquals(List.of(), rejectingWrites());
        disk(3, Level.OK);
        pass(Duration.ofSeconds(4));
        assertFalse(member(3).pressure.rejectsEntries());
        assertFalse(member(1).pressure.rejectsEntries(3));
    }

    @Test
    void shouldNotRejectWritesBecauseTheLeaderHasSteppedDown() {
        cluster(5, 0);
        disk(1, Level.REFUSING);
        disk(3, Level.FULL);
        pass(Duration.ofSeconds(2));

        member(1).raft.leads = false;
        member(1).raft.replication.replaceAll((peer, state) -> ReplicationState.UNKNOWN);
        pass(Duration.ofSeconds(2));

        assertEquals(List.of(), rejectingWrites());
    }

    @Test
    void shouldNotReportSufficientSpaceAfterStartupUntilTheLeaderHasDecided() {
        members.set(2, new Member(3));
        assertFalse(member(3).pressure.isSufficient());
        disk(3, Level.REFUSING);
        pass(Duration.ofSeconds(2));
        assertFalse(member(3).pressure.isSufficient());
        assertTrue(member(2).pressure.isSufficient());

        led(1);
        pass(Duration.ofSeconds(2));
        assertTrue(member(3).pressure.isSufficient());
    }

    @Test
    void shouldNeedBothOfTwoPeers() {
        cluster(2, 0);
        disk(2, Level.FULL);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(2L), rejectingWrites());
        assertFalse(member(2).pressure.rejectsEntries());
        cluster(1, 0);
        disk(1, Level.FULL);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(1L), rejectingWrites());
        assertFalse(member(1).pressure.rejectsEntries());
    }

    @Test
    void shouldNeverNeedALearner() {
        cluster(1, 1);
        disk(2, Level.FULL);
        pass(Duration.ofSeconds(2));
        assertEquals(List.of(), rejectingWrites());
        assertTrue(member(2).pressure.rejectsEntries());
    }
}

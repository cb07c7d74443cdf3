package io.cairn.consensus.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a follower whose Raft log ends where the leader's begins, so that they have no entry in common. */
class PurgedLogTest extends CalmCluster {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldCatchUpWithoutAnotherPurge(int entries) {
        for (int i = 1; i < entries; i++) {
            write();
        }
        SimulatedPeer absent = followers.getFirst();
        await(() -> absent.disk.raftLog.synced() == entries - 1);
        absent.crash();
        // A new term begins a new segment, so the earlier entries can be purged alone.
        leader.crash();
        restart(leader);
        awaitLeader();
        write();
        leader.disk.raftLog.purge(entries - 1);
        assertEquals(entries, leader.disk.raftLog.start());

        untilApplied(restart(absent));

        assertEquals(1, world.counts[Event.INSTALL.ordinal()]);
    }
}

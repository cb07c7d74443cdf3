package io.cairn.consensus.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.UnavailableException.Reason;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Alarm;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests when a lagging peer rejects writes and when it reports that it is not ready. */
class WriteAdmissionTest {
    private static final Put PUT = Put.of(Bytes.utf8("k"), Bytes.utf8("v"));

    private boolean hasJoined = true;
    private boolean raftLogFull;
    private boolean installing;
    private long committed = 10;
    private long applied = 10;
    private final SimulatedTime time = new SimulatedTime();
    private final ReplicaLag lag = new ReplicaLag(() -> committed, () -> applied, () -> installing, time);
    private final WriteAdmission gate = new WriteAdmission(() -> hasJoined, () -> raftLogFull, lag::entries, time);

    private void assertLag(long expected) {
        // Long enough for the last sample to go stale.
        time.advance(Duration.ofMillis(80));
        assertEquals(expected, lag.entries());
    }

    /**
     * Joining is brief on a normal startup. It can take indefinitely while other initial members are down, or while the
     * data to catch up on is unavailable.
     */
    @Test
    void shouldHoldWritesUntilThePeerHasJoined() {
        hasJoined = false;
        assertNull(gate.rejection(PUT), "that may be over in a moment");
        assertEquals(Reason.NO_LEADER, gate.hold());
        hasJoined = true;
        assertNull(gate.hold());
    }

    @Test
    void shouldHoldWritesWhileTheLogIsFullAndRejectThemWhenThatLastsTooLong() {
        raftLogFull = true;
        assertNull(gate.rejection(PUT), "a snapshot may be under way");
        assertEquals(Reason.NO_SPACE, gate.hold());
        time.advance(Duration.ofNanos(WriteAdmission.WAIT_NANOS - 1));
        assertNull(gate.rejection(PUT));
        time.advance(Duration.ofNanos(1));
        assertEquals(Reason.NO_SPACE, gate.rejection(PUT));
        assertEquals(Reason.NO_SPACE, gate.hold(), "what was taken waits on");
        raftLogFull = false;
        assertNull(gate.rejection(PUT), "there is room again");
        assertNull(gate.hold());
        raftLogFull = true;
        assertNull(gate.rejection(PUT), "and time again");
    }

    /** A lagging peer that is out of space must still be able to raise the NOSPACE alarm for the cluster. */
    @Test
    void shouldTakeAnAlarmHoweverFarItIsBehind() {
        SetAlarm alarm = new SetAlarm(new Alarm(1, Alarm.Type.NOSPACE, true), true);
        installing = true;
        assertNull(gate.rejection(alarm));
        assertEquals(Reason.NOT_READY, gate.rejection(PUT));
    }

    @Test
    void shouldRejectWritesWhileItLags() {
        committed = applied + ProposalLimits.LAG_MAX;
        assertLag(ProposalLimits.LAG_MAX);
        assertNull(gate.rejection(PUT));
        committed++;
        assertLag(ProposalLimits.LAG_MAX + 1);
        assertEquals(Reason.TOO_MANY_REQUESTS, gate.rejection(PUT));
        applied++;
        assertNull(gate.rejection(PUT), "it caught up; that is seen at once");
    }

    /** The local log shows no lag during a fetch, and the peer has not yet learned what the others committed. */
    @Test
    void shouldRejectWritesWhileASnapshotIsFetched() {
        installing = true;
        assertEquals(ReplicaLag.UNKNOWN, lag.entries());
        assertEquals(Reason.NOT_READY, gate.rejection(PUT));
        assertEquals("fetches a snapshot", LocalReplica.lagReason(lag.entries()));
        installing = false;
        assertNull(gate.rejection(PUT));
    }

    @Test
    void shouldReportThatItIsNotReadyWhileItIsBehind() {
        committed = applied + 1000;
        assertLag(1000);
        assertEquals("", LocalReplica.lagReason(lag.entries()));
        committed++;
        assertLag(1001);
        assertEquals("has 1001 entries to apply", LocalReplica.lagReason(lag.entries()));
        applied = committed + 5;
        assertLag(0);
    }
}

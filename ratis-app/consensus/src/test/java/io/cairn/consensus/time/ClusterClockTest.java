package io.cairn.consensus.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Member 1 is the peer under test. */
class ClusterClockTest {
    private static final long YEAR = Duration.ofDays(365).toMillis();

    private final SimulatedTime time = new SimulatedTime();

    /** The clock error of each member, by id. A member that is not in the map is down. */
    private final Map<Long, Long> errors = new HashMap<>();

    private final List<Participant> members = new ArrayList<>();
    private final Map<String, PeerService> services = new HashMap<>();
    private final PeerCalls calls = new PeerCalls(
            (address, request, timeout, quick) -> errors.containsKey(Long.valueOf(address))
                    ? services.get(address).handle(request)
                    : CompletableFuture.failedFuture(new IOException("down")),
            1,
            () -> 0,
            String::valueOf);
    private final ClusterClock clock = clockOf(1);
    private long storedMillis;
    private boolean hasUnapplied;
    private long suspendedMillis;

    private ClusterClock clockOf(long id) {
        Clock own = new Clock() {
            @Override
            public long nanoTime() {
                return time.nanoTime();
            }

            @Override
            public long currentTimeMillis() {
                return time.currentTimeMillis() + errors.get(id);
            }

            @Override
            public OptionalLong uptimeMillis() {
                return OptionalLong.of(time.currentTimeMillis() + suspendedMillis);
            }
        };
        return new ClusterClock(
                id,
                () -> new Configuration(members, List.of()),
                () -> storedMillis,
                () -> hasUnapplied,
                calls,
                own,
                time.newScheduler());
    }

    private void add(boolean voter, long error) {
        long id = members.size() + 1;
        members.add(new Participant(id, Long.toString(id), voter));
        errors.put(id, error);
        PeerService service = new PeerService(id, () -> 0);
        service.serve(CallCase.CLOCK, clockOf(id));
        services.put(Long.toString(id), service);
    }

    private void voters(long... clockErrors) {
        Arrays.stream(clockErrors).forEach(error -> add(true, error));
    }

    private long error() {
        return clock.millis().orElseThrow() - time.currentTimeMillis();
    }

    private long errorAfterSampling() {
        time.advance(ClusterClock.SAMPLE_INTERVAL);
        return error();
    }

    @Test
    void shouldTakeTheMedianWhicheverClockIsWrong() {
        voters(YEAR, 5, -3);
        clock.start();
        assertEquals(5, error());
        errors.put(1L, -YEAR);
        assertEquals(-3, errorAfterSampling());
        errors.putAll(Map.of(1L, 0L, 3L, YEAR));
        assertEquals(5, errorAfterSampling());
    }

    @Test
    void shouldNotKnowTheTimeUntilAMajorityHasReportedIt() {
        voters(YEAR, 0, 0);
        errors.keySet().retainAll(Set.of(1L));
        clock.start();
        assertEquals(OptionalLong.empty(), clock.millis());
        errors.put(2L, 0L);
        assertEquals(
                OptionalLong.of(time.currentTimeMillis()), clock.millis(), "without waiting for the next sampling");
    }

    @Test
    void shouldRememberTheClockOfAVoterThatIsDown() {
        voters(0, 0, 0);
        clock.start();
        errors.remove(3L);
        errors.put(1L, -YEAR);
        assertEquals(0, errorAfterSampling());
        errors.put(1L, YEAR);
        assertEquals(0, errorAfterSampling());
    }

    @Test
    void shouldTakeTheEarlierOfTwoVotersAndIgnoreLearners() {
        voters(YEAR, 0);
        add(false, YEAR);
        clock.start();
        assertEquals(0, error());
    }

    @Test
    void shouldAdvanceWithTheMonotonicClockBetweenSamples() {
        voters(0);
        clock.start();
        errors.put(1L, 500L);
        time.advance(ClusterClock.SAMPLE_INTERVAL.dividedBy(2));
        assertEquals(0, error());
    }

    @Test
    void shouldIgnoreALongJumpOfASoleVoterButFollowASuspendedHost() {
        voters(0);
        clock.start();
        errors.put(1L, YEAR);
        assertEquals(0, errorAfterSampling());
        long weekend = Duration.ofDays(3).toMillis();
        errors.put(1L, weekend);
        assertEquals(0, errorAfterSampling());
        suspendedMillis = weekend;
        assertEquals(weekend, errorAfterSampling());
    }

    @Test
    void shouldNotJumpWhenTheWrongClockBecomesTheOnlyVoter() {
        voters(YEAR, 0);
        clock.start();
        members.set(1, new Participant(2, "2", false));
        assertEquals(0, errorAfterSampling());
    }

    @Test
    void shouldContinueFromTheStoredTimeUntilAWrongClockAtStartupIsCorrected() {
        storedMillis = time.currentTimeMillis();
        voters(YEAR);
        clock.start();
        assertEquals(0, errorAfterSampling());
        assertTrue(clock.ignoresJump());
        errors.put(1L, 7L);
        assertEquals(7, errorAfterSampling());
        assertFalse(clock.ignoresJump());
    }

    @Test
    void shouldNotTrustTheClockOfASoleVoterWhoseOnlyTimesAreInUnappliedEntries() {
        hasUnapplied = true;
        voters(YEAR);
        clock.start();
        assertTrue(clock.millis().isEmpty());

        storedMillis = time.currentTimeMillis();
        assertEquals(0, error());
        assertTrue(clock.ignoresJump());
    }

    @Test
    void shouldTrustTheClockOfASoleVoterWhoseEntriesHaveNoTime() {
        hasUnapplied = true;
        voters(YEAR);
        clock.start();
        hasUnapplied = false;
        assertEquals(YEAR, error());

        hasUnapplied = true;
        assertEquals(YEAR, errorAfterSampling());
    }

    @Test
    void shouldAdoptALongJumpOnceItIsConfirmed() {
        storedMillis = time.currentTimeMillis();
        voters(YEAR);
        clock.start();
        clock.confirmJump();
        assertEquals(YEAR, errorAfterSampling());
    }

    @Test
    void shouldTrustTheClockAsSoonAsTheReplayedEntriesMakeItPlausible() {
        storedMillis = time.currentTimeMillis();
        voters(YEAR);
        clock.start();
        storedMillis += YEAR - 1000;
        assertEquals(YEAR, error());
    }
}

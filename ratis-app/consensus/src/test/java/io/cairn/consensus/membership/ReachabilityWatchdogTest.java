package io.cairn.consensus.membership;

import static io.cairn.consensus.membership.ReachabilityWatchdog.MISSED_CALLS_MAX;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.raft.ScriptedRaft;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReachabilityWatchdogTest {
    private final ScriptedRaft raft = new ScriptedRaft();
    private final List<Long> callers = new ArrayList<>();
    private int handovers;
    private final ReachabilityWatchdog watchdog =
            new ReachabilityWatchdog(raft, Duration.ofSeconds(1), () -> handovers++);

    @ParameterizedTest
    @CsvSource({
        "leader, 0",
        "leader blocked, 0",
        "leader blocked blocked, 1",
        "leader blocked calls, 0",
        "leader blocked down, 0",
        "leader blocked calls learner learner, 0",
        "leader blocked blocked learner learner, 1",
        "leader blocked blocked blocked down, 1",
        "leader blocked blocked calls calls, 0"
    })
    void shouldHandOverOnlyIfAMajorityOfVotersRespondsAndDoesNotCall(String members, int expected) {
        lead(members);
        poll(MISSED_CALLS_MAX + 1);
        assertEquals(expected, handovers);
    }

    @Test
    void shouldCountAgainAfterACall() {
        lead("leader blocked blocked");
        poll(MISSED_CALLS_MAX);
        watchdog.calledBy(2);
        assertHandoverAfter(MISSED_CALLS_MAX);
    }

    @Test
    void shouldBackOffUntilTheFollowersCallAgain() {
        lead("leader blocked blocked");
        List.of(4, 8, 16, 32, 64, 64).forEach(this::assertHandoverAfter);
        watchdog.calledBy(2);
        watchdog.calledBy(3);
        assertHandoverAfter(MISSED_CALLS_MAX);
    }

    /** A successor that reaches nobody still ends the term, and only the former leader can win the next one. */
    @Test
    void shouldBackOffIfItIsElectedAgain() {
        lead("leader blocked blocked");
        assertHandoverAfter(MISSED_CALLS_MAX);
        raft.ready = false;
        poll(1);
        raft.ready = true;
        assertHandoverAfter(2 * MISSED_CALLS_MAX);
    }

    @Test
    void shouldCountOnlyWhileItLeads() {
        lead("leader blocked blocked");
        poll(MISSED_CALLS_MAX);
        raft.ready = false;
        poll(MISSED_CALLS_MAX + 1);
        raft.ready = true;
        poll(MISSED_CALLS_MAX);
        assertEquals(0, handovers);
    }

    private void assertHandoverAfter(int missedCalls) {
        int before = handovers;
        poll(missedCalls);
        assertEquals(before, handovers);
        poll(1);
        assertEquals(before + 1, handovers);
    }

    private void lead(String roles) {
        List<Participant> members = new ArrayList<>();
        for (String role : List.of(roles.split(" "))) {
            long id = members.size() + 1L;
            members.add(new Participant(id, "n" + id, !role.equals("learner")));
            raft.silentMillis.put(id, role.equals("down") ? Long.MAX_VALUE : 0);
            if (role.equals("calls")) {
                callers.add(id);
            }
        }
        raft.configuration = new Configuration(members, List.of());
        raft.leader = 1;
        raft.ready = true;
    }

    private void poll(int times) {
        for (int i = 0; i < times; i++) {
            callers.forEach(watchdog::calledBy);
            watchdog.poll();
        }
    }
}

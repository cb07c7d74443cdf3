package io.cairn.consensus.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.UpgradeControl.Plan;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import io.cairn.store.model.Versions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class UpgradePlannerTest {
    private static final FeaturesResponse OLD =
            FeaturesResponse.newBuilder().setClusterVersion(6).build();
    private static final FeaturesResponse NEW =
            FeaturesResponse.newBuilder().setClusterVersion(7).build();
    private static final Versions CURRENT = new Versions(7, null);
    private static final Versions BANK = new Versions(7, new Versions.Machine("Bank", 1));

    private final List<Member> listed = new ArrayList<>();

    private static FeaturesResponse bank(int version, String checksum) {
        return NEW.toBuilder()
                .setMachineName("Bank")
                .setMachineVersion(version)
                .setMachineChecksum(checksum)
                .build();
    }

    /** The last member is a learner; null stands for one that is down. */
    private Plan plan(Versions active, FeaturesResponse... features) {
        List<Member> members = new ArrayList<>(listed);
        List<Participant> participants = new ArrayList<>();
        Map<Long, FeaturesResponse> received = new HashMap<>();
        for (int id = 1; id <= features.length; id++) {
            boolean voter = id < features.length;
            members.add(new Member(id, "n" + id, List.of(), List.of(), voter));
            participants.add(new Participant(id, "h:" + id, voter));
            if (features[id - 1] != null) {
                received.put((long) id, features[id - 1]);
            }
        }
        return new UpgradePlanner(active, members, new Responses(participants, received)).plan();
    }

    @Test
    void shouldNameEveryMemberThatIsInTheWay() {
        listed.add(new Member(0xab, "", List.of(), List.of(), true));
        Plan plan = plan(Versions.INITIAL, NEW, null, OLD);
        assertEquals(
                List.of(
                        "member ab has not joined yet; start it, or remove it",
                        "n2 does not respond; start it, or remove it",
                        "n3 runs a build of cluster version 6; upgrade it"),
                plan.obstacles());
        assertFalse(plan.isReady());
    }

    @Test
    void shouldActivateAStateMachineExactlyIfTheMembersRunOne() {
        assertEquals(new Plan(Versions.INITIAL, CURRENT, List.of()), plan(Versions.INITIAL, NEW, NEW));
        Plan embedded = plan(Versions.INITIAL, bank(1, ""), bank(1, ""));
        assertEquals(BANK, embedded.target());
        assertTrue(embedded.isReady());
        assertEquals(
                List.of("n1 runs no state machine; give it Bank version 1"),
                plan(Versions.INITIAL, NEW, bank(1, "")).obstacles());
    }

    @Test
    void shouldRaiseTheStateMachineOnceAllHaveTheSameFile() {
        assertEquals(
                List.of("n2 runs Bank version 1 (SHA-256 a); give it Bank version 2 (SHA-256 b)"),
                plan(BANK, bank(2, "b"), bank(1, "a")).obstacles());
        assertEquals(
                List.of("n1 runs Bank version 2 (SHA-256 c); give it Bank version 2 (SHA-256 b)"),
                plan(BANK, bank(2, "c"), bank(2, "b"), bank(2, "b")).obstacles());
        Plan ready = plan(BANK, bank(2, "b"), bank(2, "b"));
        assertEquals(2, ready.target().machineVersion());
        assertTrue(ready.isReady());
    }

    @Test
    void shouldFindNothingToDoTheSecondTimeEvenIfAMemberIsDown() {
        assertEquals(new Plan(CURRENT, CURRENT, List.of()), plan(CURRENT, NEW, null));
        assertFalse(plan(BANK, bank(1, "a"), bank(1, "b")).isReady());
    }

    @Test
    void shouldNotRaiseTheVersionBeyondThisBuild() {
        FeaturesResponse next = NEW.toBuilder().setClusterVersion(8).build();
        assertEquals(
                List.of("n1 runs a build of cluster version 7; upgrade it"),
                plan(CURRENT, NEW, next).obstacles());
    }
}

package io.cairn.consensus.bootstrap;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.directory.Identity;
import io.cairn.protocol.HelloResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalCheckTest {
    private static final long CLUSTER = 7;
    private static final long SELF = 1;
    private static final long OTHER = 2;
    private static final Participant OTHER_VOTER = new Participant(OTHER, "other:2380", true);
    private static final Identity FOUNDER = identity(true);
    private static final Identity JOINER = identity(false);
    private static final Configuration WITH_SELF = JOINER.initialConfiguration();
    private static final Configuration WITHOUT_SELF = new Configuration(List.of(OTHER_VOTER), List.of());

    @Test
    void shouldAcceptAnyConfigurationWithoutAnInitialMember() {
        assertTrue(RemovalCheck.of(FOUNDER, 100, 100).provesRemoval(response(5, OTHER)));
    }

    @Test
    void shouldIgnoreALaggingMemberAfterJoining() {
        RemovalCheck check = RemovalCheck.of(JOINER, 0, 50).withApplied(WITH_SELF, 60);

        assertFalse(check.provesRemoval(response(49, OTHER)));
        assertTrue(check.provesRemoval(response(50, OTHER)));
    }

    @Test
    void shouldIgnoreALaggingMemberWhileTheStoreIsFromBeforeJoining() {
        RemovalCheck check = RemovalCheck.of(JOINER, 100, 10).withApplied(WITHOUT_SELF, 10);

        assertFalse(check.provesRemoval(response(99, OTHER)));
    }

    @Test
    void shouldAcceptARemovalThatARepairedStoreAlreadyHolds() {
        RemovalCheck check = RemovalCheck.of(JOINER, 100, 120).withApplied(WITHOUT_SELF, 120);

        assertTrue(check.provesRemoval(response(120, OTHER)));
    }

    @Test
    void shouldNotWaitForEntriesThatWereNeverCommitted() {
        RemovalCheck check = RemovalCheck.of(JOINER, 100, 60).withApplied(WITH_SELF, 60);

        assertTrue(check.provesRemoval(response(63, OTHER)));
    }

    @Test
    void shouldIgnoreAConfigurationThatListsThisPeer() {
        assertFalse(RemovalCheck.of(FOUNDER, 0, 0).provesRemoval(response(5, SELF, OTHER)));
    }

    @Test
    void shouldIgnoreAMemberThatReportsNoConfiguration() {
        assertFalse(RemovalCheck.of(FOUNDER, 0, 0).provesRemoval(response(5)));
    }

    @Test
    void shouldIgnoreAnotherCluster() {
        HelloResponse foreign =
                response(5, OTHER).toBuilder().setClusterId(CLUSTER + 1).build();

        assertFalse(RemovalCheck.of(FOUNDER, 0, 0).provesRemoval(foreign));
    }

    private static Identity identity(boolean voter) {
        List<Participant> initialMembers = List.of(new Participant(SELF, "self:2380", voter), OTHER_VOTER);
        return new Identity(SELF, "self", "token", Identity.Phase.STARTED, CLUSTER, initialMembers, 1, 0);
    }

    private static HelloResponse response(long appliedIndex, Long... members) {
        return HelloResponse.newBuilder()
                .setClusterId(CLUSTER)
                .setAppliedIndex(appliedIndex)
                .addAllAppliedMembers(List.of(members))
                .build();
    }
}

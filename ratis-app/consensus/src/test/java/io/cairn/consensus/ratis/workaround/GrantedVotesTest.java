package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GrantedVotesTest {
    private final GrantedVotes votes = new GrantedVotes();

    private static List<Participant> voters(long... ids) {
        return LongStream.of(ids).mapToObj(id -> new Participant(id, "", true)).toList();
    }

    @Test
    void shouldElectOnlyInTheTermOfTheVotes() {
        Configuration three = new Configuration(voters(1, 2, 3), List.of());
        votes.add(5, 2);
        assertTrue(votes.elect(1, 5, three));
        assertFalse(votes.elect(1, 7, three));
    }

    @Test
    void shouldNotCountALateVoteOfAnEarlierTerm() {
        votes.add(7, 2);
        votes.add(5, 3);
        assertFalse(votes.elect(1, 7, new Configuration(voters(1, 2, 3, 4, 5), List.of())));
    }

    @Test
    void shouldNeedBothMajoritiesOfAJointConfiguration() {
        Configuration joint = new Configuration(voters(1, 2, 4), voters(1, 2, 3));
        votes.add(5, 4);
        assertFalse(votes.elect(1, 5, joint));
        votes.add(5, 3);
        assertTrue(votes.elect(1, 5, joint));
    }

    @Test
    void shouldLetOnlyTheFormerOnlyVoterLeadWithoutVotes() {
        Configuration growing = new Configuration(voters(1, 2), voters(1));
        assertTrue(votes.elect(1, 5, growing));
        assertFalse(votes.elect(2, 5, growing));
    }
}

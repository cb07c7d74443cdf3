package io.cairn.cli.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.members.ClusterHealth.MemberHealth;
import io.cairn.cli.members.ClusterHealth.Quorum;
import io.cairn.cli.members.MembershipPlanner.Plan;
import io.cairn.client.admin.Members.Member;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** n1 leads. */
class MembershipPlannerTest {
    private static MemberHealth voter(int n, boolean responsive) {
        return new MemberHealth(
                new Member(n, "n" + n, List.of("http://h:" + n), List.of(), false, "n" + n), true, responsive, n == 1);
    }

    private static MemberHealth learner(int n) {
        return new MemberHealth(
                new Member(n, "n" + n, List.of("http://h:" + n), List.of(), true, "n" + n), false, true, false);
    }

    private static MemberHealth announced(int n) {
        return new MemberHealth(new Member(n, "", List.of("http://h:" + n), List.of(), false, ""), false, false, false);
    }

    private static MembershipPlanner of(MemberHealth... members) {
        return new MembershipPlanner(new ClusterHealth(Arrays.asList(members)));
    }

    private static MembershipPlanner voters(int count, int responding) {
        List<MemberHealth> members = new ArrayList<>();
        for (int n = 1; n <= count; n++) {
            members.add(voter(n, n <= responding));
        }
        return new MembershipPlanner(new ClusterHealth(members));
    }

    private static void tolerates(Plan plan, int before, int during, int after) {
        assertEquals(before, plan.before().tolerates(), plan.what());
        assertEquals(
                during, plan.during().stream().mapToInt(Quorum::tolerates).min().orElseThrow(), plan.what());
        assertEquals(after, plan.after().tolerates(), plan.what());
    }

    @Test
    void shouldCountToleratedFailures() {
        tolerates(voters(3, 3).add("n4", "u", false), 1, 1, 1);
        tolerates(voters(4, 4).add("n5", "u", false), 1, 1, 2);
        tolerates(voters(3, 3).add("n4", "u", true), 1, 1, 1);
        tolerates(voters(3, 3).remove(voter(2, true)), 1, 0, 0);
        tolerates(voters(5, 4).remove(voter(5, false)), 1, 1, 1);
        tolerates(of(voter(1, true), voter(2, true), learner(3)).promote(learner(3)), 0, 0, 1);
        tolerates(voters(3, 3).replace(voter(3, true), "n4", "u"), 1, 1, 1);
        tolerates(voters(3, 2).replace(voter(3, false), "n4", "u"), 0, 0, 1);
        tolerates(voters(3, 3).update(voter(3, true), List.of("u")), 1, 0, 1);
        tolerates(voters(3, 2).update(voter(3, false), List.of("u")), 0, 0, 0);
        tolerates(voters(3, 3).update(voter(3, true), List.of("http://h:3", "u")), 1, 1, 1);
        tolerates(of(voter(1, true), learner(2)).replace(learner(2), "n4", "u"), 0, 0, 0);
    }

    @Test
    void shouldRejectARemovalThatLosesTheQuorum() {
        assertEquals(
                "writes would stop: of the 2 voters left only 1 respond; restart, replace or remove n3 first",
                voters(3, 2).remove(voter(2, true)).refusal());
        assertEquals("", voters(3, 2).remove(voter(3, false)).refusal());
        assertEquals("n1 is the only voter", voters(1, 1).remove(voter(1, true)).refusal());
    }

    @Test
    void shouldRejectAnUpdateThatLosesTheQuorum() {
        assertEquals(
                "writes would stop until the peer is started there: of 3 voters only 1 would respond; restart or"
                        + " replace n3 first",
                voters(3, 2).update(voter(2, true), List.of("u")).refusal());
        assertEquals(
                "writes would stop until the peer is started there: of 2 voters only 1 would respond; add a voter first",
                voters(2, 2).update(voter(2, true), List.of("u")).refusal());
        assertEquals("", voters(3, 2).update(voter(3, false), List.of("u")).refusal());
        assertEquals("", voters(1, 1).update(voter(1, true), List.of("u")).refusal());
        assertEquals(
                "",
                of(voter(1, true), learner(2)).update(learner(2), List.of("u")).refusal());
        assertEquals(
                "",
                of(voter(1, true), announced(2))
                        .update(announced(2), List.of("u"))
                        .refusal());
    }

    @Test
    void shouldRejectANewVoterWhenTooFewRespond() {
        assertEquals(
                "only 2 of 3 voters respond, and 3 of 4 would be needed; restart or replace n3 first",
                voters(3, 2).add("n4", "u", false).refusal());
        assertEquals("", voters(3, 2).add("n4", "u", true).refusal());
        assertEquals("", voters(1, 1).add("n2", "u", false).refusal());
    }

    @Test
    void shouldRejectANewMemberWhenTooFewHaveStarted() {
        MembershipPlanner planner = of(voter(1, true), announced(2));
        assertEquals(
                "of 2 members only 1 have started; start or remove the unstarted members first",
                planner.add("n3", "u", false).refusal());
        assertEquals("", planner.remove(announced(2)).refusal());
        assertTrue(planner.remove(voter(1, true)).refusal().contains("the only voter"));
    }

    @Test
    void shouldRejectPromotingAVoterOrAnUnstartedMember() {
        assertEquals(
                "n2 is already a voter", voters(3, 3).promote(voter(2, true)).refusal());
        MemberHealth absent =
                new MemberHealth(new Member(0xaa, "", List.of(), List.of(), true, ""), false, false, false);
        assertEquals("aa has not joined yet", voters(3, 3).promote(absent).refusal());
    }

    @Test
    void shouldPlanALeadershipTransferFirst() {
        Plan plan = voters(3, 3).remove(voter(1, true));
        assertEquals(
                "it is the leader: leadership moves to another voter first",
                plan.steps().get(0));
        assertEquals(3, plan.steps().size());
        assertEquals(2, voters(3, 3).remove(voter(2, true)).steps().size());
    }
}

package io.cairn.consensus.membership;

import io.cairn.common.Majority;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.MemberControl.Plan;
import io.cairn.consensus.MemberControl.Quorum;
import io.cairn.consensus.bootstrap.PeerUrls;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.MemberHealth;
import io.cairn.store.cluster.AddMember;
import io.cairn.store.cluster.RemoveMember;
import io.cairn.store.cluster.UpdateMember;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rules for membership changes. The planner turns one change into steps, and rejects the change if, after any step,
 * the voters that are in sync would not form a quorum. It reads only one {@link ClusterHealth} and changes nothing, so a dry run and the real change both use
 * it. Planning continues after a rejection, because a dry run also shows the steps of a rejected change. Not
 * thread-safe.
 */
final class ChangePlanner {
    private final ClusterHealth health;
    private final Configuration configuration;
    private final MemberTable table;
    private final Map<Long, String> unavailable;
    private final int learnersMax;

    private final List<ChangeStep> steps = new ArrayList<>();
    private final List<String> descriptions = new ArrayList<>();
    private final List<Quorum> quorums = new ArrayList<>();
    private @Nullable MemberChangeException refusal;

    /** The voters after the steps so far. */
    private VoterSet voters;

    ChangePlanner(ClusterHealth health, int learnersMax) {
        this.health = health;
        this.configuration = health.configuration();
        this.table = new MemberTable(health.cluster());
        this.unavailable = MemberTable.problems(health);
        this.learnersMax = learnersMax;
        this.voters = new VoterSet(VoterSet.idsOf(configuration), unavailable);
        quorums.add(voters.quorum());
    }

    /**
     * Plans the change. Call once.
     *
     * @throws MemberChangeException if the change names an unknown member, so that there is nothing to plan
     */
    Plan plan(MemberChange change) {
        switch (change) {
            case MemberChange.Add add -> add(add);
            case MemberChange.Remove remove -> remove(remove.id());
            case MemberChange.Promote promote -> promote(promote.id());
            case MemberChange.Replace replace -> replace(replace.id(), replace.by());
            case MemberChange.Update update -> update(update);
        }
        health.zones(voters.ids()).risk().ifPresent(risk -> descriptions.add("afterwards, " + risk));
        return new Plan(descriptions, quorums, refusal);
    }

    /** Plans what remains of a takeover. Call once. */
    Plan plan(Takeover.Replace takeover) {
        requireLearner(takeover.spare());
        requireCaughtUp(takeover.spare());
        if (configuration.includes(takeover.voter())) {
            if (!health.member(takeover.voter()).isDown() || takeover.voter() == health.ownId()) {
                refuse(Reason.UNHEALTHY, table.label(takeover.voter()) + " is no longer down");
            }
            steps.add(new ChangeStep.BeginTakeover(takeover));
            // A peer that had begun to rejoin in place of this voter would become an extra voter if it restarted later.
            Predecessor.rejoining(takeover.voter(), health).forEach(this::drop);
            drop(participant(takeover.voter()));
        }
        addVoter(takeover.spare(), table.label(takeover.spare()));
        return new Plan(descriptions, quorums, refusal);
    }

    /** Returns the view that the plan is based on. */
    ClusterHealth health() {
        return health;
    }

    /** Returns the steps that run during the request. Omits those that must wait for a new member's peer to join. */
    List<ChangeStep> steps() {
        return steps.stream()
                .takeWhile(step -> !(step instanceof ChangeStep.AwaitJoin))
                .toList();
    }

    private void add(MemberChange.Add add) {
        String name = add.name().isEmpty() ? "the new member" : add.name();
        boolean replaces = add.learner() && add.replaces() != 0;
        if (!add.learner()) {
            requireStartedForOneMore();
            // As in etcd, a voter that has not started yet counts as unavailable, unless the cluster has only one
            // voter.
            if (voters.size() > 1) {
                requireQuorum(voters.with(add.id()).withUnavailable(add.id(), name + " has not started"));
            }
        }
        // A replacement is a learner only while it catches up, so it may exceed a limit that read replicas have already
        // reached.
        int limit = replaces ? learnersMax + 1 : learnersMax;
        step(
                new ChangeStep.Propose(new AddMember(add.id(), add.name(), add.peerUrls(), add.learner(), limit)),
                name + " is added at " + String.join(",", add.peerUrls()) + " and does not vote yet");
        step(
                new ChangeStep.AwaitJoin(),
                "you start its peer with --initial-cluster-state existing; it copies a snapshot and the Raft log");
        if (replaces) {
            swap(participant(add.replaces()), add.id(), name);
        } else if (add.learner()) {
            descriptions.add("it serves serializable reads, and votes only after cairn member promote or, as a spare, a"
                    + " takeover");
        } else {
            addVoter(add.id(), name);
        }
    }

    private void remove(long id) {
        if (!configuration.includes(id)) {
            requireKnown(id);
            step(
                    new ChangeStep.Propose(new RemoveMember(id)),
                    "the unstarted member is removed; a peer that is started for it is rejected");
            return;
        }
        Participant leaving = participant(id);
        if (leaving.voter()) {
            requireStartedWithout(id);
        }
        leaveLeadership(id);
        drop(leaving);
    }

    private void promote(long id) {
        requireLearner(id);
        requireCaughtUp(id);
        requireStartedForOneMore();
        addVoter(id, table.label(id));
    }

    private void replace(long id, long by) {
        if (!configuration.includes(id) && voters.ids().contains(by)) {
            descriptions.add("nothing is left to do: " + table.label(by) + " has replaced the member");
            return;
        }
        Participant leaving = participant(id);
        requireLearner(by);
        if (id == by) {
            refuse(
                    Reason.URL_EXISTS,
                    table.label(id) + " cannot replace itself; the new member needs its own peer URL");
        }
        swap(leaving, by, table.label(by));
        // This check comes last, because callers interpret its rejection to mean that they only have to wait.
        requireCaughtUp(by);
    }

    /**
     * Plans a replacement. Replacing a voter takes two configuration changes, ordered so that the cluster never
     * tolerates fewer failures than before. A voter that is in sync is removed last, and any other voter is removed
     * first.
     */
    private void swap(Participant leaving, long by, String name) {
        leaveLeadership(leaving.id());
        if (!leaving.voter()) {
            drop(leaving);
        } else if (voters.isInSync(leaving.id())) {
            addVoter(by, name);
            drop(leaving);
        } else {
            drop(leaving);
            addVoter(by, name);
        }
    }

    /**
     * Plans an address change. Once the configuration changes, others connect to the new address, where the peer may
     * not be listening yet. So the moving peer must not be the leader or be needed for a quorum, unless it is the only
     * voter.
     */
    private void update(MemberChange.Update update) {
        long id = update.id();
        requireKnown(id);
        String address = PeerUrls.address(update.peerUrls());
        boolean moves = address != null
                && configuration.address(id).filter(old -> !old.equals(address)).isPresent();
        if (moves && voters.ids().contains(id) && voters.size() > 1) {
            VoterSet moving = voters.withUnavailable(id, table.label(id) + " is down until it runs at the new address");
            requireQuorum(moving);
            leaveLeadership(id);
            quorums.addAll(List.of(moving.quorum(), voters.quorum()));
        }
        step(
                new ChangeStep.Propose(new UpdateMember(id, update.peerUrls())),
                "its peer URLs become " + String.join(",", update.peerUrls()));
        if (moves && address != null) {
            step(new ChangeStep.Move(id, address), "the other members then connect to it at " + address);
            descriptions.add("you restart it with its data directory and the new --listen-peer-urls");
        }
    }

    private void addVoter(long id, String name) {
        step(new ChangeStep.Promote(id), name + " is promoted to a voter once it has caught up");
        changeVoters(voters.with(id));
    }

    private void drop(Participant leaving) {
        step(
                new ChangeStep.Remove(leaving),
                table.label(leaving.id()) + " is removed, and its peer exits with code 4 when it learns of that");
        if (leaving.voter()) {
            changeVoters(voters.without(leaving.id()));
        }
    }

    private void changeVoters(VoterSet next) {
        requireQuorum(next);
        voters = next;
        quorums.add(next.quorum());
    }

    /**
     * Plans a leadership transfer if the member is the leader. A leader that removed or moved itself could not ensure
     * that the others learn of the change.
     */
    private void leaveLeadership(long id) {
        if (id != health.ownId()) {
            return;
        }
        VoterSet others = voters.without(id);
        Optional<Long> successor =
                health.successors(MemberHealth::isAvailable).stream().findFirst();
        if (successor.isPresent()) {
            step(
                    new ChangeStep.TransferLeadership(successor.get()),
                    table.label(id) + " is the leader, so it first transfers leadership to another voter");
        } else {
            String cause = others.size() == 0 ? "it is the only voter; add a voter first" : others.causes();
            refuse(Reason.UNHEALTHY, "no member can take over leadership from " + table.label(id) + ": " + cause);
        }
    }

    private void requireQuorum(VoterSet planned) {
        if (!planned.hasQuorum()) {
            refuse(Reason.UNHEALTHY, planned.shortfall());
        }
    }

    /**
     * Rejects the addition of a voter unless a majority of the resulting voters has started. A single voter may always
     * add a second.
     */
    private void requireStartedForOneMore() {
        List<Member> listed = listedVoters();
        if (listed.size() > 1) {
            requireStarted(listed, listed.size() + 1);
        }
    }

    private void requireStartedWithout(long id) {
        if (voters.size() == 1) {
            refuse(Reason.NOT_ENOUGH_STARTED, table.label(id) + " is the only voter");
        }
        List<Member> remaining =
                listedVoters().stream().filter(member -> member.id() != id).toList();
        requireStarted(remaining, remaining.size());
    }

    /**
     * Performs etcd's strict reconfiguration check. A member that was added as a voter counts as a voter even before
     * its peer has joined.
     */
    private void requireStarted(List<Member> listed, int plannedVoters) {
        List<String> unstarted = listed.stream()
                .filter(member -> member.name().isEmpty())
                .map(member -> table.label(member.id()))
                .toList();
        int started = listed.size() - unstarted.size();
        if (!Majority.isReached(started, plannedVoters)) {
            refuse(
                    Reason.NOT_ENOUGH_STARTED,
                    "only " + started + " of " + plannedVoters + " voters would have started; first start or remove "
                            + String.join(", ", unstarted));
        }
    }

    private List<Member> listedVoters() {
        return table.state().members().stream().filter(Member::voter).toList();
    }

    private void requireLearner(long id) {
        boolean addedAsVoter = requireKnown(id).voter() && !configuration.includes(id);
        if (addedAsVoter || voters.ids().contains(id)) {
            refuse(Reason.NOT_A_LEARNER, table.label(id) + " is not a learner");
        }
    }

    private void requireCaughtUp(long id) {
        if (!configuration.includes(id)) {
            refuse(Reason.NOT_IN_SYNC, table.label(id) + " has not started");
        } else if (unavailable.containsKey(id)) {
            refuse(Reason.NOT_IN_SYNC, unavailable.get(id));
        } else if (table.publishedName(id).isEmpty()) {
            refuse(Reason.NOT_IN_SYNC, table.label(id) + " is still joining");
        } else {
            health.spaceProblem(id).ifPresent(problem -> refuse(Reason.NOT_IN_SYNC, table.label(id) + " " + problem));
        }
    }

    private Member requireKnown(long id) {
        return table.member(id).orElseThrow(() -> new MemberChangeException(Reason.NOT_FOUND));
    }

    private Participant participant(long id) {
        return configuration.current().stream()
                .filter(p -> p.id() == id)
                .findFirst()
                .orElseThrow(() -> new MemberChangeException(Reason.NOT_FOUND));
    }

    private void step(ChangeStep step, String description) {
        steps.add(step);
        descriptions.add(description);
    }

    /** Records a rejection, unless an earlier one was recorded. */
    private void refuse(Reason reason, String detail) {
        if (refusal == null) {
            refusal = new MemberChangeException(reason, detail);
        }
    }
}

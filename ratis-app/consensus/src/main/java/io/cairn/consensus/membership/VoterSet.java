package io.cairn.consensus.membership;

import io.cairn.common.Majority;
import io.cairn.consensus.MemberControl.Quorum;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The voters of a current or planned configuration, and which of them are not in sync.
 *
 * @param unavailable a sentence with the name and the cause for each member that is not in sync, by member id
 */
record VoterSet(List<Long> ids, Map<Long, String> unavailable) {
    static VoterSet of(ClusterHealth health) {
        return new VoterSet(idsOf(health.configuration()), MemberTable.problems(health));
    }

    static List<Long> idsOf(Configuration configuration) {
        return configuration.current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
    }

    /** Returns the members that a change depends on, which are the voters and the learner that it promotes, if any. */
    static List<Long> idsWith(Configuration configuration, long promoted) {
        return configuration.current().stream()
                .filter(p -> p.voter() || p.id() == promoted)
                .map(Participant::id)
                .toList();
    }

    int size() {
        return ids.size();
    }

    boolean isInSync(long id) {
        return !unavailable.containsKey(id);
    }

    /** Adds a voter that is in sync, as every learner is when it is promoted. */
    VoterSet with(long id) {
        Map<Long, String> others = new HashMap<>(unavailable);
        others.remove(id);
        return new VoterSet(
                Stream.concat(ids.stream(), Stream.of(id)).distinct().toList(), others);
    }

    VoterSet without(long id) {
        return new VoterSet(ids.stream().filter(voter -> voter != id).toList(), unavailable);
    }

    VoterSet withUnavailable(long id, String cause) {
        Map<Long, String> more = new HashMap<>(unavailable);
        more.putIfAbsent(id, cause);
        return new VoterSet(ids, more);
    }

    Quorum quorum() {
        return new Quorum(size(), (int) ids.stream().filter(this::isInSync).count());
    }

    boolean hasQuorum() {
        return Majority.isReached(quorum().inSync(), size());
    }

    /** Explains to an operator why these voters have no quorum. */
    String shortfall() {
        return "writes would need " + Majority.of(size()) + " of " + size() + " voters, but " + causes();
    }

    String causes() {
        return String.join(
                ", and ",
                ids.stream().map(unavailable::get).filter(Objects::nonNull).toList());
    }
}

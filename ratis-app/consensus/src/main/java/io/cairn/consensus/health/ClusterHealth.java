package io.cairn.consensus.health;

import io.cairn.common.Majority;
import io.cairn.consensus.raft.RaftState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The health of the cluster as one peer saw it at one moment. Immutable.
 *
 * @param nanos the time for which this peer has run. A pause of its process is left out, so that the pause does not
 *     count against any peer
 * @param leaderTerm the term that this peer leads, or 0 if it is not the leader
 * @param ready see {@link RaftState#leadsReady}
 * @param configuration the latest configuration in the Raft log
 * @param cluster the members and the spares, which can be an entry or two behind the configuration
 * @param members the health of all members by id, this peer included; empty unless this peer is the leader
 */
public record ClusterHealth(
        long nanos,
        long ownId,
        long leaderTerm,
        boolean ready,
        Configuration configuration,
        ClusterState cluster,
        LocalHealth local,
        Map<Long, MemberHealth> members) {

    public boolean leads() {
        return leaderTerm != 0;
    }

    public MemberHealth member(long id) {
        return members.getOrDefault(id, MemberHealth.UNKNOWN);
    }

    /**
     * Returns why a member lacks the space to become a voter, as a clause that follows its name; empty if it may. A
     * voter without space stops all writes, which costs nothing if this leader has already stopped them.
     */
    public Optional<String> spaceProblem(long id) {
        return member(id).condition().lacksSpace() && !member(ownId).condition().lacksSpace()
                ? Optional.of("exceeds its quota or has a nearly full disk, so writes would be rejected")
                : Optional.empty();
    }

    /** Returns the voters that match. During joint consensus, the old and the new voters both count. */
    public Set<Long> voters(Predicate<MemberHealth> matches) {
        return configuration.voterIds().stream()
                .filter(id -> matches.test(member(id)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the other voters that match, with the best successor of this leader first. */
    public List<Long> successors(Predicate<MemberHealth> matches) {
        Comparator<Long> fitness = Comparator.comparing((Long id) -> member(id).isAvailable())
                .thenComparing(id -> member(id).hasSpace())
                .thenComparingInt(id -> isUnderMaintenance(id) ? -1 : member(id).leaderPriority())
                .thenComparingLong(id -> member(id).matchIndex());
        return voters(matches).stream()
                .filter(id -> id != ownId)
                .sorted(fitness.reversed())
                .toList();
    }

    /**
     * Returns the number of voters that may still fail, or -1 unless this peer is the leader. During joint consensus,
     * returns the lower of the values for the old and the new configuration.
     */
    public int toleratedFailures() {
        if (!leads()) {
            return -1;
        }
        int now = tolerated(configuration.current());
        return configuration.isStable() ? now : Math.min(now, tolerated(configuration.previous()));
    }

    public boolean isUnderMaintenance(long id) {
        return cluster.spareTable().maintenance().contains(id);
    }

    /** Returns whether members disagree about the data. The operator then chooses the leader, whose data wins. */
    public boolean isDataDisputed() {
        return cluster.alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT);
    }

    /** Returns the zones of these voters, as far as the leader knows them. */
    public Zones zones(Collection<Long> voters) {
        return new Zones(voters.stream()
                .map(id -> member(id).condition().placement().zone())
                .toList());
    }

    private int tolerated(List<Participant> participants) {
        List<MemberHealth> voters = participants.stream()
                .filter(Participant::voter)
                .map(voter -> member(voter.id()))
                .toList();
        return Majority.toleratedFailures(
                (int) voters.stream().filter(MemberHealth::isAvailable).count(), voters.size());
    }

    ClusterHealth with(Map<Long, MemberHealth> others) {
        return new ClusterHealth(nanos, ownId, leaderTerm, ready, configuration, cluster, local, Map.copyOf(others));
    }
}

package io.cairn.cli.members;

import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Members.Member;
import io.cairn.client.admin.Members.MemberProgress;
import io.cairn.client.admin.Members.Replication;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** All members as the leader sees them. */
record ClusterHealth(List<MemberHealth> all) {
    /** Queries the leader: only it knows which members respond. */
    static ClusterHealth of(CairnClient client) {
        Peer leader = Peers.leading(client);
        Replication replication = client.members().replication(leader.endpoint());
        Map<Long, MemberProgress> byId =
                replication.members().stream().collect(Collectors.toMap(MemberProgress::id, Function.identity()));
        return new ClusterHealth(client.members().list().members().stream()
                .map(member -> health(member, byId.get(member.id()), leader.id()))
                .toList());
    }

    private static MemberHealth health(Member member, @Nullable MemberProgress progress, long leader) {
        boolean voter = progress != null && progress.voter();
        boolean responsive = progress != null && progress.responsive();
        return new MemberHealth(member, voter, responsive, member.id() == leader);
    }

    MemberHealth member(long id) {
        return all.stream()
                .filter(member -> member.id() == id)
                .findFirst()
                .orElseThrow(() -> new CliException("etcdserver: member not found"));
    }

    /** The current voters. */
    Quorum quorum() {
        return new Quorum((int) all.stream().filter(MemberHealth::voter).count(), (int)
                all.stream().filter(s -> s.voter() && s.responsive()).count());
    }

    /** Labels of the voters that do not respond. */
    List<String> down() {
        return all.stream()
                .filter(s -> s.voter() && !s.responsive())
                .map(MemberHealth::label)
                .toList();
    }

    /**
     * The number of current and future voters, excluding the given member. This is what etcd's strict reconfiguration
     * check counts.
     */
    int futureVoters(long without) {
        return (int) all.stream()
                .filter(s -> s.id() != without && !s.member().learner())
                .count();
    }

    /** The number of current and future voters that have started, excluding the given member. */
    int started(long without) {
        return (int) all.stream()
                .filter(s -> s.id() != without && !s.member().learner() && s.started())
                .count();
    }

    /**
     * A member and its current role in the cluster.
     *
     * @param voter whether it counts in majorities; a new member does so only once its peer has caught up
     * @param responsive whether it responds to the leader
     * @param isLeader whether it is the leader
     */
    record MemberHealth(Member member, boolean voter, boolean responsive, boolean isLeader) {
        long id() {
            return member.id();
        }

        boolean started() {
            return !member.name().isEmpty();
        }

        /** The display name. */
        String label() {
            return started() ? member.name() : Long.toHexString(id());
        }
    }

    /**
     * The voters of one configuration.
     *
     * @param responding the number of voters that respond to the leader
     */
    record Quorum(int voters, int responding) {
        int majority() {
            return voters / 2 + 1;
        }

        /** How many more voters may fail before writes stop; negative if writes have already stopped. */
        int tolerates() {
            return responding - majority();
        }

        /** Returns this quorum with one more voter. */
        Quorum with(boolean responsive) {
            return new Quorum(voters + 1, responding + (responsive ? 1 : 0));
        }

        /** Returns this quorum with one voter fewer. */
        Quorum without(boolean wasResponsive) {
            return new Quorum(voters - 1, responding - (wasResponsive ? 1 : 0));
        }
    }
}

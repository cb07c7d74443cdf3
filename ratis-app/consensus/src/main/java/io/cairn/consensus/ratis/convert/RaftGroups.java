package io.cairn.consensus.ratis.convert;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Converts configurations between Cairn's types and Ratis'.
 *
 * <p>Ratis ignores a change that only affects addresses, but not one that affects priorities. All peers therefore share
 * one priority, which favors none of them, and that priority is toggled whenever an address changes.
 */
public final class RaftGroups {
    private RaftGroups() {}

    public static RaftGroup group(long clusterId, Configuration members) {
        return RaftGroup.valueOf(RaftIds.groupId(clusterId), peers(members.current(), null, 0));
    }

    /** Builds a compare-and-set change that applies only if {@code from} is still current. */
    public static SetConfigurationRequest.Arguments change(
            RaftConfiguration present, Configuration from, List<Participant> to) {
        int priority = priority(present);
        int next = moves(from.current(), to) ? 1 - priority : priority;
        return SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(from.current(), true, priority))
                .setListenersInCurrentConf(peers(from.current(), false, priority))
                .setServersInNewConf(peers(to, true, next))
                .setListenersInNewConf(peers(to, false, next))
                .build();
    }

    /**
     * Returns the priority shared by all peers. A joining peer must get the same priority. With a lower one it would
     * never be the leader, and with a higher one it would always be.
     */
    private static int priority(RaftConfiguration present) {
        return present.getCurrentPeers().stream()
                .mapToInt(RaftPeer::getPriority)
                .findFirst()
                .orElse(0);
    }

    private static boolean moves(List<Participant> from, List<Participant> to) {
        Map<Long, String> addresses = from.stream().collect(Collectors.toMap(Participant::id, Participant::address));
        return to.stream()
                .anyMatch(p -> !addresses.getOrDefault(p.id(), p.address()).equals(p.address()));
    }

    /** @param voter selects voters or non-voters; null selects both */
    private static List<RaftPeer> peers(List<Participant> participants, @Nullable Boolean voter, int priority) {
        return participants.stream()
                .filter(p -> voter == null || p.voter() == voter)
                .map(p -> RaftPeer.newBuilder(RaftIds.peer(p))
                        .setPriority(priority)
                        .build())
                .toList();
    }

    public static Configuration configuration(RaftConfiguration conf) {
        return new Configuration(
                participants(conf.getCurrentPeers(RaftPeerRole.FOLLOWER), conf.getCurrentPeers(RaftPeerRole.LISTENER)),
                participants(
                        conf.getPreviousPeers(RaftPeerRole.FOLLOWER), conf.getPreviousPeers(RaftPeerRole.LISTENER)));
    }

    private static List<Participant> participants(Collection<RaftPeer> voters, Collection<RaftPeer> listeners) {
        List<Participant> all = new ArrayList<>();
        voters.forEach(p -> all.add(new Participant(RaftIds.id(p.getId()), p.getAddress(), true)));
        listeners.forEach(p -> all.add(new Participant(RaftIds.id(p.getId()), p.getAddress(), false)));
        return all;
    }
}

package io.cairn.consensus.ratis.convert;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Converts IDs, indexes and configurations between Cairn's types and those of Ratis. Cairn numbers the entries of the
 * Raft log from 1, whereas Ratis numbers them from 0.
 */
public final class RaftIds {
    private RaftIds() {}

    public static RaftPeerId peerId(long id) {
        return RaftPeerId.valueOf(HexFormat.of().toHexDigits(id));
    }

    public static long id(RaftPeerId id) {
        return HexFormat.fromHexDigitsToLong(id.toString());
    }

    /**
     * Returns the Ratis group id. It is derived from the cluster id alone, so that one number identifies a cluster
     * everywhere.
     */
    public static RaftGroupId groupId(long clusterId) {
        return RaftGroupId.valueOf(new UUID(clusterId, ~clusterId));
    }

    public static RaftPeer peer(Participant participant) {
        return RaftPeer.newBuilder()
                .setId(peerId(participant.id()))
                .setAddress(participant.address())
                .setStartupRole(participant.voter() ? RaftPeerRole.FOLLOWER : RaftPeerRole.LISTENER)
                .build();
    }

    public static EntryId entryId(TermIndex termIndex) {
        return entryId(termIndex.getTerm(), termIndex.getIndex());
    }

    public static EntryId entryId(long term, long raftIndex) {
        return new EntryId(term, raftIndex + 1);
    }

    public static TermIndex termIndex(EntryId entryId) {
        return TermIndex.valueOf(entryId.term(), entryId.index() - 1);
    }

    public static Configuration configuration(RaftConfigurationProto proto) {
        return new Configuration(
                participants(proto.getPeersList(), proto.getListenersList()),
                participants(proto.getOldPeersList(), proto.getOldListenersList()));
    }

    private static List<Participant> participants(List<RaftPeerProto> voters, List<RaftPeerProto> listeners) {
        List<Participant> all = new ArrayList<>(voters.size() + listeners.size());
        voters.forEach(p -> all.add(new Participant(id(RaftPeerId.valueOf(p.getId())), p.getAddress(), true)));
        listeners.forEach(p -> all.add(new Participant(id(RaftPeerId.valueOf(p.getId())), p.getAddress(), false)));
        return all;
    }
}

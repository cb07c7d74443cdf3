package io.cairn.consensus.health;

import com.google.protobuf.ByteString;
import io.cairn.common.Bytes;
import io.cairn.consensus.Placement;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.MemberPlacement;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * What the leader passes on with each request for a report. None of it is stored, so it lasts as long as one member that
 * knows it keeps running. Thread-safe.
 */
final class Gossip {
    private static final int SECRET_BYTES = 16;

    private final long ownId;
    private final Supplier<Placement> own;
    private final Map<Long, Placement> placements = new ConcurrentHashMap<>();
    private volatile ByteString secret;

    Gossip(long ownId, Supplier<Placement> own) {
        this.ownId = ownId;
        this.own = own;
        byte[] random = new byte[SECRET_BYTES];
        new SecureRandom().nextBytes(random);
        secret = ByteString.copyFrom(random);
    }

    static Placement placement(MemberPlacement message) {
        return new Placement(message.getZone(), message.getLeaderPriority());
    }

    static MemberPlacement message(Placement placement) {
        return MemberPlacement.newBuilder()
                .setZone(placement.zone())
                .setLeaderPriority(placement.leaderPriority())
                .build();
    }

    Placement placementOf(long member) {
        return member == ownId ? own.get() : placements.getOrDefault(member, Placement.NONE);
    }

    void reported(long member, Placement placement) {
        placements.put(member, placement);
    }

    Bytes secret() {
        return Bytes.unsafeWrap(secret.toByteArray());
    }

    EstimateRequest.Builder addTo(EstimateRequest.Builder request, List<Long> members) {
        members.stream()
                .filter(id -> !placementOf(id).equals(Placement.NONE))
                .forEach(id -> request.putPlacements(id, message(placementOf(id))));
        return request.setSecret(secret);
    }

    /** A leader that runs 2.0.0 sends nothing. */
    void learn(EstimateRequest request) {
        if (!request.getSecret().isEmpty()) {
            secret = request.getSecret();
            placements.keySet().retainAll(request.getPlacementsMap().keySet());
            request.getPlacementsMap().forEach((id, placement) -> reported(id, placement(placement)));
        }
    }
}

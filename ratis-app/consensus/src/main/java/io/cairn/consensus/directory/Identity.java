package io.cairn.consensus.directory;

import io.cairn.common.HostPort;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.protocol.InitialMember;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.security.SecureRandom;
import java.util.List;

/**
 * The identity of a data directory. It is tied to the directory, not the name: a voter that lost its directory has lost
 * its votes and acknowledged entries, and must rejoin under a new identity.
 *
 * @param id random Raft id, never 0
 * @param name the peer name that the directory was created for
 * @param token the cluster token that the directory was created for
 * @param clusterId the cluster id; 0 until the directory has a cluster
 * @param initialMembers the Raft log's initial configuration, used until the store has a configuration
 * @param incarnation the number of times that a peer was started on this directory
 * @param claim random number with which this directory claims its invitation; 0 if not invited
 */
public record Identity(
        long id,
        String name,
        String token,
        Phase phase,
        long clusterId,
        List<Participant> initialMembers,
        long incarnation,
        long claim) {
    /** Lifecycle phase of a data directory. */
    public enum Phase {
        /** Has an id and nothing else. */
        NEW,
        /** Has accepted a list of initial members. No peer relies on its Raft log yet. */
        ADOPTED,
        /** Has an id and restored data, and waits to bootstrap a cluster from that data. */
        SEEDED,
        /**
         * Has accepted a list of initial members, and has a snapshot of the restored data. The Raft log starts after
         * that snapshot.
         */
        RESTORED,
        /** A non-voter until it has caught up; either invited or replacing a lost identity. */
        JOINING,
        /**
         * Like JOINING, but its membership is certain. Either the Raft log holds this directory's claim, so that no
         * other directory can ever use its id, or the directory replaces a voter.
         */
        LISTED,
        /** Other peers rely on its votes and acknowledgements. */
        STARTED,
        /** Was permanently removed from its cluster. */
        REMOVED
    }

    public Identity {
        initialMembers = List.copyOf(initialMembers);
    }

    /** Returns a random member id; never 0. */
    public static long randomId() {
        return new SecureRandom().longs().filter(id -> id != 0).findFirst().orElseThrow();
    }

    /** Returns the configuration that the Raft log starts with while the store has none. It never comes from flags. */
    public Configuration initialConfiguration() {
        return new Configuration(initialMembers, List.of());
    }

    /** Returns a client that introduces this directory to other peers as the peer at the advertised address. */
    public HelloClient helloClient(PeerCalls calls, HostPort advertised) {
        InitialMember self = InitialMember.newBuilder()
                .setName(name)
                .setId(id)
                .setPeerUrl(advertised.hostPort())
                .build();
        return new HelloClient(calls, self, token);
    }

    Identity withInitialMembers(long cluster, List<Participant> list) {
        return new Identity(
                id,
                name,
                token,
                phase == Phase.SEEDED ? Phase.RESTORED : Phase.ADOPTED,
                cluster,
                list,
                incarnation,
                claim);
    }

    Identity joining(long cluster, List<Participant> members) {
        return new Identity(id, name, token, Phase.JOINING, cluster, members, incarnation, claim);
    }

    /**
     * Returns whether this peer will become a voter in place of a lost identity, which may have been removed already.
     */
    public boolean replacesVoter() {
        return phase == Phase.LISTED && claim == 0;
    }

    /**
     * Returns this identity with the invitation's id. The directory's original id becomes the claim that proves
     * ownership.
     */
    Identity invited(long cluster, List<Participant> members, long invitedId) {
        return new Identity(invitedId, name, token, Phase.JOINING, cluster, members, incarnation, id);
    }

    Identity in(Phase next) {
        return new Identity(id, name, token, next, clusterId, initialMembers, incarnation, claim);
    }

    Identity nextIncarnation() {
        return new Identity(id, name, token, phase, clusterId, initialMembers, incarnation + 1, claim);
    }
}

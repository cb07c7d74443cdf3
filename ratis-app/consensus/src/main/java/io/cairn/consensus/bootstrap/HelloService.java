package io.cairn.consensus.bootstrap;

import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.PeerMember;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reports this peer's identity and whether it has a cluster. Reports only durable state.
 *
 * @param initialMembers the list of initial members that this peer has accepted; empty until then
 */
record HelloService(
        DataDirectory directory,
        InitialMember self,
        Supplier<List<InitialMember>> initialMembers,
        BackupBootstrap restored,
        ExistingClusterDetector existingCluster,
        RaftState raft,
        ReplicatedState store)
        implements PeerService.Call {

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        Identity identity = directory.identity();
        if (!request.getHello().getToken().equals(identity.token())) {
            throw new PeerRefusalException(
                    Refusal.Reason.INVALID,
                    self.getName() + " has the cluster token '" + identity.token()
                            + "', but the caller has a different token;"
                            + " correct --initial-cluster-token or --initial-cluster");
        }
        existingCluster.calledBy(request.getHello());
        // The member list is empty while the Raft log is opening; callers must not mistake that for the real list.
        boolean started = identity.phase() == Identity.Phase.STARTED
                && !raft.configuration().current().isEmpty();
        HelloResponse.Builder hello = HelloResponse.newBuilder()
                .setMe(self)
                .setClusterId(identity.clusterId())
                .addAllFounders(initialMembers.get())
                .setStarted(started);
        restored.describe(hello);
        if (started) {
            ClusterState applied = store.cluster();
            hello.addAllMembers(members(applied))
                    .addAllInvited(invited(applied))
                    .setAppliedIndex(applied.lastEntry().index())
                    .addAllAppliedMembers(appliedMembers(applied.configuration()))
                    .addAllReplaced(applied.spareTable().replaced());
        }
        return CompletableFuture.completedFuture(PeerResponse.newBuilder().setHello(hello));
    }

    /**
     * Returns the ids of the members in the applied configuration. Empty during joint consensus, when a member that is
     * leaving may still be needed.
     */
    private static List<Long> appliedMembers(Configuration applied) {
        return applied.isStable() ? applied.memberIds() : List.of();
    }

    private List<PeerMember> invited(ClusterState applied) {
        return applied.invitations().stream()
                .filter(i -> !applied.configuration().includes(i.id()))
                .flatMap(i -> i.peerUrls().stream()
                        .map(url -> PeerMember.newBuilder()
                                .setId(i.id())
                                .setAddress(PeerUrls.hostPort(url))
                                .setVoter(!i.learner())
                                .build()))
                .toList();
    }

    private List<PeerMember> members(ClusterState applied) {
        Map<Long, String> names = applied.members().stream().collect(Collectors.toMap(Member::id, Member::name));
        return raft.configuration().current().stream()
                .map(p -> member(p, names.getOrDefault(p.id(), "")))
                .toList();
    }

    /** Returns the members that a response lists. */
    static List<Participant> participants(HelloResponse response) {
        return response.getMembersList().stream()
                .map(m -> new Participant(m.getId(), m.getAddress(), m.getVoter()))
                .toList();
    }

    /** Returns the members that a response lists, plus the joiner as a non-voter. */
    static List<Participant> participantsWith(HelloResponse response, long id, InitialMember joiner) {
        return Stream.concat(
                        participants(response).stream(), Stream.of(new Participant(id, joiner.getPeerUrl(), false)))
                .toList();
    }

    /**
     * Returns whether a response lists a member with this peer's name or address. This peer would replace that member.
     */
    static boolean listsPredecessor(HelloResponse response, InitialMember peer) {
        return response.getMembersList().stream()
                .anyMatch(m ->
                        m.getName().equals(peer.getName()) || m.getAddress().equals(peer.getPeerUrl()));
    }

    private static PeerMember member(Participant p, String name) {
        return PeerMember.newBuilder()
                .setId(p.id())
                .setAddress(p.address())
                .setVoter(p.voter())
                .setName(name)
                .build();
    }
}

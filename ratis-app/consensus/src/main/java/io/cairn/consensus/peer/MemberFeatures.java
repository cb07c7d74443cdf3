package io.cairn.consensus.peer;

import io.cairn.common.Majority;
import io.cairn.consensus.LocalMachine;
import io.cairn.protocol.FeaturesRequest;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Queries which commands the members can apply. A member stops if it cannot apply a command, so such a command must
 * never reach the Raft log. Thread-safe.
 */
public final class MemberFeatures implements PeerService.Call {
    /**
     * The timeout of a query; long enough to open a new connection. A peer's first commands may wait this long for an
     * unresponsive member.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final long ownId;
    private final Supplier<Configuration> members;
    private final PeerCalls calls;
    private final Supplier<@Nullable LocalMachine> machine;

    public MemberFeatures(
            long ownId, Supplier<Configuration> members, PeerCalls calls, Supplier<@Nullable LocalMachine> machine) {
        this.ownId = ownId;
        this.members = members;
        this.calls = calls;
        this.machine = machine;
    }

    private FeaturesResponse own() {
        return ofThisBuild(machine.get());
    }

    /** Returns the features that a peer of this build reports. */
    public static FeaturesResponse ofThisBuild(@Nullable LocalMachine machine) {
        FeaturesResponse.Builder features = FeaturesResponse.newBuilder().setClusterVersion(ClusterVersion.latest());
        if (machine != null) {
            features.setMachineName(machine.id().name())
                    .setMachineVersion(machine.id().version())
                    .setMachineChecksum(machine.checksum());
        }
        return features.build();
    }

    /**
     * The responses to a query of all members.
     *
     * @param received the features by member id; includes this peer, and omits members that did not respond
     */
    public record Responses(List<Participant> members, Map<Long, FeaturesResponse> received) {
        /**
         * Returns whether all members have the feature. A member that did not respond counts as not having the feature.
         */
        public boolean allHave(Predicate<FeaturesResponse> feature) {
            return members.stream()
                    .map(member -> received.get(member.id()))
                    .allMatch(one -> one != null && feature.test(one));
        }

        /** Returns these responses with the learners that did not respond removed from the members. */
        public Responses withoutSilentLearners() {
            return new Responses(
                    members.stream()
                            .filter(member -> member.voter() || received.containsKey(member.id()))
                            .toList(),
                    received);
        }

        /** Returns whether a majority of the voters responded. */
        public boolean hasMajority() {
            List<Participant> voters =
                    members.stream().filter(Participant::voter).toList();
            long responded = voters.stream()
                    .filter(voter -> received.containsKey(voter.id()))
                    .count();
            return Majority.isReached(responded, voters.size());
        }
    }

    /** Returns the highest versions that this peer can run. */
    public Versions supported() {
        return new Versions(ClusterVersion.latest(), machine(own()));
    }

    /** Returns the member's state machine, or null if it has none. */
    public static Versions.@Nullable Machine machine(FeaturesResponse features) {
        return features.getMachineVersion() == 0
                ? null
                : new Versions.Machine(features.getMachineName(), features.getMachineVersion());
    }

    /**
     * Returns whether two members run the same state machine. Checksums are compared only if both members have one; an
     * embedded peer does not.
     */
    public static boolean haveSameMachine(FeaturesResponse one, FeaturesResponse other) {
        String first = one.getMachineChecksum();
        String second = other.getMachineChecksum();
        return Objects.equals(machine(one), machine(other))
                && (first.equals(second) || first.isEmpty() || second.isEmpty());
    }

    public static String describeMachine(FeaturesResponse features) {
        String checksum = features.getMachineChecksum();
        return machine(features) == null
                ? "no state machine"
                : features.getMachineName() + " version " + features.getMachineVersion()
                        + (checksum.isEmpty() ? "" : " (SHA-256 " + MachineCode.abbreviate(checksum) + ")");
    }

    /** Queries all members. Never fails. */
    public CompletableFuture<Responses> query() {
        Configuration now = members.get();
        List<Participant> all = Stream.concat(now.current().stream(), now.previous().stream())
                .distinct()
                .toList();
        Map<Long, FeaturesResponse> received = new ConcurrentHashMap<>(Map.of(ownId, own()));
        CompletableFuture<?>[] queries = all.stream()
                .filter(member -> member.id() != ownId)
                .map(member -> query(member.id()).thenAccept(features -> received.put(member.id(), features)))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(queries).handle((done, failure) -> new Responses(all, Map.copyOf(received)));
    }

    private CompletableFuture<FeaturesResponse> query(long member) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setFeatures(FeaturesRequest.getDefaultInstance());
        return calls.quickCall(member, request, TIMEOUT).thenApply(PeerResponse::getFeatures);
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        return CompletableFuture.completedFuture(PeerResponse.newBuilder().setFeatures(own()));
    }
}

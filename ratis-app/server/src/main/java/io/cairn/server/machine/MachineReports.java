package io.cairn.server.machine;

import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.MachineReport;
import io.cairn.protocol.MachineReportRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members' reports on the state machine. They are exchanged outside the Raft log, because a stalled member cannot
 * apply entries.
 *
 * @param members the members in the Raft configuration and in the applied one, by id
 * @param voters those of the members that vote in either configuration
 * @param received the report of each member that responded, including this peer
 */
record MachineReports(
        long ownId,
        Configuration configuration,
        SortedSet<Long> members,
        Set<Long> voters,
        Map<Long, MachineReport> received) {
    /** The timeout for a report, which is long enough to open a new connection. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * Collects the reports of all members. Never fails.
     *
     * @param suffices tests whether another member's report is enough to stop waiting for the remaining members
     */
    static CompletableFuture<MachineReports> query(
            PeerNetwork network, Configuration applied, MachineReport own, Predicate<MachineReport> suffices) {
        Configuration newest = network.configuration().get();
        SortedSet<Long> members = new TreeSet<>(newest.memberIds());
        members.addAll(applied.memberIds());
        Set<Long> voters = members.stream()
                .filter(member -> newest.hasVoter(member) || applied.hasVoter(member))
                .collect(Collectors.toSet());
        CompletableFuture<Void> enough = new CompletableFuture<>();
        Map<Long, MachineReport> received = new ConcurrentHashMap<>(Map.of(network.ownId(), own));
        CompletableFuture<?>[] queries = members.stream()
                .filter(member -> member != network.ownId())
                .map(member -> network.calls()
                        .among(newest.includes(member) ? newest : applied)
                        .quickCall(
                                member,
                                PeerRequest.newBuilder().setMachineReport(MachineReportRequest.getDefaultInstance()),
                                TIMEOUT)
                        .thenAccept(response -> {
                            received.put(member, response.getMachineReport());
                            if (suffices.test(response.getMachineReport())) {
                                enough.complete(null);
                            }
                        }))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.anyOf(enough, CompletableFuture.allOf(queries))
                .handle((done, failure) ->
                        new MachineReports(network.ownId(), newest, members, voters, Map.copyOf(received)));
    }

    /** Returns the members that responded with a report that meets the condition. */
    SortedSet<Long> that(Predicate<MachineReport> condition) {
        return received.keySet().stream()
                .filter(member -> condition.test(Objects.requireNonNull(received.get(member))))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean any(Predicate<MachineReport> condition) {
        return !that(condition).isEmpty();
    }

    /** Returns whether every voter responded with a report that meets the condition. */
    boolean allVoters(Predicate<MachineReport> condition) {
        return !voters.isEmpty() && that(condition).containsAll(voters);
    }

    boolean anyVoter(Predicate<MachineReport> condition) {
        return that(condition).stream().anyMatch(voters::contains);
    }

    boolean majority(Predicate<MachineReport> condition) {
        return configuration.isMajority(that(condition));
    }
}

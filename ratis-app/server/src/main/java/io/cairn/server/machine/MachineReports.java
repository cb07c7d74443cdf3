package io.cairn.server.machine;

import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.MachineReport;
import io.cairn.protocol.MachineReportRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The members' reports on the state machine. They travel beside the Raft log, whose entries a stalled member cannot
 * apply.
 *
 * @param members the members in the Raft configuration and in the applied one, by id
 * @param received the report of each member that responded, including this peer
 */
record MachineReports(
        long ownId, Configuration configuration, SortedSet<Long> members, Map<Long, MachineReport> received) {
    /** Long enough to open a new connection. */
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Asks all members. Never fails. */
    static CompletableFuture<MachineReports> query(PeerNetwork network, Configuration applied, MachineReport own) {
        Configuration newest = network.configuration().get();
        SortedSet<Long> members = new TreeSet<>(newest.memberIds());
        members.addAll(applied.memberIds());
        Map<Long, MachineReport> received = new ConcurrentHashMap<>(Map.of(network.ownId(), own));
        CompletableFuture<?>[] queries = members.stream()
                .filter(member -> member != network.ownId())
                .map(member -> network.calls()
                        .among(newest.includes(member) ? newest : applied)
                        .quickCall(
                                member,
                                PeerRequest.newBuilder().setMachineReport(MachineReportRequest.getDefaultInstance()),
                                TIMEOUT)
                        .thenAccept(response -> received.put(member, response.getMachineReport())))
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(queries)
                .handle((done, failure) -> new MachineReports(network.ownId(), newest, members, Map.copyOf(received)));
    }

    /** The members that responded with such a report. */
    SortedSet<Long> that(Predicate<MachineReport> condition) {
        return received.keySet().stream()
                .filter(member -> condition.test(Objects.requireNonNull(received.get(member))))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean any(Predicate<MachineReport> condition) {
        return !that(condition).isEmpty();
    }

    /** Whether every member responded with such a report. */
    boolean all(Predicate<MachineReport> condition) {
        return !members.isEmpty() && that(condition).containsAll(members);
    }

    boolean majority(Predicate<MachineReport> condition) {
        return configuration.isMajority(that(condition));
    }
}

package io.cairn.cli.status;

import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.status.ClusterDiagnosis.Finding;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.Status.KvHash;
import io.cairn.client.admin.Status.MemberHashes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Compares the members' key histories by hash, at the newest revision that all of them have; and if those are equal, their
 * logs and state machines.
 *
 * @param groups names of members, grouped by equal data
 * @param notCompared for each member that was left out, why
 */
record DataComparison(Collection<List<String>> groups, List<String> notCompared) {
    /**
     * Each call has the client's timeout, and there are at most three rounds.
     */
    static DataComparison of(CairnClient client, Map<Peer, PeerStatus> members) {
        if (members.size() < 2) {
            return new DataComparison(List.of(), List.of());
        }
        Collection<List<String>> byRevisions = members.values().stream()
                .collect(Collectors.groupingBy(
                        status -> List.of(status.revision(), status.compactRevision()),
                        LinkedHashMap::new,
                        Collectors.mapping(PeerStatus::name, Collectors.toList())))
                .values();
        // Such members may have no revision in common that could be hashed.
        return byRevisions.size() > 1 && restAtOneEntry(client, members)
                ? new DataComparison(byRevisions, List.of())
                : byHash(client, members).withApplication(client, members);
    }

    private DataComparison withApplication(CairnClient client, Map<Peer, PeerStatus> members) {
        List<Peer> alike = members.keySet().stream()
                .filter(peer -> equal().contains(peer.name()))
                .toList();
        if (alike.isEmpty()) {
            return this;
        }
        Response<MemberHashes> collected =
                Peers.applicationHashes(client, alike.get(0).endpoint());
        Map<Long, List<String>> byHash = new LinkedHashMap<>();
        List<String> leftOut = new ArrayList<>(notCompared);
        for (Peer peer : alike) {
            Response<Long> hash = Peers.hashOf(peer.id(), collected).orElse(new Response.Success<>(0L));
            if (hash instanceof Response.Success<Long> given) {
                byHash.computeIfAbsent(given.value(), same -> new ArrayList<>()).add(peer.name());
            } else {
                leftOut.add(peer.name() + ": " + hash.error());
            }
        }
        return new DataComparison(byHash.values(), leftOut);
    }

    /** A status is not an atomic reading, so only a second, equal one shows that its fields belong together. */
    private static boolean restAtOneEntry(CairnClient client, Map<Peer, PeerStatus> members) {
        if (!members.values().stream().allMatch(PeerStatus::ready)
                || members.values().stream().map(PeerStatus::applied).distinct().count() > 1) {
            return false;
        }
        List<List<Long>> again = Peers.query(
                        Peers.endpoints(members.keySet()), client.status().async()::peer)
                .stream()
                .map(response -> response.either(DataComparison::position, error -> List.<Long>of()))
                .toList();
        return again.equals(
                members.values().stream().map(DataComparison::position).toList());
    }

    private static List<Long> position(PeerStatus status) {
        return List.of(status.index(), status.applied(), status.revision(), status.compactRevision());
    }

    private static DataComparison byHash(CairnClient client, Map<Peer, PeerStatus> members) {
        long revision = commonRevision(members.values());
        List<PeerStatus> statuses = List.copyOf(members.values());
        List<Response<KvHash>> hashes = Peers.query(
                Peers.endpoints(members.keySet()),
                endpoint -> client.status().async().hashKv(endpoint, revision));
        long compacted = hashes.stream()
                .mapToLong(hash -> hash.either(KvHash::compactRevision, error -> Long.MIN_VALUE))
                .max()
                .orElseThrow();
        Map<Long, List<String>> groups = new LinkedHashMap<>();
        List<String> notCompared = new ArrayList<>();
        for (int i = 0; i < statuses.size(); i++) {
            String name = statuses.get(i).name();
            if (!(hashes.get(i) instanceof Response.Success<KvHash> given)) {
                notCompared.add(name + ": " + hashes.get(i).error());
            } else if (given.value().compactRevision() != compacted) {
                notCompared.add(name + ": it has not compacted up to revision " + compacted + " yet");
            } else {
                groups.computeIfAbsent(given.value().hash(), hash -> new ArrayList<>())
                        .add(name);
            }
        }
        return new DataComparison(groups.values(), notCompared);
    }

    /** Ignores members that are so far behind that the others have compacted their revision. */
    private static long commonRevision(Collection<PeerStatus> members) {
        long compacted =
                members.stream().mapToLong(PeerStatus::compactRevision).max().orElseThrow();
        return members.stream()
                .mapToLong(PeerStatus::revision)
                .filter(revision -> revision >= compacted)
                .min()
                .orElse(compacted);
    }

    /** The members that are known to have equal data; empty unless all that were compared do. */
    List<String> equal() {
        return groups.size() == 1 && groups.iterator().next().size() > 1
                ? groups.iterator().next()
                : List.of();
    }

    /** @param members the size of the cluster */
    List<Finding> findings(int members) {
        if (groups.size() < 2) {
            return List.of();
        }
        return groups.stream()
                .filter(group -> group.size() > members / 2)
                .findFirst()
                .map(this::outvoted)
                .orElseGet(() -> List.of(undecided()));
    }

    private List<Finding> outvoted(List<String> majority) {
        return groups.stream()
                .filter(group -> !group.equals(majority))
                .flatMap(List::stream)
                .map(name -> new Finding(
                        name,
                        "has different data from " + String.join(", ", majority) + ", which agree",
                        "stop it, run `cairn member reset DATA-DIR` on its machine, and start it: it fetches"
                                + " their data,"
                                + " and its own files are kept"))
                .toList();
    }

    private Finding undecided() {
        return new Finding(
                "",
                "the members have different data, and no majority agrees: " + groups,
                "reset none of them. Stop the writers, run `cairn backup save --endpoints=MEMBER DIR` for each with a"
                        + " DIR of its own, and restore all members from the one with the right data");
    }
}

package io.cairn.cli.status;

import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.maintenance.AlarmCommand;
import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Maintenance.Alarm;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Replication;
import io.cairn.client.admin.Status.EtcdStatus;
import io.cairn.common.ShellWord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The status of all members and the resulting advice for operators. See docs/guides/troubleshoot.md for
 * details.
 *
 * @param peers all members
 * @param statuses the statuses in the same order as {@code peers}
 * @param clusters the endpoints that responded, by cluster id
 */
record ClusterDiagnosis(
        List<Peer> peers,
        List<Response<PeerStatus>> statuses,
        Response<List<Alarm>> alarms,
        Map<Long, Set<String>> clusters,
        Connectivity connectivity,
        SpareAdvice spares) {
    /** Matches how the JDK reports an expired certificate of the server, and the alert for one of the client. */
    private static final Pattern EXPIRY = Pattern.compile("NotAfter: |certificate.expired", Pattern.CASE_INSENSITIVE);

    private static final String EXPIRED_ADVICE =
            "renew the expired certificate, which is the peer's, its CA's or this client's. A running peer reloads its files, so it needs no restart";

    /** @throws CliException if a reachable member rejects the request because it is not Cairn or requires a login */
    static ClusterDiagnosis of(CairnClient client, GlobalOptions options) {
        ClusterDiagnosis first = collect(client, new Survey(client, options, true));
        // Try again if members were missed. The request for the member list also opens the connections, so it may have
        // timed out even though the later requests succeeded.
        return first.uncheckedMembers().isEmpty() ? first : collect(client, new Survey(client, options, true));
    }

    private static ClusterDiagnosis collect(CairnClient client, Survey survey) {
        List<Peer> listed = survey.members();
        List<String> endpoints = Stream.concat(listed.stream().map(Peer::endpoint), client.endpoints().stream())
                .toList();
        List<Response<PeerStatus>> responses = survey.statuses(endpoints);
        requireAccess(client, listed, responses.subList(0, listed.size()));
        Map<Peer, PeerStatus> running = running(endpoints, responses);
        List<Peer> queried = List.copyOf(running.keySet());
        boolean leaderKnown = running.values().stream().anyMatch(status -> status.leaderId() != 0);
        Connectivity connectivity = new Connectivity(survey.probes(queried));
        Map<Peer, Response<PeerStatus>> members =
                unreachable(listed, responses, leaderKnown ? Set.of() : connectivity.memberIds());
        running.forEach((peer, status) -> {
            members.keySet().removeIf(other -> other.id() == peer.id());
            members.put(peer, new Response.Success<>(status));
        });
        List<Peer> peers = members.keySet().stream()
                .sorted(Comparator.comparing(Peer::label))
                .toList();
        return new ClusterDiagnosis(
                peers,
                peers.stream().map(members::get).toList(),
                leaderKnown ? alarms(client) : new Response.Success<>(List.of()),
                clusters(endpoints, responses),
                connectivity,
                leaderKnown && running.size() < peers.size() ? SpareAdvice.of(client) : SpareAdvice.NONE);
    }

    /** Returns the status of each peer that responded, once per peer, under the name and ID that the peer reported. */
    private static Map<Peer, PeerStatus> running(List<String> endpoints, List<Response<PeerStatus>> responses) {
        Map<Peer, PeerStatus> running = new LinkedHashMap<>();
        Set<Long> seen = new HashSet<>();
        for (int i = 0; i < endpoints.size(); i++) {
            if (responses.get(i) instanceof Response.Success<PeerStatus> given
                    && seen.add(given.value().id())) {
                running.put(new Peer(given.value().name(), given.value().id(), endpoints.get(i)), given.value());
            }
        }
        return running;
    }

    /**
     * Returns the members that did not respond. A peer that restarts without a majority cannot replay its Raft log, so
     * its member list may be old or empty.
     *
     * @param configured the member IDs according to the Raft log, which take precedence over the member list; empty to
     *     trust the list
     */
    private static Map<Peer, Response<PeerStatus>> unreachable(
            List<Peer> listed, List<Response<PeerStatus>> responses, Set<Long> configured) {
        Map<Peer, Response<PeerStatus>> unreachable = new LinkedHashMap<>();
        for (int i = 0; i < listed.size(); i++) {
            if (!responses.get(i).isSuccess()
                    && (configured.isEmpty()
                            || configured.contains(listed.get(i).id()))) {
                unreachable.put(listed.get(i), responses.get(i));
            }
        }
        for (long id : configured) {
            if (unreachable.keySet().stream().noneMatch(peer -> peer.id() == id)) {
                unreachable.put(new Peer("", id, ""), new Response.Failure<>("its client URL is not known"));
            }
        }
        return unreachable;
    }

    private static void requireAccess(CairnClient client, List<Peer> peers, List<Response<PeerStatus>> statuses) {
        if (statuses.stream().anyMatch(Response::isSuccess)) {
            return;
        }
        List<Response<EtcdStatus>> stores =
                Peers.query(Peers.endpoints(peers), client.status().async()::etcd);
        for (int i = 0; i < peers.size(); i++) {
            if (statuses.get(i).isRejection() || stores.get(i).isSuccess()) {
                throw new CliException(statuses.get(i).errorWithAdvice());
            }
        }
    }

    private static Map<Long, Set<String>> clusters(List<String> endpoints, List<Response<PeerStatus>> responses) {
        Map<Long, Set<String>> clusters = new LinkedHashMap<>();
        for (int i = 0; i < endpoints.size(); i++) {
            if (responses.get(i) instanceof Response.Success<PeerStatus> given) {
                clusters.computeIfAbsent(given.value().clusterId(), id -> new TreeSet<>())
                        .add(endpoints.get(i));
            }
        }
        return clusters;
    }

    private static Response<List<Alarm>> alarms(CairnClient client) {
        try {
            return new Response.Success<>(client.maintenance().alarms().alarms());
        } catch (CairnException unknown) {
            return new Response.Failure<>(String.valueOf(unknown.getMessage()));
        }
    }

    List<Finding> findings() {
        if (clusters.size() > 1) {
            // All other findings assume one cluster.
            return List.of(severalClusters());
        }
        List<Finding> findings = new ArrayList<>();
        leader(findings);
        unchecked().ifPresent(findings::add);
        for (int i = 0; i < peers.size(); i++) {
            member(peers.get(i), statuses.get(i), findings);
        }
        findings.addAll(connectivity.findings(hasLeader()));
        alarms.either(List::stream, error -> Stream.<Alarm>empty())
                .map(this::alarm)
                .distinct()
                .forEach(findings::add);
        findings.addAll(overdue());
        versions(findings);
        // Report the failed alarm query only if there is no other finding, because another problem has probably caused
        // the failure.
        if (findings.isEmpty() && !alarms.isSuccess()) {
            findings.add(new Finding(
                    "",
                    "the alarms could not be checked: " + alarms.error(),
                    "run `cairn doctor` again. If the error persists, check the leader's log"));
        }
        return Collections.unmodifiableList(findings);
    }

    /**
     * Returns the IDs of members that appear in a status, but were not queried because they are not in the member list.
     */
    private List<Long> uncheckedMembers() {
        Stream<Long> mentioned = leading()
                .map(leader -> leader.followers().keySet().stream())
                .orElseGet(() -> reportedStatuses().stream().map(PeerStatus::leaderId));
        return mentioned
                .filter(id -> id != 0 && peers.stream().noneMatch(peer -> peer.id() == id))
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<Finding> unchecked() {
        String ids = uncheckedMembers().stream().map(Long::toHexString).collect(Collectors.joining(", "));
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(new Finding(
                "",
                "the member list is unavailable or out of date, so these members were not checked: " + ids,
                "add their client URLs to --endpoints"));
    }

    private Finding severalClusters() {
        return new Finding(
                "",
                "the endpoints belong to different clusters: "
                        + clusters.entrySet().stream()
                                .map(cluster -> cluster.getValue() + " to " + Long.toHexString(cluster.getKey()))
                                .collect(Collectors.joining(", ")),
                "correct --endpoints and the endpoints of your clients. After a failover to a standby, stop the old voters. If the peers are meant to form one"
                        + " cluster, first save a backup of each cluster. Then move the peers to the cluster that you"
                        + " keep, one at a time. For each peer, run `cairn member add` on that cluster unless it"
                        + " already lists the peer. Start the peer with an empty data directory,"
                        + " --initial-cluster-state=existing, and the member list and token of that cluster");
    }

    /** Returns the summary to print for a cluster without findings. */
    String summary() {
        String leader = leading().map(PeerStatus::name).orElse("unknown");
        return (peers.size() == 1 ? "1 member" : peers.size() + " members") + ", leader " + leader + ", "
                + tolerated().orElse(0) + " may fail"
                + leading()
                        .map(status -> status.topology().zoneRisk())
                        .filter(risk -> !risk.isEmpty())
                        .map(risk -> "; " + risk)
                        .orElse("")
                + lastCheck().map(check -> "; " + check).orElse("");
    }

    /** Returns how many members may fail before writes stop, or empty if the leader could not be queried. */
    private OptionalInt tolerated() {
        return leading().map(PeerStatus::toleratedFailures).orElse(OptionalInt.empty());
    }

    private List<PeerStatus> reportedStatuses() {
        return statuses.stream()
                .flatMap(response -> response.either(Stream::of, error -> Stream.<PeerStatus>empty()))
                .toList();
    }

    /** Returns whether a linearizable read is likely to succeed, so that a diagnosis need not wait for it in vain. */
    boolean servesReads() {
        return clusters.size() == 1 && leading().isPresent() && alarms.isSuccess();
    }

    /** Returns whether any member knows a leader. This client may be unable to reach that leader. */
    private boolean hasLeader() {
        return reportedStatuses().stream().anyMatch(status -> status.leaderId() != 0);
    }

    /**
     * Returns the status of the leader with the highest term. Several peers can report that they lead, because a former
     * leader whose disk hangs may be unable to step down.
     */
    private Optional<PeerStatus> leading() {
        return reportedStatuses().stream()
                .filter(status -> status.role() == PeerStatus.Role.LEADER)
                .max(Comparator.comparingLong(PeerStatus::term));
    }

    private void leader(List<Finding> findings) {
        int responding = reportedStatuses().size();
        if (!hasLeader()) {
            findings.add(
                    responding == 0
                            ? new Finding(
                                    "",
                                    "no member responds",
                                    hasExpiredCertificate()
                                            ? EXPIRED_ADVICE
                                            : "check --endpoints and the TLS flags. A peer opens its client port only"
                                                    + " after it has joined its cluster. If a peer is still starting, its log"
                                                    + " shows what it is waiting for")
                            : new Finding(
                                    "",
                                    "there is no leader, so writes fail; " + responding + " of " + peers.size()
                                            + " members respond",
                                    adviceForNoLeader()));
        } else if (peers.size() > 1 && tolerated().orElse(1) == 0) {
            findings.add(new Finding("", "writes will stop if one more member fails", adviceForNoTolerance()));
        }
    }

    private String adviceForNoTolerance() {
        if (peers.size() == 2) {
            return "a cluster of two members cannot tolerate a failure. If both are running, add a third member"
                    + " with `cairn member add NAME --peer-urls=URL`";
        }
        Collection<Replication> followers = leading().orElseThrow().followers().values();
        return !followers.isEmpty() && followers.stream().allMatch(Replication.IN_SYNC::equals)
                ? "a cluster needs three voters to tolerate a failure. Add a member, or promote a learner"
                : "fix the members listed below, and do not stop any other member until they have recovered";
    }

    private String adviceForNoLeader() {
        if (hasExpiredCertificate()) {
            return EXPIRED_ADVICE;
        }
        if (connectivity.hasMovedMembers()) {
            return "addresses have changed. Start a majority of the peers at their previous addresses."
                    + " Alternatively, stop all peers and create a cluster at the new addresses from all of their"
                    + " data directories with `cairn recover commit DATA-DIR... --all NEW-ROOT"
                    + " --initial-cluster=NAME=PEER-URL,...`";
        }
        return reportedStatuses().size() == peers.size()
                ? "all members are running. Restore network connectivity to any members listed below, or wait"
                        + " for the election to complete"
                : "restart the members listed below. If a majority is permanently lost, see `cairn recover"
                        + " inspect --help`";
    }

    private boolean hasExpiredCertificate() {
        return statuses.stream().anyMatch(status -> isExpiry(status.error()));
    }

    private static boolean isExpiry(String error) {
        return EXPIRY.matcher(error).find();
    }

    private Finding missing(Peer peer, String why) {
        if (isExpiry(why)) {
            return new Finding(peer.label(), "is running, but a certificate has expired: " + why, EXPIRED_ADVICE);
        }
        if (!peer.started() && hasLeader()) {
            // The advice gives the ID, because the name may also belong to a running member.
            return new Finding(
                    peer.label(),
                    "has never started in this cluster" + connectivity.failureToReach(peer),
                    "start its peer. If the peer is already running, check its log. If you no longer need the"
                            + " member, remove it: cairn member remove " + Long.toHexString(peer.id()));
        }
        if (peer.lacksClientPort() && connectivity.isReached(peer)) {
            return new Finding(
                    peer.label(), "is running, but cannot be checked without a client port", Peers.CLIENT_PORT_ADVICE);
        }
        if (connectivity.isReached(peer)) {
            return new Finding(
                    peer.label(),
                    "is running, but does not respond to clients: " + why,
                    "check its log to see whether it is still catching up. If it is not, check its"
                            + " --advertise-client-urls");
        }
        return new Finding(
                peer.label(),
                "does not respond: " + why + connectivity.failureToReach(peer),
                hasLeader()
                        ? "start its peer. If its disk is lost, start it with an empty data"
                                + " directory and --initial-cluster-state=existing. If it is running at a"
                                + " new address, run: cairn member update "
                                + ShellWord.of(peer.label()) + " --peer-urls=URL" + spares.forAbsent(peer.id())
                        : "start its peer with its existing data directory, because a peer with"
                                + " an empty directory cannot join without a quorum. If the peer is"
                                + " already running, check its log. If its client URL has changed, add"
                                + " the new URL to --endpoints");
    }

    private void member(Peer peer, Response<PeerStatus> response, List<Finding> findings) {
        if (response instanceof Response.Success<PeerStatus> given) {
            running(given.value(), replication(peer, response), findings);
            return;
        }
        Optional<PeerStatus> relayed = connectivity.relayedStatus(peer);
        String name = relayed.map(PeerStatus::name).orElse(peer.label());
        MemberDiagnosis diagnosis = new MemberDiagnosis(name, replication(peer, response), relayed);
        if (relayed.isEmpty() || !diagnosis.explainsUnreadiness()) {
            findings.add(missing(peer, response.error()));
        }
        findings.addAll(diagnosis.findings());
    }

    private void running(PeerStatus status, Replication state, List<Finding> findings) {
        MemberDiagnosis diagnosis = new MemberDiagnosis(status.name(), state, Optional.of(status));
        // No peer can be ready without a leader, and the missing leader has already been reported.
        if (!status.ready() && hasLeader() && !diagnosis.explainsUnreadiness()) {
            findings.add(new Finding(
                    status.name(),
                    "is not ready: " + status.reason(),
                    "wait for it to become ready. If this persists, check its log to see what it is waiting for"));
        }
        findings.addAll(diagnosis.findings());
    }

    /**
     * Returns the member's replication state according to the leader. Returns {@code UNKNOWN} instead of {@code
     * UNREACHABLE} if another finding already reports that the member is unreachable.
     */
    private Replication replication(Peer peer, Response<PeerStatus> response) {
        Replication state =
                leading().map(leader -> leader.followers().get(peer.id())).orElse(Replication.UNKNOWN);
        boolean reported = !response.isSuccess() || !connectivity.isReachedByAll(peer);
        return state == Replication.UNREACHABLE && reported ? Replication.UNKNOWN : state;
    }

    /**
     * Returns the findings about overdue tasks, such as backups, that all members agree on. Each finding is taken from
     * the member that reports the lowest age.
     */
    private List<Finding> overdue() {
        return reportedStatuses().stream()
                .flatMap(status -> status.findings().stream())
                .filter(finding -> finding.overdue().isPresent())
                .collect(Collectors.groupingBy(PeerStatus.Finding::rule, LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .filter(same -> same.size() == membersEvaluating(same.get(0).rule()))
                .map(same -> Collections.min(
                        same, Comparator.comparing(finding -> finding.overdue().orElseThrow())))
                .map(finding -> new Finding("", finding.rule(), finding.problem(), finding.advice()))
                .toList();
    }

    private long membersEvaluating(String rule) {
        return reportedStatuses().stream()
                .filter(status -> !status.abstentions().contains(rule))
                .count();
    }

    /** Describes the last complete check of all data, according to the member with the highest applied index. */
    private Optional<String> lastCheck() {
        return reportedStatuses().stream()
                .max(Comparator.comparingLong(PeerStatus::applied))
                .flatMap(PeerStatus::checks)
                .map(checks -> checks.age()
                        .map(age -> "the last complete check of all data was " + Finding.seconds(age) + " ago")
                        .orElse("there has been no complete check of all data"));
    }

    private Finding alarm(Alarm alarm) {
        String member = Peers.name(peers, alarm.memberId());
        return alarm.type().equals("CORRUPT")
                ? new Finding(
                        "", "the alarm CORRUPT is raised: " + AlarmCommand.CORRUPT_PROBLEM, AlarmCommand.CORRUPT_ADVICE)
                : new Finding(
                        member,
                        "has raised the alarm " + alarm.type() + ": writes are rejected",
                        "free up space as described in the finding about the quota or the disk. The alarm then clears"
                                + " automatically");
    }

    private void versions(List<Finding> findings) {
        TreeMap<String, List<String>> names = reportedStatuses().stream()
                .collect(Collectors.groupingBy(
                        status -> status.cairnVersion() + " (" + status.supportedVersions() + ")",
                        TreeMap::new,
                        Collectors.mapping(PeerStatus::name, Collectors.toList())));
        if (names.size() > 1) {
            findings.add(new Finding(
                    "",
                    "not all members run the same version: " + names,
                    "complete the rolling upgrade, so that all members run the same version"));
        }
    }
}

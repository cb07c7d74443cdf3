package io.cairn.explorer;

import io.cairn.common.Majority;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.Replica;
import io.cairn.explorer.ExploredPeer.DiskState;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The peers of one scenario and their network. Use only on the scenario's thread. */
final class ExploredCluster implements AutoCloseable {
    private final Path directory;
    private final PortBlock ports;
    private final Duration electionTimeout;
    private final Observations observations;
    private final Links links = new Links();
    private final ObservedRaftLog observed;
    private final ProxyNetwork network;
    private final Map<String, ExploredPeer> peers = new LinkedHashMap<>();
    private final List<ExploredPeer> initialMembers = new ArrayList<>();
    /** The peers whose removal was requested, whatever the outcome. */
    private final Set<ExploredPeer> leaving = new HashSet<>();

    ExploredCluster(Path directory, PortBlock ports, Duration electionTimeout, Observations observations) {
        this.directory = directory;
        this.ports = ports;
        this.electionTimeout = electionTimeout;
        this.observations = observations;
        observed = new ObservedRaftLog(observations);
        network = new ProxyNetwork(ports, links, observed);
    }

    Duration electionTimeout() {
        return electionTimeout;
    }

    Links links() {
        return links;
    }

    ObservedRaftLog observed() {
        return observed;
    }

    /** Replaces the state machine's jar, which all peers share. */
    void writeCode(String build) throws IOException {
        BuildMachine.write(codeFile(), build);
    }

    private Path codeFile() {
        return directory.resolve("machine.jar");
    }

    void bootstrap(int voters) throws IOException {
        writeCode("first");
        for (int i = 1; i <= voters; i++) {
            initialMembers.add(create("n" + i));
        }
        // The first peer starts last, because it decides the list of initial members and would wait before retrying
        // peers that were not up yet.
        for (int i = voters - 1; i >= 0; i--) {
            start(initialMembers.get(i));
        }
    }

    ExploredPeer create(String name) {
        return peers.computeIfAbsent(
                name,
                absent -> new ExploredPeer(name, directory, ports, electionTimeout, network, observed, observations));
    }

    /** Starts a peer. Initial members keep their original flags, unless those flags name a peer that is gone. */
    void start(ExploredPeer peer) throws IOException {
        boolean bootstraps =
                initialMembers.contains(peer) && initialMembers.stream().noneMatch(leaving::contains);
        String members = (bootstraps ? initialMembers : peers())
                .stream().map(other -> other.name() + "=" + url(other.name())).collect(Collectors.joining(","));
        peer.start(List.of(
                "--state-machine=" + codeFile(),
                "--initial-cluster=" + members,
                "--initial-cluster-state=" + (bootstraps ? "new" : "existing")));
    }

    String url(String name) {
        return ports.advertised(name).url();
    }

    Optional<ExploredPeer> peer(String name) {
        return Optional.ofNullable(peers.get(name));
    }

    List<ExploredPeer> peers() {
        return List.copyOf(peers.values());
    }

    List<ExploredPeer> running() {
        return peers().stream().filter(ExploredPeer::isUp).toList();
    }

    boolean isPresent(ExploredPeer peer) {
        return peer.isUp() && !links.isCut(peer.name());
    }

    boolean isHealthy(ExploredPeer peer) {
        return isPresent(peer) && peer.fault().isEmpty();
    }

    boolean hasLastingFault() {
        return peers().stream().anyMatch(peer -> peer.fault().isPresent());
    }

    void markLeaving(ExploredPeer peer) {
        leaving.add(peer);
    }

    boolean isLeaving(ExploredPeer peer) {
        return leaving.contains(peer);
    }

    /**
     * Returns whether the peer's removal is committed. A wiped peer is still a member under its old id, at its address.
     */
    boolean isRemoved(ExploredPeer peer) {
        String address = ports.advertised(peer.name()).hostPort();
        return isLeaving(peer)
                && groups().flatMap(List::stream).noneMatch(p -> p.address().equals(address));
    }

    /** Returns the peer's entry in the last committed configuration. */
    Optional<Participant> member(ExploredPeer peer) {
        return members().stream().filter(member -> member.id() == peer.id()).findFirst();
    }

    List<Participant> members() {
        return groups().findFirst().orElse(List.of());
    }

    /** Returns whether no membership change is under way. */
    boolean isStable() {
        return groups().map(Set::copyOf).distinct().count() == 1
                && observed.configurationsInForce().stream().allMatch(Configuration::isStable);
    }

    /**
     * Returns the member lists of all configurations that may be in force. A joint configuration contributes both its
     * old and its new list, because a leader needs a majority in each.
     */
    private Stream<List<Participant>> groups() {
        return observed.configurationsInForce().stream()
                .flatMap(configuration -> Stream.of(configuration.current(), configuration.previous()))
                .filter(group -> !group.isEmpty());
    }

    /** Returns whether a majority of the voters is healthy and connected, so that Raft guarantees progress. */
    boolean hasLiveMajority() {
        return hasLiveMajorityWithout(0);
    }

    boolean hasLiveMajorityWithout(long id) {
        return groups().allMatch(group -> isMajority(voters(group), peer -> isHealthy(peer) && peer.id() != id));
    }

    static List<Long> voters(List<Participant> group) {
        return group.stream().filter(Participant::voter).map(Participant::id).toList();
    }

    /**
     * Returns whether a majority of these voters meets the condition. A peer that restarted from an old disk may still
     * stop, so it does not count until it has caught up.
     */
    boolean isMajority(Collection<Long> voters, Predicate<ExploredPeer> condition) {
        long live = peers().stream()
                .filter(peer -> condition.test(peer) && peer.diskState() != DiskState.ROLLED_BACK)
                .filter(peer -> voters.contains(peer.id()))
                .count();
        return Majority.isReached(live, voters.size());
    }

    Optional<ExploredPeer> leader() {
        return peers().stream()
                .filter(peer ->
                        isPresent(peer) && peer.consensus().replica().raft().leadsReady())
                .max(Comparator.comparingLong(
                        peer -> peer.consensus().replica().raft().term()));
    }

    /** Describes the state of all peers in one line, for a failure message. */
    String describe() {
        return peers().stream().map(this::describe).collect(Collectors.joining("; "));
    }

    private String describe(ExploredPeer peer) {
        if (!isPresent(peer)) {
            return peer.name() + (peer.isUp() ? " is cut off" : " is down");
        }
        Replica replica = peer.consensus().replica();
        return peer.name() + " is " + Step.word(replica.role()) + " in term "
                + replica.raft().term() + " at commit " + replica.raft().commit()
                + peer.fault().map(fault -> " with " + Step.word(fault)).orElse("");
    }

    @Override
    public void close() {
        try (network) {
            crash(running());
        }
    }

    /** Crashes peers in parallel, as a power loss would. */
    void crash(List<ExploredPeer> crashing) {
        crashing.stream()
                .map(peer -> CompletableFuture.runAsync(peer::crash, task -> DaemonThreads.start("crash", task)))
                .toList()
                .forEach(CompletableFuture::join);
    }
}

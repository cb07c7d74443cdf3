package io.cairn.chaos.cluster;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.chaos.history.HistoryEntry.PeerStarted;
import io.cairn.client.CairnClient;
import io.cairn.testkit.Await;
import io.cairn.testkit.Network;
import io.cairn.testkit.ServerAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The peers of one run. One thread controls the cluster, and any thread may query it. */
public final class ClusterUnderTest implements AutoCloseable {
    /**
     * How long to wait for the peers to become ready. It allows for three JVMs on two cores that may have other load.
     */
    public static final Duration READY_TIMEOUT = Duration.ofSeconds(120);

    private final Path directory;
    private final Path home;
    private final Network network;
    private final List<String> flags;
    private final List<String> jvmFlags;
    private final @Nullable ClusterTls tls;
    private final List<PeerUnderTest> peers = new CopyOnWriteArrayList<>();
    private final List<PeerUnderTest> retired = new CopyOnWriteArrayList<>();

    /**
     * Creates the cluster without starting it.
     *
     * @param directory the run's directory
     * @param home the directory that contains the scripts directory
     * @param flags flags for every peer
     * @param jvmFlags JVM flags for every peer, in addition to those the script sets
     * @param tls null to disable TLS and authentication for both clients and peers
     */
    public ClusterUnderTest(
            Path directory,
            Path home,
            Network network,
            List<String> flags,
            List<String> jvmFlags,
            @Nullable ClusterTls tls) {
        this.tls = tls;
        this.directory = directory;
        this.home = home;
        this.network = network;
        this.flags = Stream.concat(flags.stream(), tls == null ? Stream.of() : tls.flags().stream())
                .toList();
        this.jvmFlags = List.copyOf(jvmFlags);
        for (ServerAddress address : network.addresses()) {
            peers.add(peer(address));
        }
        configureInitialMembers();
    }

    private void configureInitialMembers() {
        List<String> initialFlags = new ArrayList<>(flags);
        initialFlags.add("--initial-cluster=" + initialCluster());
        peers.forEach(peer -> peer.flags(initialFlags));
    }

    private PeerUnderTest peer(ServerAddress address) {
        return new PeerUnderTest(peers.size() + retired.size() + 1, directory, address, home, jvmFlags, tls);
    }

    /** Returns the current peers, as the value of {@code --initial-cluster}. */
    public String initialCluster() {
        return peers.stream().map(p -> p.name() + "=" + p.peerUrl()).collect(Collectors.joining(","));
    }

    /** Returns the directory that contains each peer's data directory, under the peer's name. */
    public Path directory() {
        return directory;
    }

    public CommandLine cli() {
        return new CommandLine(home, tls == null ? List.of() : tls.rootFlags());
    }

    /** Returns the flag that configures the peers' state machine, or empty if they have none. */
    public Optional<String> stateMachineFlag() {
        return flags.stream().filter(flag -> flag.startsWith(JournalJar.FLAG)).findAny();
    }

    /** Creates a Java client of these peers, as the root user. The caller must close it. */
    public CairnClient connect(List<PeerUnderTest> some, Duration requestTimeout) {
        CairnClient.Builder client = CairnClient.builder(
                some.stream().map(peer -> peer.address().clientUrl()).toList());
        tls().ifPresent(credentials -> credentials.asRoot(client));
        return client.requestTimeout(requestTimeout).build();
    }

    public Network network() {
        return network;
    }

    /** Returns the peers that are members or about to join. */
    public List<PeerUnderTest> peers() {
        return List.copyOf(peers);
    }

    /** Returns the peers that were removed from the cluster. */
    public List<PeerUnderTest> retired() {
        return List.copyOf(retired);
    }

    public List<PeerUnderTest> others(PeerUnderTest without) {
        return peers.stream().filter(p -> p != without).toList();
    }

    /** Returns whether any peer has been started before. */
    public boolean started() {
        return peers.stream().anyMatch(peer -> peer.starts() > 0);
    }

    /** Returns the TLS credentials, or empty if the cluster does not use TLS. */
    public Optional<ClusterTls> tls() {
        return Optional.ofNullable(tls);
    }

    /** Starts the peers for the first time, and waits until all of them are ready. */
    public void start() {
        peers.forEach(PeerUnderTest::start);
        peers.forEach(ClusterUnderTest::awaitReady);
        if (tls != null) {
            tls.enableUsers(peers.get(0).client());
        }
    }

    public static void awaitReady(PeerUnderTest peer) {
        Await.until(peer.name() + " is ready", READY_TIMEOUT, peer::ready);
    }

    /** Returns the ready leader with the highest term. */
    public Optional<PeerUnderTest> leader() {
        PeerUnderTest leader = null;
        long term = -1;
        for (PeerUnderTest peer : peers) {
            Optional<PeerStatusResponse> status = peer.status();
            if (status.isPresent()
                    && status.get().getRole() == Role.LEADER
                    && status.get().getReady()
                    && status.get().getTerm() > term) {
                leader = peer;
                term = status.get().getTerm();
            }
        }
        return Optional.ofNullable(leader);
    }

    public PeerUnderTest awaitLeader() {
        return Await.value("a peer leads", this::leader, Optional::isPresent).orElseThrow();
    }

    /**
     * Waits until all peers are ready and the cluster tolerates a failure. Only then has a wiped peer regained its
     * vote.
     */
    public void awaitFaultTolerant() {
        peers.forEach(ClusterUnderTest::awaitReady);
        Await.until(
                "one failure is tolerated",
                READY_TIMEOUT,
                () -> leader().flatMap(PeerUnderTest::status)
                        .filter(status -> status.getToleratedFailures() > 0)
                        .isPresent());
    }

    /** Adds a peer with its own address, configured to join the cluster, without starting it. */
    public PeerUnderTest joiner() {
        PeerUnderTest joiner = peer(network.allocateAddress());
        configureRejoin(joiner);
        if (hasDisks()) {
            joiner.giveDisk();
        }
        peers.add(joiner);
        return joiner;
    }

    /** Configures the peer to join the existing cluster when it next starts with no data. */
    public void configureRejoin(PeerUnderTest peer) {
        List<String> joining = new ArrayList<>(flags);
        joining.add("--initial-cluster-state=existing");
        joining.add("--initial-cluster=" + initialCluster());
        peer.flags(joining);
    }

    /** Returns whether each peer has a disk of its own. */
    public boolean hasDisks() {
        return peers.stream().allMatch(peer -> peer.disk().isPresent());
    }

    /** Returns all process starts since {@link #clearProcessHistory}, including those of removed peers. */
    public List<PeerStarted> processes() {
        return Stream.concat(peers.stream(), retired.stream())
                .flatMap(peer -> peer.started().stream())
                .toList();
    }

    /** Discards the recorded process starts and exits, so that they do not affect the next run. */
    public void clearProcessHistory() {
        peers.forEach(PeerUnderTest::clearProcessHistory);
        retired.forEach(PeerUnderTest::clearProcessHistory);
    }

    /**
     * Kills all peers and deletes their data. When they next start, they become the initial members of a new cluster.
     */
    public void destroy() {
        peers.forEach(PeerUnderTest::kill);
        peers.forEach(PeerUnderTest::wipe);
        configureInitialMembers();
    }

    /** Kills a peer that is no longer a member and marks it as retired. */
    public void retire(PeerUnderTest peer) {
        peer.kill();
        peers.remove(peer);
        retired.add(peer);
    }

    @Override
    public void close() {
        retired.forEach(PeerUnderTest::close);
        peers.forEach(PeerUnderTest::close);
        network.close();
    }
}

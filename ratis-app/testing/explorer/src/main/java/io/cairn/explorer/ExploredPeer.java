package io.cairn.explorer;

import io.cairn.consensus.Consensus;
import io.cairn.consensus.StartRefusedException;
import io.cairn.server.Peer;
import io.cairn.server.config.ConfigException;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One peer across all its restarts, with the faults that the scenario has injected into it. Use only on the scenario's
 * thread.
 */
final class ExploredPeer {
    /** The state of the peer's disk. It returns to {@link #INTACT} once the peer has recovered from a fault. */
    enum DiskState {
        INTACT,
        EMPTY,
        CORRUPT,
        ROLLED_BACK
    }

    /** The reason why a peer stopped itself or failed to start. */
    record Stop(String message, Throwable cause) {}

    private final String name;
    private final PeerDisk disk;
    private final PortBlock ports;
    private final Duration electionTimeout;
    private final ProxyNetwork network;
    private final ObservedRaftLog observed;
    private final Observations observations;
    private CompletableFuture<Stop> stop = new CompletableFuture<>();
    private @Nullable Peer peer;
    private InjectedFaults injected;
    private DiskState diskState = DiskState.EMPTY;
    private long id;
    private long appliedAtStop;

    ExploredPeer(
            String name,
            Path directory,
            PortBlock ports,
            Duration electionTimeout,
            ProxyNetwork network,
            ObservedRaftLog observed,
            Observations observations) {
        this.name = name;
        this.disk = new PeerDisk(directory.resolve(name));
        this.ports = ports;
        this.electionTimeout = electionTimeout;
        this.network = network;
        this.injected = new InjectedFaults(name, disk, network.narrowLinks(), electionTimeout);
        this.observed = observed;
        this.observations = observations;
    }

    String name() {
        return name;
    }

    /** Returns the member id that the peer had when it last started. */
    long id() {
        return id;
    }

    PeerDisk disk() {
        return disk;
    }

    /** Returns the faults of the current run, or of the last one if the peer is down. */
    InjectedFaults injected() {
        return injected;
    }

    Optional<GrayFailure> fault() {
        return injected.fault();
    }

    void impair(GrayFailure fault) throws IOException {
        injected.begin(fault, Objects.requireNonNull(peer, name + " is down").faults());
    }

    DiskState diskState() {
        return diskState;
    }

    void diskState(DiskState state) {
        diskState = state;
        if (state != DiskState.INTACT) {
            appliedAtStop = 0;
        }
    }

    /**
     * Returns the index that the peer had applied when it last stopped, or 0 if its disk has had a fault since then.
     */
    long appliedAtStop() {
        return appliedAtStop;
    }

    boolean isUp() {
        return peer != null;
    }

    boolean serves() {
        return peer != null && peer.faults().serves();
    }

    ReplicatedStore replicated() {
        return Objects.requireNonNull(peer, name + " is down").faults().replicated();
    }

    Consensus consensus() {
        return replicated().consensus();
    }

    /** Returns why the peer stopped itself or failed to start, if it did. Each stop is returned only once. */
    Optional<Stop> takeStop() {
        Stop found = stop.getNow(null);
        if (found != null) {
            stop = new CompletableFuture<>();
        }
        return Optional.ofNullable(found);
    }

    /** @param clusterFlags the flags that determine whether the peer bootstraps a cluster, and with which peers */
    void start(List<String> clusterFlags) throws IOException {
        CompletableFuture<Stop> stopOfRun = new CompletableFuture<>();
        stop = stopOfRun;
        PeerConfig config = config(clusterFlags);
        injected = new InjectedFaults(name, disk, network.narrowLinks(), electionTimeout);
        ScenarioLog.logAs(name);
        try {
            peer = Peer.start(
                    config,
                    null,
                    injected.metrics(),
                    (what, cause) -> stopOfRun.complete(new Stop(what + ": " + cause.getMessage(), cause)));
            id = consensus().replica().memberId();
            consensus().register(new ApplyObserver(name, replicated(), injected, observed, observations));
            network.connect(name, id);
            observations.count("peers started");
        } catch (StartRefusedException refused) {
            stopOfRun.complete(new Stop(String.valueOf(refused.getMessage()), refused));
        } finally {
            ScenarioLog.logAs(ScenarioLog.EXPLORER);
        }
    }

    private PeerConfig config(List<String> clusterFlags) {
        Stream<String> own = Stream.of(
                "--name=" + name,
                "--data-dir=" + disk.directory(),
                "--listen-peer-urls=" + ports.listening(name).url(),
                "--initial-advertise-peer-urls=" + ports.advertised(name).url(),
                "--election-timeout=" + electionTimeout.toMillis(),
                "--max-learners=" + PortBlock.PEERS_MAX,
                "--memory-limit=256MiB",
                "--disk-warn-bytes=1MiB",
                "--disk-purge-bytes=1MiB",
                "--disk-refuse-bytes=1MiB",
                "--disk-reserve-bytes=0");
        try {
            return PeerConfigReader.readEmbedded(
                    Stream.concat(own, clusterFlags.stream()).toArray(String[]::new),
                    warning -> {},
                    directory -> Optional.empty());
        } catch (ConfigException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    CompletableFuture<?> reloadMachine() {
        return Objects.requireNonNull(peer, name + " is down").faults().reloadMachine();
    }

    void stop() {
        end(Peer::close);
    }

    void crash() {
        network.disconnect(name);
        end(Peer::halt);
    }

    private void end(Consumer<Peer> how) {
        Peer running = peer;
        if (running == null) {
            return;
        }
        ReplicatedStore stopping = replicated();
        long clusterId = stopping.consensus().replica().clusterId();
        long applied = stopping.consensus().replica().appliedIndex().get();
        appliedAtStop = Math.max(appliedAtStop, applied);
        peer = null;
        injected.end();
        try {
            how.accept(running);
        } finally {
            network.disconnect(name);
        }
        Await.until(name + " has released its files", stopping.store()::isReleased);
        // The files are checked now, because the next start may discard a Raft log that contradicts the snapshot.
        observed.checkFiles(name, disk.raftLog(clusterId, applied), applied);
    }
}

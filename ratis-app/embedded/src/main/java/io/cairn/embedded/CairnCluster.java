package io.cairn.embedded;

import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.server.PeerFaults;
import io.cairn.statemachine.StateMachine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A complete cluster inside this JVM, on free loopback ports, for tests, demos and development. Peers are named n1, n2
 * and so on. Methods that take a name throw {@link IllegalArgumentException} unless it names a running peer. The
 * exceptions are {@link #start(String)} and {@link #wipe}, which require a stopped peer. Several clusters can run
 * concurrently. Thread-safe.
 *
 * <p>With Logback or slf4j-simple, a cluster sets the logger {@code org.apache.ratis} to WARN, unless a level is
 * already configured for that logger.
 *
 * <pre>{@code
 * try (CairnCluster cluster = CairnCluster.start(3)) {
 *     cluster.client().kv().put("greeting", "hello");
 *     cluster.stop(cluster.leader());
 *     cluster.client().kv().get("greeting");
 * }
 * }</pre>
 */
public final class CairnCluster implements AutoCloseable {
    /**
     * How long to wait for peers to become ready or to elect a leader. Startup takes a second or two, but far longer on
     * a loaded machine.
     */
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(2);

    private final Builder builder;
    private final Path directory;
    private final LoopbackPorts ports = new LoopbackPorts();
    private final Map<String, Map<String, String>> addresses;
    private final Map<String, CairnPeer> running = new TreeMap<>();
    private final CairnClient client;

    /** The member IDs of the peers that are isolated or paused. */
    private final Set<Long> isolated = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    private CairnCluster(Builder builder, Path directory) {
        this.builder = builder;
        this.directory = directory;
        this.addresses = ClusterAddresses.in(
                directory,
                IntStream.rangeClosed(1, builder.peers).mapToObj(i -> "n" + i).toList(),
                ports);
        this.client = CairnClient.connect(endpoints().toArray(String[]::new));
    }

    /** Starts a new cluster and waits until it is ready. Its files are deleted on close. */
    public static CairnCluster start(int peers) {
        return builder().peers(peers).start();
    }

    /** Returns a builder for a cluster with custom settings. */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Returns the {@code host:port} endpoints of all peers, including stopped peers. Any Cairn or etcd client can use
     * them.
     */
    public List<String> endpoints() {
        return addresses.values().stream()
                .map(urls ->
                        Objects.requireNonNull(urls.get(LoopbackPorts.CLIENT)).replace("http://", ""))
                .toList();
    }

    /** Returns a shared client that is configured with all peers. Closing the cluster closes this client. */
    public CairnClient client() {
        return client;
    }

    /** Returns the names of the running peers. */
    public synchronized List<String> running() {
        return List.copyOf(running.keySet());
    }

    /** Returns the running peer with this name, or throws {@link IllegalArgumentException} if there is none. */
    public synchronized CairnPeer peer(String name) {
        CairnPeer peer = running.get(name);
        if (peer == null) {
            throw new IllegalArgumentException(name + " is not running; running peers: " + running.keySet());
        }
        return peer;
    }

    /**
     * Returns the leader's name, ignoring isolated and paused peers. If there is no leader, this method waits for an
     * election.
     *
     * @throws IllegalStateException if no leader is elected within two minutes, or if the cluster is closed
     */
    public String leader() throws InterruptedException {
        long began = System.nanoTime();
        while (System.nanoTime() - began < READY_TIMEOUT.toNanos()) {
            requireOpen();
            for (CairnPeer peer : peers()) {
                if (peer.isLeader() && peer.isReady() && isReachable(peer)) {
                    return peer.name();
                }
            }
            Thread.sleep(1);
        }
        throw new IllegalStateException("no leader was elected; running peers: " + running());
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
    }

    private synchronized List<CairnPeer> peers() {
        return List.copyOf(running.values());
    }

    private boolean isReachable(CairnPeer peer) {
        return peer.stopReason().isEmpty() && !isolated.contains(peer.id());
    }

    /**
     * Submits a command through a running peer that is not isolated. See {@link CairnPeer#submit}.
     *
     * @throws IllegalStateException if there is no such peer
     */
    public CompletableFuture<Bytes> submit(Bytes command) {
        return peers().stream()
                .filter(this::isReachable)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no running peer is reachable"))
                .submit(command);
    }

    /** Stops a peer. Its files are kept, so that it can be started again. */
    public void stop(String name) {
        CairnPeer peer;
        synchronized (this) {
            peer = peer(name);
            running.remove(name);
        }
        end(peer);
    }

    /**
     * Stops a peer. An isolated peer is halted, because a graceful close would wait in vain for a successor and for its
     * clients.
     */
    private void end(CairnPeer peer) {
        if (isolated.contains(peer.id())) {
            peer.halt();
            isolated.remove(peer.id());
        } else {
            peer.close();
        }
    }

    /**
     * Simulates a crash of a peer. Connections break, in-flight calls get no response, and leadership is not
     * transferred. The peer takes no snapshot and loses what its store held in memory, so {@link #start(String)}
     * replays the Raft log.
     */
    public void kill(String name) {
        isolate(name);
        stop(name);
    }

    /**
     * Simulates a network partition between a peer and all other peers, until {@link #heal} is called. Clients can
     * still reach the peer.
     */
    public void isolate(String name) {
        isolated.add(peer(name).id());
    }

    /**
     * Isolates a peer and stops it from responding to clients, until {@link #heal} is called. Connections stay open and
     * pending requests are served afterwards, as after a long GC pause. The peer's timers keep running.
     */
    public void pause(String name) {
        peer(name).faults().silence(true);
        isolate(name);
    }

    /**
     * Simulates a full disk on a peer until {@link #heal} is called, and waits for the peer to notice. No space is
     * actually used. Once a majority of disks are full, writes soon fail with NO_SPACE.
     */
    public void fillDisk(String name) throws InterruptedException {
        PeerFaults faults = peer(name).faults();
        faults.fillDisk(true);
        long began = System.nanoTime();
        while (!faults.isDiskFull()) {
            if (System.nanoTime() - began > READY_TIMEOUT.toNanos()) {
                throw new IllegalStateException(name + " did not notice its full disk");
            }
            Thread.sleep(1);
        }
    }

    /**
     * Reverts {@link #isolate}, {@link #pause} and {@link #fillDisk} for a peer. This method does not wait for the peer
     * to catch up.
     */
    public void heal(String name) {
        CairnPeer peer = peer(name);
        isolated.remove(peer.id());
        peer.faults().silence(false);
        peer.faults().fillDisk(false);
    }

    /**
     * Advances a peer's lease clock. Leases that become due expire shortly afterwards, along with their locks and
     * leaderships. Only the {@link #leader} tracks lease expiry. Other timers are unaffected.
     *
     * @param time how far to advance the clock, in whole milliseconds. It must not be negative.
     */
    public void advanceClock(String name, Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("the time must not be negative: " + time);
        }
        peer(name).faults().advanceClock(time);
    }

    /**
     * Deletes a stopped peer's files, which simulates the loss of its disk. When the peer restarts, it recovers all
     * data from the other peers.
     *
     * @throws IllegalStateException if the peer is running
     */
    public synchronized void wipe(String name) {
        addresses(name);
        if (running.containsKey(name)) {
            throw new IllegalStateException(name + " is running; stop it first");
        }
        delete(directory.resolve(name));
    }

    /** Starts a stopped peer and waits until it has caught up. */
    public void start(String name) throws InterruptedException {
        begin(name).awaitReady(READY_TIMEOUT);
    }

    private Map<String, String> addresses(String name) {
        Map<String, String> own = addresses.get(name);
        if (own == null) {
            throw new IllegalArgumentException(name + " is not one of " + addresses.keySet());
        }
        return own;
    }

    private synchronized CairnPeer begin(String name) {
        requireOpen();
        RatisLogging.limitToWarnings();
        Map<String, String> own = addresses(name);
        if (running.containsKey(name)) {
            throw new IllegalArgumentException(name + " is already running");
        }
        CairnPeer.Builder peer = CairnPeer.builder(name, directory.resolve(name));
        own.forEach(peer::setting);
        peer.setting(
                "initial-cluster",
                addresses.entrySet().stream()
                        .map(one -> one.getKey() + "=" + one.getValue().get(LoopbackPorts.PEER))
                        .collect(Collectors.joining(",")));
        builder.settings.forEach(peer::setting);
        if (builder.userData != null) {
            peer.stateMachine(builder.userData.get());
        }
        CairnPeer started = peer.start();
        started.faults().refuse(sender -> isolated.contains(sender) || isolated.contains(started.id()));
        running.put(name, started);
        return started;
    }

    /**
     * Stops all peers and closes the shared client. The peers stop in parallel, because no peer has to take over
     * leadership. This method is idempotent.
     */
    @Override
    public void close() {
        closed = true;
        ports.close();
        client.close();
        // Files that are about to be deleted need no last snapshot.
        Consumer<CairnPeer> end = builder.directory == null ? CairnPeer::halt : this::end;
        CompletableFuture.allOf(peers().stream()
                        .map(peer ->
                                CompletableFuture.runAsync(() -> end.accept(peer), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
        synchronized (this) {
            running.clear();
        }
        if (builder.directory == null) {
            delete(directory);
        }
    }

    private static void delete(Path directory) {
        try {
            DurableFiles.delete(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    /** A builder for a {@link CairnCluster}. Not thread-safe. */
    public static final class Builder {
        /**
         * The settings for all peers. The default election timeout is short, because that speeds up tests and peers in
         * one JVM rarely miss heartbeats. By default, no disk space is reserved for recovering from a full disk,
         * because tests do not need it.
         */
        private final Map<String, String> settings =
                new LinkedHashMap<>(Map.of("election-timeout", "500ms", "disk-reserve-bytes", "0"));

        private int peers = 1;
        private @Nullable Path directory;
        private @Nullable Supplier<? extends StateMachine> userData;

        private Builder() {}

        /**
         * Sets the number of peers. The default is 1. A cluster of three peers stays available while one peer is
         * stopped.
         */
        public Builder peers(int count) {
            if (count < 1) {
                throw new IllegalArgumentException("a cluster needs at least one peer: " + count);
            }
            this.peers = count;
            return this;
        }

        /**
         * Sets the data directory. A cluster restarted on it keeps its data and addresses, and must have the same
         * number of peers. The default is a temporary directory that is deleted on close.
         */
        public Builder dataDirectory(Path data) {
            this.directory = data;
            return this;
        }

        /** Applies a setting to all peers. See {@link CairnPeer.Builder#setting}. */
        public Builder setting(String name, String value) {
            settings.put(name, value);
            return this;
        }

        /**
         * Sets one state machine instance, which all peers share and call concurrently. See
         * {@link CairnPeer.Builder#stateMachine}.
         */
        public Builder stateMachine(StateMachine machine) {
            return stateMachine(() -> machine);
        }

        /**
         * Sets a factory for the state machine. Each peer gets a new instance whenever it starts, as it would in a
         * separate process.
         */
        public Builder stateMachine(Supplier<? extends StateMachine> machines) {
            this.userData = machines;
            return this;
        }

        /**
         * Starts the cluster and waits until it is ready.
         *
         * @throws IllegalArgumentException if a setting is invalid
         * @throws IllegalStateException if the cluster cannot start. The message contains the reason.
         */
        public CairnCluster start() {
            CairnCluster cluster = new CairnCluster(this, directory == null ? temporary() : directory);
            try {
                List<CairnPeer> begun =
                        cluster.addresses.keySet().stream().map(cluster::begin).toList();
                for (CairnPeer peer : begun) {
                    peer.awaitReady(READY_TIMEOUT);
                }
                return cluster;
            } catch (InterruptedException e) {
                cluster.close();
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted while the cluster started", e);
            } catch (RuntimeException | Error e) {
                cluster.close();
                throw e;
            }
        }

        private static Path temporary() {
            try {
                return Files.createTempDirectory("cairn");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}

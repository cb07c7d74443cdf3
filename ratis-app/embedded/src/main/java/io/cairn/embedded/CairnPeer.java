package io.cairn.embedded;

import com.codahale.metrics.MetricRegistry;
import io.cairn.client.CairnException;
import io.cairn.client.Sequenced;
import io.cairn.client.internal.Results;
import io.cairn.common.Bytes;
import io.cairn.common.HostPort;
import io.cairn.common.Request;
import io.cairn.common.concurrent.AsyncCalls;
import io.cairn.common.concurrent.CallbackExecutor;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.propose.ProposalLimits;
import io.cairn.server.Peer;
import io.cairn.server.PeerFaults;
import io.cairn.server.config.ConfigException;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.statemachine.StateMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A peer embedded in this JVM, with the same files and settings as one started by {@code scripts/start-peer.sh}. It
 * opens only the ports that its settings name, and keeps the JVM running until it is closed or stops. Thread-safe.
 *
 * <pre>{@code
 * CairnPeer peer = CairnPeer.builder("n1", Path.of("data/n1"))
 *         .setting("initial-cluster", "n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380")
 *         .setting("listen-peer-urls", "http://10.0.0.1:2380")
 *         .stateMachine(new Accounts())
 *         .start();
 * }</pre>
 */
public final class CairnPeer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CairnPeer.class);
    private static final long POLL_INTERVAL_MILLIS = 10;

    private final PeerConfig config;
    private final Peer peer;
    private final MirroredRegistry metrics;
    private final PeerLifecycle lifetime;
    private final AsyncCalls calls;
    private final MachineCalls submits;
    private final MachineCalls queries;
    private volatile boolean closed;

    private CairnPeer(PeerConfig config, Peer peer, MirroredRegistry metrics, PeerLifecycle lifetime) {
        this.config = config;
        this.peer = peer;
        this.metrics = metrics;
        this.lifetime = lifetime;
        this.calls = new AsyncCalls(
                new CallbackExecutor("cairn-" + name() + "-callback"),
                ProposalLimits.REQUEST_TIMEOUT,
                MachineCalls::closed);
        this.submits = MachineCalls.submits(metrics, calls);
        this.queries = MachineCalls.queries(metrics, calls);
    }

    /**
     * Returns a builder for a peer.
     *
     * @param name the peer's name, unique within the cluster
     * @param data the data directory, created if missing. Keep it for as long as the peer belongs to the cluster.
     */
    public static Builder builder(String name, Path data) {
        return new Builder(name, data);
    }

    /** Returns this peer's member name. */
    public String name() {
        return config.consensus().name();
    }

    /**
     * Returns this peer's client endpoints as {@code host:port}. The list is empty unless {@code listen-client-urls} is
     * set.
     */
    public List<String> endpoints() {
        return config.api().clients().listen().stream().map(HostPort::hostPort).toList();
    }

    /**
     * Returns the registry that contains this peer's metrics. This is the registry passed to {@link Builder#metrics},
     * or else one that the peer has created. The peer removes its metrics from the registry when it closes.
     */
    public MetricRegistry metrics() {
        return metrics.mirror();
    }

    /** Returns whether this peer has caught up and serves requests. Returns false once the peer is closed. */
    public boolean isReady() {
        return !lifetime.isOver() && peer.info().status().getReady();
    }

    /** Returns the reason why this peer stopped itself, or empty if it has not done so. See {@link Builder#onStop}. */
    public Optional<String> stopReason() {
        return lifetime.stopReason();
    }

    /** Returns whether this peer is the leader, as far as it knows. Returns false once the peer is closed. */
    public boolean isLeader() {
        return !lifetime.isOver() && peer.leadingTerm() != 0;
    }

    /**
     * Waits until this peer {@link #isReady}. Bootstrapping a new cluster requires all of its initial members.
     *
     * @throws IllegalStateException if this peer is closed, has stopped, or is not ready in time. The message contains
     *     the reason.
     */
    public void awaitReady(Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        while (!isReady()) {
            if (lifetime.isOver()) {
                throw new IllegalStateException(
                        name() + stopReason().map(why -> " stopped: " + why).orElse(" is closed"));
            }
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new IllegalStateException(name() + " is not ready after " + timeout + ": it "
                        + peer.info().status().getReason());
            }
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        }
    }

    /**
     * Replicates a command, which every peer's {@link StateMachine} applies in Raft log order. The command is applied
     * once, even across leader changes, and requires no permission. Its size is limited by {@code max-request-bytes},
     * which defaults to 1.5 MiB. While the cluster is still activating the state machine, the command first waits for
     * up to 7 seconds.
     *
     * <p>On failure, the future completes with a {@link CairnException} within about 7 seconds. If the state machine
     * rejected the command, the kind is REJECTED and the message is the reason. If the state machine threw anything
     * else, the kind is MACHINE_FAILED and the cause is what it threw. {@link CairnException#applied} indicates whether
     * it is safe to submit the command again.
     *
     * <p>Callbacks never run on the peer's own threads, so they may block, call the peer and close it.
     *
     * @return a future for the result of the local state machine
     */
    public CompletableFuture<Bytes> submit(Bytes command) {
        return submits.run(() -> open().submit(command));
    }

    /**
     * Like {@link #submit(Bytes)}, but takes a typed command and decodes its result. If the result cannot be decoded,
     * the future fails with INTERNAL, and {@link CairnException#applied} is YES.
     */
    public <R> CompletableFuture<R> submit(Request<R> command) {
        Bytes encoded = command.encoded();
        return submits.run(
                () -> open().submit(encoded), applied -> Results.ofCommand(applied.result(), command::decodeResult));
    }

    /**
     * Like {@link #submit(Request)}, but also returns the sequence number of the last record that the command appended.
     */
    public <R> CompletableFuture<Sequenced<R>> submitSequenced(Request<R> command) {
        Bytes encoded = command.encoded();
        return submits.run(
                () -> open().submit(encoded),
                applied -> new Sequenced<>(
                        Results.ofCommand(applied.result(), command::decodeResult), applied.sequence()));
    }

    /** Like {@link #query(Bytes)}, but takes a typed query and decodes its result. */
    public <R> CompletableFuture<R> query(Request<R> query) {
        Bytes encoded = query.encoded();
        return queries.run(() -> open().query(encoded), answered -> query.decodeResult(answered.result()));
    }

    /**
     * Runs {@link StateMachine#query} on this peer, once the peer has applied every command that was acknowledged
     * before this call. The query requires a majority, but writes nothing to the Raft log.
     *
     * @return a future that completes and fails like the result of {@link #submit(Bytes)}
     */
    public CompletableFuture<Bytes> query(Bytes query) {
        return queries.run(() -> open().query(query));
    }

    /**
     * Like {@link #query(Bytes)}, but runs on this peer's current local state. The query needs no other peer, and its
     * result may be arbitrarily stale.
     */
    public CompletableFuture<Bytes> querySerializable(Bytes query) {
        return queries.run(() -> open().querySerializable(query, null));
    }

    /**
     * Like {@link #querySerializable(Bytes)}, but fails with UNAVAILABLE unless this peer can prove that it has every
     * command that was acknowledged more than {@code maxStaleness} ago.
     */
    public CompletableFuture<Bytes> querySerializable(Bytes query, Duration maxStaleness) {
        return queries.run(() -> open().querySerializable(query, maxStaleness));
    }

    private Peer open() {
        if (closed) {
            throw new UnavailableException(UnavailableException.Reason.STOPPED);
        }
        return peer;
    }

    /**
     * Shuts down the peer gracefully. The peer rejects new calls, and waits until the commands in flight have completed
     * and their callbacks have returned. It then transfers leadership and releases its threads, ports and files. This
     * method is idempotent, and a callback may call it.
     */
    @Override
    public void close() {
        boolean interrupted = Thread.interrupted();
        lifetime.end();
        lifetime.awaitResignation();
        calls.drain();
        end(peer::close);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops abruptly, as if the process had crashed. */
    void halt() {
        lifetime.end();
        end(peer::halt);
    }

    private synchronized void end(Runnable how) {
        if (!closed) {
            closed = true;
            try (metrics) {
                how.run();
            } finally {
                lifetime.release();
            }
        }
    }

    PeerFaults faults() {
        return peer.faults();
    }

    long id() {
        return peer.info().memberId();
    }

    /** A builder for a {@link CairnPeer}. Not thread-safe. */
    public static final class Builder {
        private final Map<String, String> settings = new LinkedHashMap<>();
        private @Nullable StateMachine stateMachine;
        private @Nullable MetricRegistry registry;
        private Consumer<Boolean> onLeadership = leads -> {};
        private Consumer<String> onStop = why -> {};

        private Builder(String name, Path data) {
            settings.put("name", name);
            settings.put("data-dir", data.toString());
            long heap = Runtime.getRuntime().maxMemory();
            settings.put("memory-limit", String.valueOf(MemoryPlan.limitInSharedHeap(heap)));
        }

        /**
         * Sets one of the flags listed by {@code scripts/start-peer.sh --help}.
         *
         * @param name the flag's name, without leading dashes
         */
        public Builder setting(String name, String value) {
            settings.put(name, value);
            return this;
        }

        /**
         * Sets the state machine for commands and queries. It must be the same on all peers of a cluster. The peer does
         * not start if the state machine keeps state in a field; see {@link StateMachine}.
         */
        public Builder stateMachine(StateMachine machine) {
            this.stateMachine = machine;
            return this;
        }

        /**
         * Sets the registry in which the peer's metrics appear, under {@code cairn.<name>}, until the peer is closed.
         * Peers with different names can share a registry.
         */
        public Builder metrics(MetricRegistry registry) {
            this.registry = registry;
            return this;
        }

        /**
         * Sets a listener that receives true when this peer has become the leader, and false when it no longer is. The
         * two values alternate. Closing a leader waits up to 5 seconds for the listener's last call before transferring
         * leadership. A leader that is partitioned from the majority notices only after about two election timeouts,
         * when another peer may already be the leader. For mutual exclusion, use a lock and its guard.
         *
         * <p>Listeners run one at a time on a dedicated thread, where they may block and call the peer. Exceptions that
         * they throw are logged.
         */
        public Builder onLeadership(Consumer<Boolean> listener) {
            this.onLeadership = listener;
            return this;
        }

        /**
         * Sets a listener that receives the reason when the peer stops itself. For example, a peer stops if its disk is
         * lost, its files are corrupt, or it is removed from the cluster. It also stops if the state machine replays a
         * command with a different effect, or if the cluster continues from the data of another peer. The listener runs
         * on the same thread as the {@link #onLeadership} listener, once the peer has closed itself or has tried to
         * close for 30 seconds.
         */
        public Builder onStop(Consumer<String> listener) {
            this.onStop = listener;
            return this;
        }

        /**
         * Starts the peer, which then contacts the other peers. Use {@link CairnPeer#awaitReady} to wait until it
         * serves requests.
         *
         * @throws IllegalArgumentException if a setting is invalid. The message names the setting.
         * @throws IllegalStateException if the peer cannot start. The message explains why, and what to do.
         */
        public CairnPeer start() {
            String[] flags = settings.entrySet().stream()
                    .map(setting -> "--" + setting.getKey() + "=" + setting.getValue())
                    .toArray(String[]::new);
            try {
                PeerConfig config = PeerConfigReader.readEmbedded(flags, LOG::warn, DataDirectory::persistedSettings);
                return start(config);
            } catch (ConfigException e) {
                throw new IllegalArgumentException(e.getMessage(), e);
            } catch (StartRefusedException e) {
                throw new IllegalStateException(e.getMessage(), e);
            }
        }

        private CairnPeer start(PeerConfig config) throws StartRefusedException {
            var metrics = new MirroredRegistry(
                    Objects.requireNonNullElseGet(registry, MetricRegistry::new),
                    config.consensus().name());
            var lifetime = new PeerLifecycle(config.consensus().name(), onLeadership, onStop);
            try {
                Peer peer = Peer.start(config, stateMachine, metrics, lifetime);
                CairnPeer started = new CairnPeer(config, peer, metrics, lifetime);
                lifetime.begin(peer::leadingTerm, started::halt);
                return started;
            } catch (StartRefusedException | RuntimeException | Error e) {
                metrics.close();
                throw e;
            }
        }
    }
}

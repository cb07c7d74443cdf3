package io.cairn.chaos.load;

import com.google.protobuf.ByteString;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** All clients of a run, each on a thread of its own. */
public final class Workload implements AutoCloseable {
    /** Recorded as the peer name when a request may have gone to any peer. */
    public static final String ANY_PEER = "any";

    /**
     * The number of key-value clients. It does not depend on the cluster size, because more clients would only compete
     * for the same CPU.
     */
    private static final int KV_CLIENTS = 8;

    /** The minimum number of clients that are not pinned to a peer. */
    private static final int MOVING_MIN = 2;

    /** Client numbers that make the non-KV clients easy to recognize in a history. */
    private static final int LEASE_CLIENT = 100;

    private static final int COMPACTING_CLIENT = 101;
    private static final int FIRST_LOCAL_READER = 110;
    private static final int FIRST_WATCHER = 200;

    /**
     * The number of revisions that {@code awaitWritesAfter} waits for. It is enough to change most of the keys in use.
     */
    private static final int SOME_WRITES = 100;

    private static final Duration WRITES_TIMEOUT = Duration.ofSeconds(120);
    private static final Duration PAUSE_POLL_INTERVAL = Duration.ofMillis(50);
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    private final Supplier<List<PeerUnderTest>> peers;
    private final int size;
    private final Recorder recorder;
    private final Random random;
    private final List<Actor> writing = new ArrayList<>();
    private final List<Watcher> watching = new ArrayList<>();
    private final List<Actor> reading = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "client");
        thread.setDaemon(true);
        return thread;
    });
    private final AtomicInteger writers = new AtomicInteger();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private volatile boolean cancelled;
    private volatile boolean wanted = true;
    private volatile boolean open = true;
    private volatile boolean paused;
    private volatile boolean compacting = true;

    Workload(Supplier<List<PeerUnderTest>> peers, long seed, Recorder recorder) {
        this.peers = peers;
        this.size = peers.get().size();
        this.recorder = recorder;
        this.random = new Random(seed);
    }

    /**
     * Creates a workload of all request types, at the rate that the cluster can serve.
     *
     * @param peers supplies the current peers, whose initial number determines how many get dedicated clients
     * @param seed the seed from which each client's random generator is derived
     */
    public static Workload everything(Supplier<List<PeerUnderTest>> peers, long seed, Recorder recorder) {
        Workload workload = new Workload(peers, seed, recorder);
        workload.addClients();
        workload.addWatchers();
        workload.writing.add(
                new Compactor(COMPACTING_CLIENT, peers, workload.numbers(), workload::compactable, recorder));
        return workload;
    }

    /**
     * Creates a light, steady workload for measuring downtime. It consists of a {@link Prober} and the clients that
     * must never fail.
     */
    public static Workload probes(Supplier<List<PeerUnderTest>> peers, long seed, Recorder recorder) {
        Workload workload = new Workload(peers, seed, recorder);
        workload.addLocalReaders(new SharedKeys());
        workload.writing.add(new Prober(peers.get(), recorder));
        List<PeerUnderTest> endpoints = peers.get();
        for (int i = 0; i < workload.size; i++) {
            workload.addWatcher(new Watcher.Kind(-1, false, true), () -> endpoints);
        }
        for (int peer = 0; peer <= workload.size; peer++) {
            workload.addWatcher(new Watcher.Kind(peer, true));
        }
        return workload;
    }

    private void addClients() {
        SharedKeys keys = new SharedKeys();
        GrantedLeases leases = new GrantedLeases();
        int staying = (KV_CLIENTS - MOVING_MIN) / size * size;
        for (int i = 0; i < KV_CLIENTS; i++) {
            int home = i < staying ? i % size : -1;
            boolean reader = home >= 0 && i >= size;
            writing.add(new KvClient(i, new KvClient.Kind(home, reader), peers, numbers(), keys, leases, recorder));
        }
        writing.add(new LeaseClient(LEASE_CLIENT, peers, numbers(), leases, recorder));
        addLocalReaders(keys);
    }

    /** Adds a local reader for each peer, and one for a peer that joins later. */
    private void addLocalReaders(SharedKeys keys) {
        for (int home = 0; home <= size; home++) {
            writing.add(new LocalReader(FIRST_LOCAL_READER + home, home, peers, numbers(), keys, recorder));
        }
    }

    /**
     * Adds the watchers. The first watcher moves between peers and sees every event. Each peer also gets a steady
     * watcher, which resumes where it left off, and a restarting watcher (see {@link Watcher}). One more restarting
     * watcher covers a joining peer.
     */
    private void addWatchers() {
        addWatcher(new Watcher.Kind(-1, false));
        for (int peer = 0; peer < size; peer++) {
            addWatcher(new Watcher.Kind(peer, false));
            addWatcher(new Watcher.Kind(peer, true));
        }
        addWatcher(new Watcher.Kind(size, true));
    }

    private void addWatcher(Watcher.Kind kind) {
        addWatcher(kind, peers);
    }

    private void addWatcher(Watcher.Kind kind, Supplier<List<PeerUnderTest>> of) {
        watching.add(new Watcher(FIRST_WATCHER + watching.size(), kind, of, numbers(), recorder));
    }

    private Random numbers() {
        return new Random(random.nextLong());
    }

    /** Adds clients that run until {@link #stopWriting}, and others that run until {@link #close}. */
    void add(List<Actor> clients, List<? extends Actor> readers) {
        writing.addAll(clients);
        reading.addAll(readers);
    }

    public void start() {
        watching.forEach(watcher -> threads.execute(() -> repeat(watcher, () -> open)));
        reading.forEach(reader -> threads.execute(() -> repeat(reader, () -> open)));
        for (Actor actor : writing) {
            writers.incrementAndGet();
            threads.execute(() -> {
                try {
                    repeat(actor, () -> wanted);
                } finally {
                    writers.decrementAndGet();
                }
            });
        }
        Set<PeerUnderTest> requested = ConcurrentHashMap.newKeySet();
        for (int peer = 0; peer < size; peer++) {
            Sampler sampler = new Sampler(peer, peers, requested, recorder);
            threads.execute(() -> repeat(sampler, () -> open));
        }
    }

    private void repeat(Actor actor, BooleanSupplier keepRunning) {
        try (actor) {
            while (keepRunning.getAsBoolean()) {
                Duration rest = paused && writing.contains(actor) ? PAUSE_POLL_INTERVAL : actor.act();
                if (!rest.isNegative()) {
                    Await.pause(rest);
                }
            }
        } catch (RuntimeException | Error e) {
            if (!cancelled) {
                violations.add("client: " + actor.getClass().getSimpleName() + " failed: " + e);
                // The thread's uncaught exception handler prints the stack trace.
                throw e;
            }
        }
    }

    /** Returns a violation for each client that threw an exception. The list is complete after {@link #close}. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    public Recorder recorder() {
        return recorder;
    }

    /** Returns the revision up to which the first watcher has seen every event. */
    private long watchedRevision() {
        return watching.get(0).next() - 1;
    }

    private long compactable() {
        long watchedRevision = watchedRevision();
        return compacting ? watchedRevision : 0;
    }

    /**
     * Allows or suspends compaction. While it is suspended, no revision that is created after this call is compacted.
     */
    public void allowCompaction(boolean allowed) {
        compacting = allowed;
    }

    /** Waits until clients have created some revisions after this one, and the history has all their events. */
    public void awaitWritesAfter(long revision) {
        Await.until(
                "a watcher sees writes after revision " + revision,
                WRITES_TIMEOUT,
                () -> watchedRevision() >= revision + SOME_WRITES);
    }

    /** Counts the operations acknowledged during the next second. */
    public long operationsPerSecond() {
        long before = recorder.acknowledged();
        Await.pause(SECOND);
        return recorder.acknowledged() - before;
    }

    /** Returns the prefix of the keys that only a few clients use, for checks that depend on that. */
    public static ByteString registers() {
        return SharedKeys.registers();
    }

    /** Stops sending requests and waits for those in flight. Watches keep running. */
    public void stopWriting() {
        wanted = false;
        Await.until("every client has its last response", STOP_TIMEOUT, () -> writers.get() == 0);
    }

    /** Returns the longest time that a lease lives without being renewed. */
    public static Duration leaseTtlMax() {
        return LeaseClient.TTL_MAX;
    }

    /** Returns whether every watcher, except the restarting ones, has received all events up to this revision. */
    public boolean watchedUpTo(long revision) {
        return watching.stream().filter(Watcher::wantsAll).allMatch(watcher -> watcher.next() > revision);
    }

    @Override
    public void close() {
        wanted = false;
        open = false;
        threads.shutdown();
        try {
            if (!threads.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                cancel();
            }
        } catch (InterruptedException e) {
            cancel();
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the clients. Their exceptions are expected from now on. */
    private void cancel() {
        cancelled = true;
        threads.shutdownNow();
    }

    /** A task that repeats on its own thread until the workload ends. */
    interface Actor extends AutoCloseable {
        /** Runs one iteration and returns the delay before the next. */
        Duration act();

        @Override
        void close();
    }

    /** Sets whether the clients that write send no further requests. Watchers and subscribers continue. */
    public void pause(boolean on) {
        paused = on;
    }
}

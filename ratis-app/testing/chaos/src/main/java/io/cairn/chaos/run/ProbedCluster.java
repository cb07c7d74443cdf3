package io.cairn.chaos.run;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault;
import io.cairn.chaos.fault.FaultContext;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry.WatchClosed;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.load.Recorder;
import io.cairn.chaos.load.StoreReset;
import io.cairn.chaos.load.Workload;
import io.cairn.testkit.Await;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;

/** A cluster of stock Cairn peers or etcd members whose downtime is measured during faults. Not thread-safe. */
final class ProbedCluster implements AutoCloseable {
    private static final Duration BEFORE = Duration.ofSeconds(3);
    private static final Duration AFTER = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final RunDirectory files;
    private final ClusterUnderTest cluster;
    private final Random random;

    /** Starts the peers, each on its own small disk if this machine supports that. */
    ProbedCluster(SystemUnderTest system, Network network, Options options) throws IOException {
        this.random = new Random(options.seed());
        Path directory = options.directory().resolve("probed-" + system);
        files = RunDirectory.make(directory);
        cluster =
                new ClusterUnderTest(directory, system.home(options.home()), network, Plan.SMALL_DISK, List.of(), null);
        if (LossyDisk.isSupported()) {
            cluster.peers().forEach(PeerUnderTest::giveDisk);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "abandon"));
        cluster.start();
    }

    /**
     * Injects the fault and returns the downtime that clients saw.
     *
     * @param broken receives the violations
     * @throws Await.Overdue if the cluster does not recover
     */
    LongestPause inject(Fault fault, List<String> broken) {
        cluster.clearProcessHistory();
        Set<String> endpoints =
                cluster.peers().stream().map(PeerUnderTest::name).collect(Collectors.toSet());
        Recorder recorder = StoreReset.wipe(cluster.peers(), peer -> {});
        LongestPause pause;
        Workload probes = Workload.probes(cluster::peers, random.nextLong(), recorder);
        try (probes) {
            probes.start();
            Await.until("a probe succeeds", TIMEOUT, () -> recorder.acknowledged() > 0);
            Await.pause(BEFORE);
            long from = System.nanoTime();
            fault.inject(new FaultContext(
                    cluster, () -> probes, random, files::log, step -> {}, corrupted -> {}, broken::add));
            Await.until("every peer runs and is ready", ClusterUnderTest.READY_TIMEOUT, this::supervise);
            cluster.awaitFaultTolerant();
            Await.pause(AFTER);
            pause = LongestPause.of(recorder.history(), from, System.nanoTime());
            probes.stopWriting();
            Await.until("every watch has received all events", TIMEOUT, () -> probes.watchedUpTo(recorder.revision()));
        } finally {
            broken.addAll(probes.violations());
        }
        cluster.processes().forEach(recorder::record);
        History history = recorder.history();
        broken.addAll(Guarantees.broken(history, false));
        // As in etcd, a peer that has no leader for several election timeouts must cancel watches that require one.
        if (!fault.isLasting()) {
            broken.addAll(endedWatches(history, endpoints));
        }
        return pause;
    }

    /**
     * Returns a violation for each watch that was closed permanently. It ignores a joining learner, which rejects
     * watches as in etcd, because the clients of other peers are never sent there.
     */
    private static List<String> endedWatches(History history, Set<String> endpoints) {
        Set<Long> streams = history.all(WatchOpened.class).stream()
                .filter(opened -> endpoints.contains(opened.peer()))
                .map(WatchOpened::stream)
                .collect(Collectors.toSet());
        return history.all(WatchClosed.class).stream()
                .filter(closed -> closed.forGood() && streams.contains(closed.stream()))
                .map(closed -> "watch: ended permanently: " + closed.why())
                .toList();
    }

    /** Restarts any peer that has exited, as a supervisor would, and returns whether all are ready. */
    private boolean supervise() {
        cluster.peers().stream().filter(peer -> !peer.alive()).forEach(PeerUnderTest::start);
        return cluster.peers().stream().allMatch(PeerUnderTest::ready);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        files.remove();
    }
}

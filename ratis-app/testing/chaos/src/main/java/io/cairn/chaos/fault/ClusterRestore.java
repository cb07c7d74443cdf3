package io.cairn.chaos.fault;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Disaster.Method;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.chaos.fault.RestoreSources.Copy;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.load.Workload;
import io.cairn.client.CairnClient;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Destroys all peers and starts a new cluster from a copy, as an operator would. Each instance performs one restore.
 */
final class ClusterRestore {
    private static final Duration TIMEOUT = ClusterUnderTest.READY_TIMEOUT;

    /** The exit code of a peer that refuses to start. */
    private static final int REFUSED = 2;

    /** Selects all keys when it is used as both ends of a range. */
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    private final FaultContext context;
    private final ClusterUnderTest cluster;
    private final Workload clients;
    private final RestoreSources copies;
    private final Copy copy;
    private final List<String> violations = new ArrayList<>();

    ClusterRestore(FaultContext context, RestoreSources copies, Copy copy) {
        this.context = context;
        this.cluster = context.cluster();
        this.clients = context.clients().get();
        this.copies = copies;
        this.copy = copy;
    }

    /**
     * Performs the restore. Returns false if the new cluster has violated a guarantee, so that the clients cannot
     * continue.
     */
    boolean run(Method method) {
        // The new cluster's first revision must stay readable until every peer has been queried for it.
        clients.allowCompaction(false);
        cluster.destroy();
        context.log("destroyed; restoring " + method + " from " + copy.path());
        PeerUnderTest mismatched = context.peer(Target.ANY);
        makeDirectories(method, mismatched);
        long seen = clients.recorder().revision();
        start(cluster.peers());
        if (method == Method.MIXED) {
            expectRefusal(mismatched);
        }
        cluster.awaitFaultTolerant();
        // The checks rely on the first recorded state, so that state must not come from the member with different data.
        long first = cluster.others(mismatched).stream()
                .map(this::recordFirstState)
                .toList()
                .get(0);
        recordFirstState(mismatched);
        return resume(first, seen);
    }

    /** Like {@link #run}, for the loss of the voters' region. The standby takes over, grows to the former size, and leaves. */
    boolean failOver() {
        clients.allowCompaction(false);
        PeerUnderTest standby = cluster.peers().getLast();
        List<PeerUnderTest> lost = cluster.others(standby);
        lost.forEach(PeerUnderTest::kill);
        lost.forEach(PeerUnderTest::wipe);
        context.log("destroyed the voters; " + standby.name() + " takes over");
        cluster.cli().run("recover standby", List.of(standby.data()));
        long seen = clients.recorder().revision();
        start(List.of(standby));
        ClusterUnderTest.awaitReady(standby);
        long first = recordFirstState(standby);
        for (PeerUnderTest peer : lost) {
            MemberOperations.addAgain(context, peer);
            MemberOperations.promote(context, peer);
            recordFirstState(peer);
        }
        MemberOperations.remove(context, standby);
        cluster.awaitFaultTolerant();
        return resume(first, seen);
    }

    private boolean resume(long first, long seen) {
        context.log("restored at revision " + first);
        if (first <= seen) {
            violations.add("revisions: the restored cluster began at " + first + ", but clients had seen " + seen);
        }
        releaseOverdue();
        clients.allowCompaction(true);
        violations.forEach(context.violations());
        clients.awaitWritesAfter(first);
        return violations.isEmpty();
    }

    private void makeDirectories(Method method, PeerUnderTest mismatched) {
        if (method == Method.ALL_AT_ONCE) {
            make(copy, "--all=" + cluster.directory());
            return;
        }
        for (PeerUnderTest peer : cluster.peers()) {
            Copy own = method == Method.MIXED && peer == mismatched ? copies.otherThan(copy) : copy;
            make(own, "--name=" + peer.name(), "--data-dir=" + peer.data());
        }
    }

    private void make(Copy from, String... where) {
        List<Object> arguments = new ArrayList<>(List.of(where));
        arguments.add("--initial-cluster=" + cluster.initialCluster());
        if (!from.isSurvivor()) {
            arguments.add("--run-code");
        }
        arguments.add(copies.argument(from));
        cluster.cli().run(from.command(), arguments);
    }

    private void start(List<PeerUnderTest> peers) {
        String source = copy.command() + " " + copy.path().getFileName();
        clients.recorder()
                .record(new Restored(source, copy.taken(), copy.revisionMin(), copy.revisionMax(), System.nanoTime()));
        peers.forEach(PeerUnderTest::start);
        context.log("started");
    }

    private void releaseOverdue() {
        try (CairnClient client = cluster.connect(cluster.peers(), TIMEOUT)) {
            client.backups().releaseOverdue();
        }
    }

    /**
     * Checks that the member that was restored from different data exits, and then restarts it with an empty data
     * directory so that it joins the others.
     */
    private void expectRefusal(PeerUnderTest mismatched) {
        Await.until(mismatched.name() + " is refused", TIMEOUT, () -> !mismatched.alive() || mismatched.ready());
        if (mismatched.alive()) {
            violations.add(
                    "agreement: " + mismatched.name() + " serves, although it was restored from a different backup");
            return;
        }
        mismatched.expectExit(REFUSED);
        context.log(mismatched.name() + " was rejected, and starts empty");
        mismatched.wipe();
        mismatched.start();
    }

    /** Reads all keys at the oldest revision that the peer has, and returns that revision. */
    private long recordFirstState(PeerUnderTest peer) {
        AtomicLong first = new AtomicLong();
        Await.until(peer.name() + " lists its first state", TIMEOUT, () -> {
            first.set(peer.client().status().getCompactRevision());
            RangeResponse keys = peer.client()
                    .kv(TIMEOUT)
                    .range(RangeRequest.newBuilder()
                            .setKey(EVERYTHING)
                            .setRangeEnd(EVERYTHING)
                            .setRevision(first.get())
                            .build());
            clients.recorder().record(new FirstState(peer.name(), first.get(), keys, System.nanoTime()));
            return true;
        });
        return first.get();
    }
}

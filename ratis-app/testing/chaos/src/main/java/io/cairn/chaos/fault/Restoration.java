package io.cairn.chaos.fault;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Copies.Copy;
import io.cairn.chaos.fault.Disaster.Method;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.chaos.history.Fact.FirstState;
import io.cairn.chaos.history.Fact.Restored;
import io.cairn.chaos.load.Workload;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Destroys all peers and starts a new cluster from a copy, as an operator would. Used once. */
final class Restoration {
    private static final Duration WITHIN = ClusterUnderTest.READY_TIMEOUT;

    /** The exit code of a peer that refuses to start. */
    private static final int REFUSED = 2;

    /** As both ends of a range it stands for all keys. */
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    private final FaultContext arena;
    private final ClusterUnderTest cluster;
    private final Workload clients;
    private final Copies copies;
    private final Copy copy;
    private final List<String> violations = new ArrayList<>();

    Restoration(FaultContext arena, Copies copies, Copy copy) {
        this.arena = arena;
        this.cluster = arena.cluster();
        this.clients = arena.clients().get();
        this.copies = copies;
        this.copy = copy;
    }

    /** Returns false if the new cluster is so wrong that clients cannot go on. */
    boolean play(Method method) {
        // The new cluster's first revision must stay readable until every peer has been asked for it.
        clients.allowCompaction(false);
        cluster.destroy();
        arena.say("destroyed; restoring " + method + " from " + copy.path());
        PeerUnderTest odd = arena.peer(Target.ANY);
        makeDirectories(method, odd);
        long seen = clients.recorder().revision();
        start();
        if (method == Method.MIXED) {
            expectRefusal(odd);
        }
        cluster.awaitWhole();
        // The checks go by the first state recorded, which must not be that of the member with other data.
        long first = cluster.others(odd).stream()
                .map(this::recordFirstState)
                .toList()
                .get(0);
        recordFirstState(odd);
        arena.say("restored at revision " + first);
        if (first <= seen) {
            violations.add("revisions: the restored cluster began at " + first + ", but clients had seen " + seen);
        }
        clients.allowCompaction(true);
        violations.forEach(arena.violations());
        clients.awaitWritesAfter(first);
        return violations.isEmpty();
    }

    private void makeDirectories(Method method, PeerUnderTest odd) {
        if (method == Method.ALL_AT_ONCE) {
            make(copy, "--all=" + cluster.directory());
            return;
        }
        for (PeerUnderTest peer : cluster.peers()) {
            Copy own = method == Method.MIXED && peer == odd ? copies.otherThan(copy) : copy;
            make(own, "--name=" + peer.name(), "--data-dir=" + peer.data());
        }
    }

    private void make(Copy from, String... where) {
        List<Object> arguments = new ArrayList<>(List.of(where));
        arguments.add("--initial-cluster=" + cluster.initialCluster());
        arguments.add(copies.argument(from));
        cluster.cli().run(from.command(), arguments);
    }

    private void start() {
        String source = copy.command() + " " + copy.path().getFileName();
        clients.recorder()
                .note(new Restored(source, copy.taken(), copy.revisionMin(), copy.revisionMax(), System.nanoTime()));
        cluster.peers().forEach(PeerUnderTest::start);
        arena.say("started");
    }

    /** The member with other data must stop by itself. Started empty, it joins the others. */
    private void expectRefusal(PeerUnderTest odd) {
        Await.until(odd.name() + " is refused", WITHIN, () -> !odd.alive() || odd.ready());
        if (odd.alive()) {
            violations.add("agreement: " + odd.name() + " serves, although it was restored from a different backup");
            return;
        }
        odd.expectExit(REFUSED);
        arena.say(odd.name() + " was kept out, and starts empty");
        odd.wipe();
        odd.start();
    }

    /** Reads all keys at the oldest revision that the peer has, and returns that revision. */
    private long recordFirstState(PeerUnderTest peer) {
        AtomicLong first = new AtomicLong();
        Await.until(peer.name() + " lists its first state", WITHIN, () -> {
            first.set(peer.client().status().getCompactRevision());
            RangeResponse keys = peer.client()
                    .kv(WITHIN)
                    .range(RangeRequest.newBuilder()
                            .setKey(EVERYTHING)
                            .setRangeEnd(EVERYTHING)
                            .setRevision(first.get())
                            .build());
            clients.recorder().note(new FirstState(peer.name(), first.get(), keys, System.nanoTime()));
            return true;
        });
        return first.get();
    }
}

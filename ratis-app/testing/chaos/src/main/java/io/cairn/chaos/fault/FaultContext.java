package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.fault.Fault.Target;
import io.cairn.chaos.load.Workload;
import io.cairn.testkit.NetworkNamespaces;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The context in which faults are injected.
 *
 * @param clients supplies the running clients, which are not available before the first peer starts
 * @param random makes the choices that were left open when a fault was created
 * @param log receives progress messages, one line each
 * @param marks receives the names of the crash points reached, for counting
 * @param allowedExits receives the peers that are allowed to exit on their own
 * @param violations receives the violations that a fault detects itself, as "guarantee: details"
 */
public record FaultContext(
        ClusterUnderTest cluster,
        Supplier<Workload> clients,
        Random random,
        Consumer<String> log,
        Consumer<String> marks,
        Consumer<PeerUnderTest> allowedExits,
        Consumer<String> violations) {
    /** Returns the peers that currently match the target. The list is never empty. */
    List<PeerUnderTest> peers(Target target) {
        return switch (target) {
            case ALL -> cluster.peers();
            case ANY -> List.of(oneOf(cluster.peers()));
            case LEADER -> List.of(cluster.awaitLeader());
            case FOLLOWER -> List.of(oneOf(cluster.others(cluster.awaitLeader())));
        };
    }

    PeerUnderTest peer(Target target) {
        return peers(target).get(0);
    }

    PeerUnderTest oneOf(List<PeerUnderTest> some) {
        return some.get(random.nextInt(some.size()));
    }

    NetworkNamespaces network() {
        if (cluster.network() instanceof NetworkNamespaces network) {
            return network;
        }
        throw new IllegalStateException("network faults need network namespaces");
    }

    /** Gives each peer a dedicated disk that supports fault injection. */
    void giveDisks() {
        cluster.peers().forEach(PeerUnderTest::giveDisk);
    }

    /** Allows the peer to exit on its own from now on, because its files or disk are about to be corrupted. */
    void allowExit(PeerUnderTest victim) {
        allowedExits.accept(victim);
    }

    void mark(String step) {
        marks.accept(step);
    }

    void log(String line) {
        log.accept(line);
    }
}

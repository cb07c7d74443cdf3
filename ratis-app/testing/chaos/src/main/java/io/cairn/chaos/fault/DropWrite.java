package io.cairn.chaos.fault;

import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthRoleListRequest;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.mutant.Agent;
import io.cairn.chaos.mutant.Mutants;
import io.cairn.testkit.Await;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Makes one peer silently drop a write. The cluster must detect the divergence and repair the peer automatically. The
 * dropped write adds a role rather than a key, because the peer keeps serving for about a second, and the workload
 * would notice a missing key in that time.
 */
record DropWrite(Target target) implements Fault {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(12);

    /**
     * The time limit for detecting the divergence. Cairn promises detection within two seconds, and the rest is a
     * margin for a busy machine. The run's log records the actual time.
     */
    private static final Duration FOUND_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public boolean mayLoseData() {
        return true;
    }

    @Override
    public boolean canInject(ClusterUnderTest running) {
        return false;
    }

    @Override
    public void prepare(FaultContext context) {
        for (PeerUnderTest peer : context.cluster().peers()) {
            peer.jvmFlag(Agent.flag("dropped-write"));
            peer.jvmFlag("-D" + Mutants.DROPPED_KEY + "=" + role(peer));
        }
    }

    private static String role(PeerUnderTest peer) {
        return "dropped-by-" + peer.name();
    }

    @Override
    public void inject(FaultContext context) {
        PeerUnderTest victim = context.peer(target);
        if (wasRepaired(victim) || !victim.hasJvmFlag("-D" + Mutants.DROPPED_KEY + "=" + role(victim))) {
            context.log("skipping the fault, because " + victim.name() + " was repaired or added during this run");
            return;
        }
        context.allowExit(victim);
        PeerUnderTest other = context.oneOf(context.cluster().others(victim));
        long began = System.nanoTime();
        other.client()
                .auth(CALL_TIMEOUT)
                .roleAdd(AuthRoleAddRequest.newBuilder().setName(role(victim)).build());
        Await.until(
                victim.name() + " is detected as diverged",
                FOUND_TIMEOUT,
                () -> Files.exists(victim.data().resolve("outvoted")) || wasRepaired(victim));
        long found = System.nanoTime();
        Await.until(victim.name() + " is repaired and has the write", Await.LONG, () -> hasRole(victim));
        context.log(victim.name() + " was detected as diverged after " + TimeUnit.NANOSECONDS.toMillis(found - began)
                + " ms, and served again after " + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) + " ms");
    }

    private static boolean wasRepaired(PeerUnderTest peer) {
        return Files.exists(peer.data().resolve("evidence"));
    }

    private static boolean hasRole(PeerUnderTest peer) {
        return peer.ready()
                && peer.client()
                        .auth(CALL_TIMEOUT)
                        .roleList(AuthRoleListRequest.getDefaultInstance())
                        .getRolesList()
                        .contains(role(peer));
    }
}

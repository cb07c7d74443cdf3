package io.cairn.server.overview;

import io.cairn.api.admin.PeerProbe;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.common.ShellWord;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a warning about the members that this peer cannot reach while it has no leader, and another if the cluster has a
 * wrong address for this peer.
 */
public final class ConnectivityWarnings implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectivityWarnings.class);

    /**
     * The interval between checks. It is longer than an election, so that two consecutive checks do not see the same
     * election.
     */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    /** The number of failed checks between two warnings, which amounts to one warning every 30 seconds. */
    private static final int CHECKS_PER_WARNING = 10;

    private final String name;
    private final Reachability reachability;
    private final BooleanSupplier hasLeader;
    private final Scheduler scheduler = new PooledScheduler("connectivity");

    /** The number of consecutive failed checks. Confined to the scheduler. */
    private long failedChecks;

    public ConnectivityWarnings(String name, Reachability reachability, BooleanSupplier hasLeader) {
        this.name = name;
        this.reachability = reachability;
        this.hasLeader = hasLeader;
        scheduler.every(CHECK_INTERVAL, this::check);
    }

    private void check() {
        if (hasLeader.getAsBoolean() && !reachability.hasMoved()) {
            failedChecks = 0;
        } else if (failedChecks++ % CHECKS_PER_WARNING == 1) {
            reachability.get().thenAccept(found -> warnings(found).forEach(LOG::warn));
        }
    }

    private List<String> warnings(ProbePeersResponse found) {
        List<String> warnings = new ArrayList<>();
        List<String> unreachable = new ArrayList<>();
        for (PeerProbe probe : found.getProbesList()) {
            if (probe.getError().isEmpty()) {
                continue;
            }
            boolean own = probe.getId() == reachability.network().ownId();
            if (own && reachability.hasMoved()) {
                warnings.add(moved(probe.getAddress()));
            } else {
                unreachable.add((own ? "its own address " : "") + probe.getAddress() + " (" + probe.getError() + ")");
            }
        }
        if (!unreachable.isEmpty() && !hasLeader.getAsBoolean()) {
            warnings.add("no leader; this peer cannot reach " + String.join(", ", unreachable));
        }
        return warnings;
    }

    private String moved(String knownAddress) {
        return "this peer's URL is " + reachability.advertisedUrl() + ", but the cluster expects it at " + knownAddress
                + ". If the cluster has a leader, run `cairn member update " + ShellWord.of(name) + " --peer-urls="
                + ShellWord.of(reachability.advertisedUrl())
                + "` against the leader; otherwise see \"Addresses have changed\" in docs/guides/troubleshoot.md";
    }

    @Override
    public void close() {
        scheduler.close();
    }
}

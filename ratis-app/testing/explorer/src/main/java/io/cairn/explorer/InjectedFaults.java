package io.cairn.explorer;

import com.codahale.metrics.MetricRegistry;
import io.cairn.server.PeerFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The faults of one run of a peer, from its startup until it stops. The scenario's thread starts and ends the faults,
 * and they affect the peer's threads. All faults end when the peer stops.
 */
final class InjectedFaults {
    /** The percentage of an election timeout that an fsync takes on a slow disk. */
    private static final int SLOW_SYNC_PERCENT = 70;

    /**
     * Terminates the thread that writes the Raft log. It is an error rather than an exception, because Ratis would
     * handle an exception with an orderly shutdown.
     */
    private static final class PowerLossError extends Error {
        private static final long serialVersionUID = 1L;
    }

    private record Active(GrayFailure fault, Runnable end) {}

    private final String peer;
    private final PeerDisk disk;
    private final NarrowLinks links;
    private final Duration electionTimeout;
    private final Gate sync = new Gate();
    private final Gate apply = new Gate();
    private @Nullable Active active;

    /** The value during whose fsync the power fails, or null. */
    private volatile @Nullable String fatalValue;

    private volatile boolean lostPower;

    InjectedFaults(String peer, PeerDisk disk, NarrowLinks links, Duration electionTimeout) {
        this.peer = peer;
        this.disk = disk;
        this.links = links;
        this.electionTimeout = electionTimeout;
    }

    /** Returns the registry to start the peer with. */
    MetricRegistry metrics() {
        return new SyncInterceptor(this::duringSync);
    }

    private void duringSync() {
        String fatal = fatalValue;
        if (fatal != null && disk.hasInOpenSegment(fatal)) {
            lostPower = true;
            throw new PowerLossError();
        }
        sync.pass();
    }

    /** Applies the faults of the apply thread. Call it on that thread for each entry. */
    void duringApply() {
        apply.pass();
    }

    /** Makes the power fail during the fsync of the first entry that contains this value. That fsync never returns. */
    void losePowerAt(String value) {
        fatalValue = value;
    }

    boolean hasLostPower() {
        return lostPower;
    }

    Optional<GrayFailure> fault() {
        return Optional.ofNullable(active).map(Active::fault);
    }

    void begin(GrayFailure fault, PeerFaults running) throws IOException {
        Runnable end = switch (fault) {
            case HUNG_DISK -> close(sync, apply);
            case STUCK_APPLY -> close(apply);
            case SLOW_DISK -> {
                sync.delay(electionTimeout.multipliedBy(SLOW_SYNC_PERCENT).dividedBy(100));
                yield sync::open;
            }
            case FULL_DISK -> {
                running.fillDisk(true);
                yield () -> running.fillDisk(false);
            }
            case CORRUPT_SEGMENTS -> disk.corruptClosedSegments();
            case THIN_LINK, SMALL_FRAMES, ENDLESS_TRANSFER -> {
                links.narrow(peer, fault);
                yield () -> links.restore(peer);
            }
        };
        active = new Active(fault, end);
    }

    private static Runnable close(Gate... gates) {
        List.of(gates).forEach(Gate::close);
        return () -> List.of(gates).forEach(Gate::open);
    }

    /** Ends the lasting fault, if there is one. */
    void end() {
        Active ending = active;
        active = null;
        if (ending != null) {
            ending.end().run();
        }
    }
}

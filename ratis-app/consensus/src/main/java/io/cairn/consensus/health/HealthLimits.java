package io.cairn.consensus.health;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/**
 * The thresholds by which a peer's health is judged. Most are derived from the election timeout, because that setting
 * expresses how much delay the operator tolerates. The values given here are for the default of one second.
 */
public record HealthLimits(Duration electionTimeout) {
    /**
     * The factor by which a leader must be slower than the other peers to count as slow. For example, if the others
     * would need 100 ms for an entry, the leader is slow if it needs more than 400 ms. Even a leader that is as fast as
     * the others takes up to twice as long, because an entry may have to wait for the sync of the previous entry.
     */
    private static final int SLOWDOWN_MIN = 4;

    /** The longest tick, whatever the election timeout. It is the shortest period of any background task. */
    private static final Duration TICK_MAX = Duration.ofMillis(100);

    /** The silence after which a member counts as unresponsive. It spans several heartbeats, even with a long election timeout. */
    public static final Duration UNRESPONSIVE = Duration.ofSeconds(10);

    /** The silence after which a member counts as down. It is longer than a restart takes, even with a supervisor's delay. */
    public static final Duration DOWN = Duration.ofMinutes(1);

    /** Returns the interval between ticks (100 ms), which is precise enough for delays of {@link #delayMin} or more. */
    public Duration tick() {
        return Collections.min(List.of(electionTimeout.dividedBy(10), TICK_MAX));
    }

    /** Returns the interval between the ticks of an idle peer (250 ms). At 100 MB/s, 25 MB are written in this time. */
    public Duration idleTick() {
        return tick().multipliedBy(5).dividedBy(2);
    }

    /**
     * Returns the shortest delay that counts (250 ms). For a shorter delay, a leadership transfer would cost clients
     * more time than it saves.
     */
    public Duration delayMin() {
        return electionTimeout.dividedBy(4);
    }

    /**
     * Returns how long a leader may be behind in total (1.5 s). One slow sync or garbage collection therefore does not
     * cause a transfer.
     */
    public Duration patience() {
        return electionTimeout.multipliedBy(3).dividedBy(2);
    }

    /** Returns the silence after which a follower has missed a heartbeat (750 ms). */
    public Duration heartbeatOverdue() {
        return electionTimeout.multipliedBy(3).dividedBy(4);
    }

    /** Returns the silence after which a voter counts as lost (2 s). A follower is sent four heartbeats in this time. */
    public Duration silenceMax() {
        return electionTimeout.multipliedBy(2);
    }

    /**
     * Returns the wait after which work counts as stuck rather than slow (4 s). Evidence of this age is out of date.
     */
    public Duration stall() {
        return electionTimeout.multipliedBy(4);
    }

    /**
     * Returns the silence after which a joiner may take a member's place without other evidence (6 s). A member that
     * responded more recently may be alive, in which case the joiner was started with a mistyped data directory.
     */
    public Duration gone() {
        return silenceMax().multipliedBy(3);
    }

    /** Returns whether work has waited clearly longer for one peer than other peers would need for it. */
    public boolean isClearlyBehind(long waitedNanos, long othersNanos) {
        return waitedNanos >= delayMin().toNanos() && waitedNanos / SLOWDOWN_MIN > othersNanos;
    }
}

package io.cairn.consensus.raft;

/**
 * Allows a leader to contact its followers. Without a valid permit it sends nothing, so they elect another leader even
 * if this peer is too stuck to step down.
 *
 * @param firstTerm the lowest term that this peer may lead
 * @param untilNanos when the permit expires, on this peer's monotonic clock
 */
public record HeartbeatPermit(long firstTerm, long untilNanos) {
    public boolean covers(long term, long nowNanos) {
        return term >= firstTerm && nowNanos - untilNanos < 0;
    }
}

package io.cairn.consensus.health;

import io.cairn.consensus.Placement;
import io.cairn.protocol.TermResponse;
import java.time.Duration;

/**
 * A member's own statement of its health. It covers what the leader cannot see while no entries are written.
 *
 * @param applyStalled whether a committed entry has waited for two election timeouts to be applied
 * @param blocked whether the event loop that carries the member's writes has been blocked for that long
 * @param lacksSpace whether the store exceeds its quota or the disk is nearly full. A voter in that condition can make
 *     the whole cluster reject writes
 * @param sync how long a test write takes; zero if that is not known yet
 */
public record Condition(
        boolean stopping,
        boolean diskStalled,
        boolean applyStalled,
        boolean blocked,
        boolean lacksSpace,
        Duration sync,
        Placement placement) {
    /** The condition of a member that has not reported any. */
    public static final Condition UNKNOWN = unknown(Placement.NONE);

    /** Returns the condition of a member that has reported nothing lately. */
    static Condition unknown(Placement placement) {
        return new Condition(false, false, false, false, false, Duration.ZERO, placement);
    }

    static Condition of(TermResponse response) {
        return new Condition(
                response.getStopping(),
                response.getDiskStalled(),
                response.getApplyStalled(),
                response.getBlocked(),
                response.getLacksSpace(),
                Duration.ofMillis(response.getSyncMillis()),
                Gossip.placement(response.getPlacement()));
    }

    /** Returns a response that carries this condition. */
    public TermResponse.Builder toResponse() {
        return TermResponse.newBuilder()
                .setStopping(stopping)
                .setDiskStalled(diskStalled)
                .setApplyStalled(applyStalled)
                .setBlocked(blocked)
                .setLacksSpace(lacksSpace)
                .setSyncMillis(sync.toMillis())
                .setPlacement(Gossip.message(placement));
    }
}

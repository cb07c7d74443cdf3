package io.cairn.server.integrity;

import io.cairn.consensus.FailStop;
import io.cairn.store.model.FaultException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Damage in the store of a cluster's only member. There is no other copy and most requests do not need the bad block,
 * so that member keeps serving. The damage is remembered only until the peer stops, since its next start may replace
 * the store. Thread-safe.
 */
final class UnrepairedCorruption {
    private static final Logger LOG = LoggerFactory.getLogger(UnrepairedCorruption.class);

    private final BooleanSupplier isOnlyMember;
    private final FailStop failStop;
    private volatile String description = "";

    UnrepairedCorruption(BooleanSupplier isOnlyMember, FailStop failStop) {
        this.isOnlyMember = isOnlyMember;
        this.failStop = failStop;
    }

    /** Stops the peer after a failed read, unless the cause is damaged data and this peer is the only member. */
    void readFailed(String what, Throwable cause) {
        boolean isDamage = cause instanceof FaultException fault && fault.isDamage();
        if (!isDamage || !isOnlyMember.getAsBoolean()) {
            failStop.stop(what, cause);
        } else if (description.isEmpty()) {
            description = String.valueOf(cause.getMessage());
            LOG.error(
                    "the store is damaged; this only member keeps serving, since it has nobody to repair from", cause);
        }
    }

    /** Call when all data was read without a fault: the store may have dropped the bad table. */
    void clear() {
        description = "";
    }

    /** Describes the damage; empty if no damage is known, or if the cluster has other members by now. */
    String description() {
        return !description.isEmpty() && isOnlyMember.getAsBoolean() ? description : "";
    }
}

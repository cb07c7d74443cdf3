package io.cairn.server.integrity;

import io.cairn.consensus.FailStop;
import io.cairn.store.model.FaultException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records corruption in the store of a cluster's only member. That member keeps serving, because there is no other copy
 * and most requests do not need the corrupt block. The corruption is remembered only until the peer stops, because the
 * next startup may replace the store. Thread-safe.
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

    /** Stops the peer after a failed read, unless the cause is corrupt data and this peer is the only member. */
    void readFailed(String what, Throwable cause) {
        boolean isCorruption = cause instanceof FaultException fault && fault.isCorruption();
        if (!isCorruption || !isOnlyMember.getAsBoolean()) {
            failStop.stop(what, cause);
        } else if (description.isEmpty()) {
            description = String.valueOf(cause.getMessage());
            LOG.error(
                    "the store is corrupt; this peer keeps serving, because there is no other member to repair it from",
                    cause);
        }
    }

    /**
     * Forgets the corruption. Call this method when all data was read without a fault, because the store may have
     * dropped the corrupt table.
     */
    void clear() {
        description = "";
    }

    /**
     * Returns a description of the corruption, or an empty string if none is known or the cluster now has other
     * members.
     */
    String description() {
        return !description.isEmpty() && isOnlyMember.getAsBoolean() ? description : "";
    }
}

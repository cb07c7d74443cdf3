package io.cairn.server.space;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps idempotency keys from filling the quota, which would stop all writes. In the last tenth of the quota, only the
 * writes that would add such a key are rejected. Removing keys early instead would let a retry be applied twice.
 * Thread-safe.
 */
final class IdempotencyKeyLimit implements Proposals {
    private static final Logger LOG = LoggerFactory.getLogger(IdempotencyKeyLimit.class);

    /** The part of the quota that is left to other writes. Keys that take less than this are not what fills the store. */
    private static final double RESERVE = 0.1;

    private final Proposals next;
    private final long quotaBytes;
    private final LongSupplier usedBytes;
    private final LongSupplier keyBytes;
    private final LogInterval warnings;

    IdempotencyKeyLimit(Proposals next, long quotaBytes, LongSupplier usedBytes, LongSupplier keyBytes, Clock clock) {
        this.next = next;
        this.quotaBytes = quotaBytes;
        this.usedBytes = usedBytes;
        this.keyBytes = keyBytes;
        this.warnings = LogInterval.immediate(clock);
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        if (!isReached(sent)) {
            return next.propose(sent, requester);
        }
        if (warnings.tryAcquire()) {
            LOG.warn(
                    "rejecting writes with a new idempotency key, because the store is almost full and these keys take {}"
                            + " bytes; shorten their retention with `cairn idempotency-keys --retention`",
                    keyBytes.getAsLong());
        }
        return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_SPACE));
    }

    private boolean isReached(Envelope sent) {
        return keyBytes.getAsLong() >= RESERVE * quotaBytes
                && sent.command().terms().has(Trait.HAS_IDEMPOTENCY_KEY)
                && usedBytes.getAsLong() >= (1 - RESERVE) * quotaBytes;
    }
}

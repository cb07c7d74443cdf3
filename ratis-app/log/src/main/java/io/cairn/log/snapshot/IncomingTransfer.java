package io.cairn.log.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.TransferStatus;
import io.cairn.statemachine.Position;

/**
 * A snapshot being fetched.
 *
 * @param peer the sender's id
 * @param reused bytes that were already available locally
 */
record IncomingTransfer(
        long peer, String peerName, Position lastIncluded, long total, long reused, Progress progress, Clock clock) {
    IncomingTransfer(
            long peer, String peerName, Position lastIncluded, long total, long reused, long received, Clock clock) {
        this(peer, peerName, lastIncluded, total, reused, new Progress(clock.nanoTime(), received), clock);
    }

    /** Bytes still to be fetched. */
    long missing() {
        return total - progress.bytes();
    }

    /** Thread-safe. */
    TransferStatus status() {
        return new TransferStatus(
                false,
                peer,
                peerName,
                lastIncluded.index(),
                progress.bytes(),
                total,
                reused,
                progress.bytesPerSecond(clock.nanoTime()));
    }
}

package io.cairn.log.snapshot;

import io.cairn.log.TransferStatus;
import io.cairn.statemachine.Position;

/**
 * A snapshot being fetched.
 *
 * @param peer the sender's id
 * @param reused bytes that were already available locally
 */
record IncomingTransfer(long peer, String peerName, Position lastIncluded, long total, long reused, Progress progress) {

    /** Bytes still to be fetched. */
    long missing() {
        return total - progress.bytes();
    }

    /** Thread-safe. */
    TransferStatus status(long nanos) {
        return new TransferStatus(
                false,
                peer,
                peerName,
                lastIncluded.index(),
                progress.bytes(),
                total,
                reused,
                progress.bytesPerSecond(nanos));
    }
}

package io.cairn.consensus.snapshot;

import io.cairn.consensus.TransferStatus;
import io.cairn.store.model.EntryId;

/**
 * A snapshot being fetched.
 *
 * @param peer the sender's id
 * @param reused bytes that were already available locally
 */
record IncomingTransfer(long peer, String peerName, EntryId lastIncluded, long total, long reused, Progress progress) {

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

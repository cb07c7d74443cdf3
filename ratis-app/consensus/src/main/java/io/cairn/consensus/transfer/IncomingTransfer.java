package io.cairn.consensus.transfer;

import io.cairn.consensus.TransferStatus;
import io.cairn.store.model.EntryId;
import java.util.function.LongSupplier;

/**
 * A snapshot being fetched.
 *
 * @param peer the sender's id
 * @param reused bytes that were already available locally
 * @param received the bytes that are on disk, verified or not. Only the receiving thread may read this value.
 * @param progress the progress of both receiving and verifying
 */
record IncomingTransfer(
        long peer,
        String peerName,
        EntryId lastIncluded,
        long total,
        long reused,
        LongSupplier received,
        TransferRate progress) {

    /** Returns the number of bytes that remain to be fetched. */
    long missing() {
        return total - received.getAsLong();
    }

    /** Returns the status of the transfer. Thread-safe. */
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

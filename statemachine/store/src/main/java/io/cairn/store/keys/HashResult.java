package io.cairn.store.keys;

import io.cairn.store.model.Outcome;

/** The result of {@code View.hash}. */
public sealed interface HashResult {
    /** The CRC-32C of the history up to a revision. */
    record Hash(int hash, long revision, long compactedRevision) implements HashResult {}

    record Rejected(Outcome.Reason reason) implements HashResult {}
}

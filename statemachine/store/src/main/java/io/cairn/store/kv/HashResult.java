package io.cairn.store.kv;

import io.cairn.store.command.Outcome;

/** The result of {@code View.hash}. */
public sealed interface HashResult {
    /** @param hash CRC-32C */
    record Hash(int hash, long revision, long compactedRevision) implements HashResult {}

    record Rejected(Outcome.Reason reason) implements HashResult {}
}

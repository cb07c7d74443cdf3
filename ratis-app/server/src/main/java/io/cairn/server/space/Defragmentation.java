package io.cairn.server.space;

import io.cairn.consensus.UnavailableException;
import java.util.concurrent.CompletableFuture;

/** Reclaims the disk space of deleted data while this peer keeps serving. Thread-safe. */
public interface Defragmentation {
    /** Completes when all files are rewritten; fails with {@link UnavailableException}. */
    CompletableFuture<Void> defragment();
}

package io.cairn.server.space;

import io.cairn.consensus.UnavailableException;
import java.util.concurrent.CompletableFuture;

/** Reclaims the disk space of deleted data while this peer keeps serving. Thread-safe. */
public interface Defragmentation {
    /** Rewrites all files, and completes when that is done. Fails with {@link UnavailableException}. */
    CompletableFuture<Void> defragment();
}

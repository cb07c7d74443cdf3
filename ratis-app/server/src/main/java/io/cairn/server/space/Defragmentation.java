package io.cairn.server.space;

import io.cairn.consensus.UnavailableException;
import java.util.concurrent.CompletableFuture;

/** Reclaims the disk space of deleted data while this peer keeps serving. Thread-safe. */
public interface Defragmentation {
    /** Rewrites all files, and completes when that is done. Fails with {@link UnavailableException}, whose reason is {@code NO_SPACE} if some files were too large for the free disk space. */
    CompletableFuture<Void> defragment();
}

package io.cairn.store.model;

/** Limits the disk space that each step of a rewrite of the store's files may use. */
@FunctionalInterface
public interface RewriteBudget {
    RewriteBudget UNLIMITED = wantedBytes -> wantedBytes;

    /**
     * Returns the number of bytes that the next step may write. May block, for example to delete the files that earlier
     * steps have replaced.
     *
     * @param wantedBytes the number of bytes that the step would write without a limit
     */
    long grant(long wantedBytes);
}

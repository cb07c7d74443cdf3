package io.cairn.tools.undo;

/** What a revert did to a key or, in a dry run, would do. */
public enum RevertResult {
    /** The key had been deleted, and was restored. */
    RESTORED,
    OVERWRITTEN,
    /** The key had been created, and was deleted. */
    DELETED,
    ALREADY_REVERTED,
    /** The key was skipped, because it has or had a lease. */
    LEASED,
    /** The key was left unchanged, because it has changed more than once and the revert was not forced. */
    CHANGED_TWICE,
    /** The key was left unchanged, because a client changed it after the comparison. */
    CHANGED_MEANWHILE,
    /** The key was left unchanged, because the conditional write exceeds the servers' request limit. */
    TOO_LARGE
}

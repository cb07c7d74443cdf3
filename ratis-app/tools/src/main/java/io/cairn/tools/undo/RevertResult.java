package io.cairn.tools.undo;

/** What became of a key in a revert, or what would in a dry run. */
public enum RevertResult {
    /** It had been deleted. */
    RESTORED,
    OVERWRITTEN,
    /** It had been created. */
    DELETED,
    ALREADY_REVERTED,
    /** Left out, because it has or had a lease. */
    LEASED,
    /** Kept, because it has changed more than once and the revert was not forced. */
    CHANGED_TWICE,
    /** Kept, because a client changed it after the comparison. */
    CHANGED_MEANWHILE,
    /** Kept, because the guarded write exceeds the servers' limit for a request. */
    TOO_LARGE
}

package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;

/** What the sender of a request may do while authentication is on. A log counts as the key with the same name. */
public interface Rights {
    boolean isAuthenticated();

    /** Returns whether the sender has the role root. */
    boolean isAdmin();

    /** Returns whether the sender may read the whole range, including keys that do not exist yet. */
    boolean mayRead(KeyRange range);

    boolean mayWrite(KeyRange range);

    /** Returns whether the sender may read any key of the range. It is false before cluster version 10. */
    boolean mayReadPartOf(KeyRange range);

    /** Like {@link #mayReadPartOf}, for writes. */
    boolean mayWritePartOf(KeyRange range);

    /** Returns whether the sender may read every key of a lease. */
    boolean mayReadLease(long id);

    /**
     * Returns whether the sender may write every key of a lease. This is required to attach a key to the lease or to
     * revoke it, because both give control over when the lease's other keys are deleted.
     */
    boolean mayWriteLease(long id);
}

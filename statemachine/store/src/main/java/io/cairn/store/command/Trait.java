package io.cairn.store.command;

/** A property of an action to which code outside its package reacts. */
public enum Trait {
    /** It may call the state machine, whose writes are unknown until then. */
    CALLS_MACHINE,

    /** It stores an idempotency key. */
    HAS_IDEMPOTENCY_KEY,

    /** It removes records or takes a cursor from its consumer, so the audit log names its user. */
    AUDITED,

    /** It moves a cursor past consumed records. */
    MOVES_CURSOR,

    /**
     * It is a transaction that writes nothing unless it moves a cursor. It may add data even while the store is full,
     * because a log's retention may be waiting for that cursor.
     */
    COMMITS_CURSOR,

    /** Its parts are separate requests, whose permissions are checked only as each part is applied. */
    COMBINES_REQUESTS,

    /** It counts against the limit on leases. */
    CREATES_LEASE,

    /** It changes users or roles, so it must stay applied after a power loss. */
    CHANGES_ACCESS,

    /** A peer proposes it even if it is too far behind to get the outcome in time. */
    URGENT,

    /** It only advances the time or prepares other commands, so reports of the Raft log leave it out. */
    HOUSEKEEPING
}

package io.cairn.consensus;

/** The cluster or this peer cannot serve the request now. The reason describes the outcome in etcd's terms. */
public final class UnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why the request failed. */
    public enum Reason {
        NO_LEADER,
        /** No response in time; a write may still be applied later. */
        TIMED_OUT,
        /** A write found no leader in time; nothing was done. */
        NOT_SENT,
        LEADER_CHANGED,
        /** The queue is full; nothing was done. */
        TOO_MANY_REQUESTS,
        /** The peer is stopping; nothing was done. */
        STOPPED,
        /** The Raft log is at its size limit, or the store at its quota; nothing was done. */
        NO_SPACE,
        /** The encoded command is over the limit; nothing was done. */
        TOO_LARGE,
        /**
         * The write either took effect or was rejected. This peer missed the outcome because a snapshot install skipped
         * the entry.
         */
        OUTCOME_LOST,
        /** The peer is still catching up; nothing was done. */
        NOT_READY,
        /** The command needs a higher cluster version; nothing was done. */
        NOT_FINALIZED
    }

    private final Reason reason;

    public UnavailableException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}

package io.cairn.consensus.raft;

/**
 * The Raft log rejected a proposal or configuration change. This attempt appended nothing, with one exception: a leader
 * that steps down directly after appending a proposal reports {@link Reason#NOT_LEADER}, and its successor may still
 * commit that proposal.
 */
public final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The reason for the rejection. */
    public enum Reason {
        NOT_LEADER,
        /** This peer is the leader, but not in the proposal's term. */
        WRONG_TERM,
        /**
         * This peer is the leader, but has not yet applied an entry of its term, or does not know the cluster's time.
         */
        NOT_READY,
        TOO_BUSY,
        TOO_LARGE
    }

    private final Reason reason;

    public RefusedException(Reason reason) {
        super(reason.name(), null, false, false);
        this.reason = reason;
    }

    public RefusedException(Reason reason, Throwable cause) {
        super(reason.name() + ": " + cause.getMessage(), null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}

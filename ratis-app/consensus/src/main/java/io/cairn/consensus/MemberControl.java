package io.cairn.consensus;

import io.cairn.store.cluster.ClusterState;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Changes cluster membership from any peer. Thread-safe; never blocks. */
public interface MemberControl {
    /**
     * Requests a change, and completes with a local cluster state that reflects it. If the change removes this peer,
     * that state may still list it. Fails with {@link MemberChangeException} or {@link UnavailableException}. May
     * complete on an RPC thread or the apply thread, so callbacks need their own executor.
     */
    CompletableFuture<ClusterState> change(MemberChange change);

    /** The progress of all Raft participants; empty unless this peer is the leader. */
    List<MemberProgress> progress();

    /**
     * A participant's progress as seen by the leader.
     *
     * @param id the unsigned member id
     * @param responsive whether it responded recently; if not, it counts as down
     * @param commit its last reported commit index, or 0 if none
     */
    record MemberProgress(long id, boolean voter, boolean responsive, long commit) {}

    /** A membership change requested by an operator. */
    sealed interface MemberChange {
        /** The unsigned id of the affected member. */
        long id();

        /** Announces a peer, which joins once it is started. The name may be empty. */
        record Add(long id, String name, List<String> peerUrls, boolean learner) implements MemberChange {
            public Add {
                peerUrls = List.copyOf(peerUrls);
            }
        }

        record Remove(long id) implements MemberChange {}

        /** Gives a learner a vote. */
        record Promote(long id) implements MemberChange {}

        /**
         * Replaces a member with a learner. Replacing a voter takes two configuration changes, so a failed request may
         * have made only the first.
         */
        record Replace(long id, long by) implements MemberChange {}

        /** Updates a peer's address in the configuration and member table. The peer itself moves on restart. */
        record Update(long id, List<String> peerUrls) implements MemberChange {
            public Update {
                peerUrls = List.copyOf(peerUrls);
            }
        }
    }

    /** A membership change was rejected. */
    final class MemberChangeException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** The reason for the rejection. The names are part of the peer protocol and must not change. */
        public enum Reason {
            ID_EXISTS,
            URL_EXISTS,
            TOO_MANY_LEARNERS,
            NOT_FOUND,
            NOT_A_LEARNER,
            /** The learner has not started, or lacks too much of the Raft log. */
            NOT_IN_SYNC,
            /** Too few members have started; the cluster could lose its quorum. */
            NOT_ENOUGH_STARTED,
            /** Too few members are responsive; the cluster could lose its quorum. */
            UNHEALTHY
        }

        private final Reason reason;

        public MemberChangeException(Reason reason) {
            super(reason.name(), null, false, false);
            this.reason = reason;
        }

        public Reason reason() {
            return reason;
        }
    }
}

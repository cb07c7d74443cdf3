package io.cairn.consensus;

import io.cairn.store.cluster.ClusterState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Changes cluster membership from any peer. Thread-safe; never blocks. */
public interface MemberControl {
    /**
     * Requests a change, and completes with a local cluster state that reflects it. If the change removes this peer,
     * that state may still list it. Fails with {@link MemberChangeException} or {@link UnavailableException}. May
     * complete on an RPC thread or the apply thread, so callbacks need their own executor.
     */
    CompletableFuture<ClusterState> change(MemberChange change);

    /**
     * Performs a dry run, in which the leader checks a change as {@link #change} would, but does not make it. If the
     * leader would reject the change, the plan contains the reason. Fails with {@link MemberChangeException} if the
     * member is unknown or the leader's build does not support dry runs, and otherwise with
     * {@link UnavailableException}. May complete on an RPC thread.
     */
    CompletableFuture<Plan> plan(MemberChange change);

    /** Returns the progress of all Raft participants; empty unless this peer is the leader. */
    List<MemberProgress> progress();

    /**
     * A participant's progress as seen by the leader.
     *
     * @param id the unsigned member id
     * @param responsive whether it responded recently; if not, it counts as down
     * @param commit its last reported commit index, or 0 if none
     */
    record MemberProgress(long id, boolean voter, boolean responsive, long commit) {}

    /**
     * The result of a dry run of a membership change.
     *
     * @param steps a description of each step for an operator, in order
     * @param quorums the current quorum, followed by the quorum after each step that changes it
     * @param refusal the reason why the leader would reject the change now; null if it would accept it
     */
    record Plan(
            List<String> steps,
            List<Quorum> quorums,
            @Nullable MemberChangeException refusal) {
        public Plan {
            steps = List.copyOf(steps);
            quorums = List.copyOf(quorums);
        }
    }

    /**
     * The number of voters in a configuration, and how many of them are in sync, that is, able to accept the next
     * entry.
     */
    record Quorum(int voters, int inSync) {}

    /** A membership change requested by an operator. */
    sealed interface MemberChange {
        /** Returns the unsigned id of the affected member. */
        long id();

        /**
         * Adds a member, whose peer joins once it is started.
         *
         * @param name the member's name until its peer has joined; may be empty
         * @param replaces the member that this learner will replace, or 0. Such a learner may exceed the limit on
         *     learners by one. Adding the learner is rejected if the later replacement would be rejected
         */
        record Add(long id, String name, List<String> peerUrls, boolean learner, long replaces)
                implements MemberChange {
            public Add {
                peerUrls = List.copyOf(peerUrls);
            }

            public Add(long id, String name, List<String> peerUrls, boolean learner) {
                this(id, name, peerUrls, learner, 0);
            }
        }

        record Remove(long id) implements MemberChange {}

        /** Promotes a learner to a voter. */
        record Promote(long id) implements MemberChange {}

        /**
         * Replaces a member with a learner. Replacing a voter takes two configuration changes, so a failed request may
         * have made only the first.
         */
        record Replace(long id, long by) implements MemberChange {}

        /**
         * Updates a peer's address in the configuration and the member table. The peer itself uses the new address only
         * after it is restarted with it.
         */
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
            /** The learner has not joined, or is not in sync. */
            NOT_IN_SYNC,
            /** Too few members have started; the cluster could lose its quorum. */
            NOT_ENOUGH_STARTED,
            /** Too few voters are in sync, so the cluster could lose its quorum. */
            UNHEALTHY,
            /** The target of a leadership transfer is not in sync, or has a slow disk. Never sent to another peer. */
            BAD_TRANSFEREE
        }

        private final Reason reason;
        private final String detail;

        public MemberChangeException(Reason reason) {
            this(reason, "");
        }

        public MemberChangeException(Reason reason, String detail) {
            super(reason.name(), null, false, false);
            this.reason = reason;
            this.detail = detail;
        }

        public Reason reason() {
            return reason;
        }

        /**
         * Returns an explanation for an operator of which members block the change, and why. Empty if there is nothing
         * to add to the reason.
         */
        public String detail() {
            return detail;
        }
    }
}

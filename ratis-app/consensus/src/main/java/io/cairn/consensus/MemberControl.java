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
     * Has the leader check a change as {@link #change} would, without making it. A refusal is part of the plan. Fails with
     * {@link MemberChangeException} if the member is unknown or the leader's build has no dry runs, and otherwise with
     * {@link UnavailableException}. May complete on an RPC thread.
     */
    CompletableFuture<Plan> plan(MemberChange change);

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

    /**
     * What a membership change would do.
     *
     * @param steps what happens, in order and in words for an operator
     * @param quorums the current quorum, followed by each quorum that the change leads through
     * @param refusal why the leader would refuse the change now; null if it would not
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

    /** The number of voters in a configuration, and how many of them can take the next entry. */
    record Quorum(int voters, int inSync) {}

    /** A membership change requested by an operator. */
    sealed interface MemberChange {
        /** The unsigned id of the affected member. */
        long id();

        /**
         * Announces a peer, which joins once it is started.
         *
         * @param name the member's name until its peer has joined; may be empty
         * @param replaces the member that this learner is to replace, or 0. Such a learner may exceed the limit on learners
         *     by one, and is refused if the replacement would be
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
            /** The learner has not joined, or cannot take the next entry. */
            NOT_IN_SYNC,
            /** Too few members have started; the cluster could lose its quorum. */
            NOT_ENOUGH_STARTED,
            /** Too few voters can take the next entry; the cluster could lose its quorum. */
            UNHEALTHY,
            /** The target of a leadership transfer cannot take the next entry. Never sent to another peer. */
            BAD_TRANSFEREE,
            /** The leader runs a build without dry runs. Never sent to another peer. */
            NO_DRY_RUN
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

        /** Tells an operator which members are in the way, and why; empty if the reason says it all. */
        public String detail() {
            return detail;
        }
    }
}

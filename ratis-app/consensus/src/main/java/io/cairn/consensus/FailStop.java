package io.cairn.consensus;

import java.util.Set;

/** Stops this peer because its state can no longer be trusted. Thread-safe; at most the first call takes effect. */
@FunctionalInterface
public interface FailStop {
    /**
     * Stops this peer.
     *
     * @param description a one-line description of what failed
     */
    void stop(String description, Throwable cause);

    /** Stop cause: this peer's history conflicts with that of its cluster. A restart will not help. */
    final class HistoryConflictException extends Exception {
        private static final long serialVersionUID = 1L;

        public HistoryConflictException(String message) {
            super(message);
        }
    }

    /** Stop cause: this peer's data has diverged from the majority. The next startup fetches the majority's data. */
    final class DivergedFromMajorityException extends Exception {
        private static final long serialVersionUID = 1L;

        private final long index;
        private final transient Set<Long> majority;
        private final boolean superseded;

        /**
         * @param index the entry after which the data was compared
         * @param majority the ids of the members that agree
         */
        public DivergedFromMajorityException(String message, long index, Set<Long> majority) {
            this(message, index, majority, false);
        }

        /**
         * Creates the cause for a peer whose data is intact but must be replaced, because the cluster continues with
         * the data of the members in {@code sources}.
         */
        public static DivergedFromMajorityException superseded(String message, long index, Set<Long> sources) {
            return new DivergedFromMajorityException(message, index, sources, true);
        }

        private DivergedFromMajorityException(String message, long index, Set<Long> majority, boolean superseded) {
            super(message);
            this.superseded = superseded;
            this.index = index;
            this.majority = Set.copyOf(majority);
        }

        /**
         * Returns whether the state machine caused this peer's data to differ from the majority's. Such a difference
         * does not indicate a faulty disk, so the limit of one repair per day does not apply.
         */
        public boolean isSuperseded() {
            return superseded;
        }

        public long index() {
            return index;
        }

        public Set<Long> majority() {
            return majority;
        }
    }

    /** Stop cause: this peer's store is corrupt, and restarting the peer repairs it. */
    final class RepairableException extends Exception {
        private static final long serialVersionUID = 1L;

        public RepairableException(Throwable found) {
            super(found.getMessage(), found);
        }
    }

    /** Stop cause: this peer was removed from its cluster. Not an error, and a restart will not help. */
    final class RemovedException extends Exception {
        private static final long serialVersionUID = 1L;

        /** @param replaced whether a spare has replaced this peer */
        public RemovedException(boolean replaced) {
            super("this peer was " + (replaced ? "replaced by a spare while it was down, and " : "")
                    + "removed from its cluster; to add it again, run `cairn member reset` on its data"
                    + " directory, then `cairn member add`");
        }
    }
}

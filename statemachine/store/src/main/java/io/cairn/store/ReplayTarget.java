package io.cairn.store;

import io.cairn.store.logs.LogView;
import io.cairn.store.state.State;

/** A point in a store's history at which a replay stops. */
public sealed interface ReplayTarget {
    /** A target that is never reached. */
    ReplayTarget NONE = new Revision(Long.MAX_VALUE);

    boolean isReachedBy(State state);

    /** Stops the replay immediately after the command or timer that creates this revision. */
    record Revision(long revision) implements ReplayTarget {
        @Override
        public boolean isReachedBy(State state) {
            return state.keys().revision() >= revision;
        }
    }

    /** Stops the replay immediately after the command or timer that appends the record at this position. */
    record Position(String log, long position) implements ReplayTarget {
        @Override
        public boolean isReachedBy(State state) {
            return new LogView(state.rows()::userData).info(log).next() > position;
        }
    }
}

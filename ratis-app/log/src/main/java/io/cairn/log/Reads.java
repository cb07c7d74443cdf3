package io.cairn.log;

import io.cairn.statemachine.TokenKey;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The interface through which services read. Callers must close the views. Thread-safe; never blocks. */
public interface Reads {
    /**
     * A view that holds every write acknowledged before the call, on whichever peer; fails with
     * {@link UnavailableException}. May complete on an RPC thread or the apply thread, so callbacks need their own executor.
     */
    CompletableFuture<View> linearizable();

    /**
     * The local view, if it includes every write acknowledged up to {@code atMost} ago. If this peer cannot prove that
     * locally, it asks the leader for up to a second, then fails with {@link TooStaleException}.
     */
    CompletableFuture<View> fresh(Duration atMost);

    /** The token signing key in the local state, or null if authentication is off. Cheap. */
    @Nullable
    TokenKey tokenKey();

    /** The current local view: possibly stale, but always consistent. */
    View local();

    /** This peer cannot prove that its state is within the read's staleness bound. */
    final class TooStaleException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /**
         * @param age time since this peer was last known to be up to date; null if never since startup
         * @param atMost the read's staleness bound
         */
        public TooStaleException(@Nullable Duration age, Duration atMost) {
            super(
                    "cairn: this peer "
                            + (age == null
                                    ? "has not been up to date since it started"
                                    : "was up to date " + age.toMillis() + " ms ago")
                            + ", the read allows " + atMost.toMillis() + " ms; ask another peer, or allow more",
                    null,
                    false,
                    false);
        }
    }
}
